package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Only the long form compiles each planted bug, so this notices code that has outdated one. */
class PatchTest {
  static Stream<Named<List<Patch>>> bugs() {
    return Stream.of(
            named(PlantedBug.values(), bug -> bug.patches),
            named(AtomicBug.values(), bug -> bug.patches),
            named(PlantedLockBugsTest.Bug.values(), bug -> List.of(bug.patch)),
            named(PlantedElectionBugsTest.Bug.values(), bug -> List.of(bug.patch)))
        .flatMap(Function.identity());
  }

  private static <B extends Enum<B>> Stream<Named<List<Patch>>> named(
      B[] bugs, Function<B, List<Patch>> patches) {
    return Stream.of(bugs).map(bug -> Named.of(bug.name(), patches.apply(bug)));
  }

  @ParameterizedTest
  @MethodSource("bugs")
  void eachSnippetOccursOnce(List<Patch> patches) throws IOException {
    assertFalse(Patch.sources(patches).isEmpty());
  }

  @Test
  void refusesPatchesThatDoNotApply() {
    Patch missing = new Patch("overlay/store/OverlayReplica", "no such code", "");
    assertThrows(AssertionError.class, () -> Patch.sources(List.of(missing)));
  }
}
