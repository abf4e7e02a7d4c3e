package dev.starling.swarm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.starling.swarm.internal.host.FairPlaces;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FairPlacesTest {
  private final FairPlaces<String> places = new FairPlaces<>(100);

  private long flood(String queue, int bytes) {
    return IntStream.range(0, 200).filter(i -> places.tryTake(List.of(queue), bytes)).count();
  }

  @Test
  void aFloodLeavesHalfOfWhatIsFree() {
    assertEquals(50, flood("a", 0));
    assertEquals(25, flood("b", 0));
    assertEquals(
        25, IntStream.range(0, 200).filter(i -> places.tryTake(List.of("c" + i), 0)).count());
    assertFalse(places.tryTake(List.of("d"), 0));
  }

  @Test
  void largeRequestsTakeMorePlacesAndGiveThemBack() {
    int bytes = 32 << 10;
    assertEquals(10, flood("a", bytes));
    IntStream.range(0, 10).forEach(i -> places.release(List.of("a"), bytes));
    assertEquals(50, flood("a", 0));
  }
}
