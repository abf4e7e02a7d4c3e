package dev.starling.compat.fleets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TableTest {
  private static List<String> output(String fleet, Measure changed, String values) {
    List<String> lines = new ArrayList<>();
    for (String value : values.split(" ", -1)) {
      for (Measure measure : Measure.values()) {
        lines.add(fleet + "\t" + measure + "\t" + (measure == changed ? value : "1"));
      }
    }
    return lines;
  }

  @ParameterizedTest
  @CsvSource({
    "OWN_KEYS, 12 12 12, 15 15 11, 1",
    "OWN_KEYS, 12 12 12, 14.9 14.9 14.9, 0",
    "OWN_KEYS, 12 12 12, 12 90 12, 0",
    "REMOVALS, 0.4 0.4 0.4, 0.8 0.8 0.8, 0",
    "MESSAGES, 0.4 0.4 0.4, 1 1 1, 1",
    "KILOBYTES, 1 1 1, 1.3 1.3 1.3, 1",
    "KILOBYTES, 9 9 9, 1 1 1, 0"
  })
  void marksWhatIsAQuarterWorseInMostSeeds(Measure measure, String was, String is, int marks) {
    Table table = Table.of(output("a", measure, was), output("a", measure, is));

    assertEquals(marks, table.worse());
    assertEquals(marks == 1, table.lines().get(1).contains("!"));
  }

  @Test
  void aRunThatEndedEarlyIsRefused() {
    List<String> whole = output("a", Measure.OWN_KEYS, "1");

    assertThrows(IllegalArgumentException.class, () -> Table.of(whole, List.of()));
    assertThrows(IllegalArgumentException.class, () -> Table.of(List.of(), List.of()));
  }

  @Test
  @Tag("full")
  void ownKeysWaitAmongTenLaggingLeavesAsTheyDoAlone() {
    var alone = new FleetRun(new Fleet(false, 1, true, true), 1).run();
    var amongTen = new FleetRun(new Fleet(false, 10, true, true), 1).run();

    for (Measure measure : List.of(Measure.OWN_KEYS, Measure.REMOVALS, Measure.COMMON_KEYS)) {
      assertTrue(alone.get(measure) > 6 && alone.get(measure) < 20, "alone: " + alone);
      assertTrue(amongTen.get(measure) <= 1.25 * alone.get(measure), alone + " " + amongTen);
    }
  }
}
