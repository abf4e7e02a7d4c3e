package dev.starling.server.json;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Voters;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VotersAdviceTest {
  @ParameterizedTest
  @CsvSource({
    "0, 0, false",
    "3, 0, false",
    "3, 1, true",
    "3, 2, false",
    "5, 2, true",
    "5, 3, false"
  })
  void onlyAMinorityOfTheWantedVotersNeedsAdvice(int wanted, int seats, boolean advises) {
    List<Voters.Voter> present =
        IntStream.range(0, seats)
            .mapToObj(i -> new Voters.Voter("n" + i, Voters.Voter.State.PRESENT))
            .toList();
    String advice = VotersAdvice.of(new Voters(wanted, present, 1, ""));
    assertEquals(advises, advice.contains("fewer voters than wanted"), advice);
  }
}
