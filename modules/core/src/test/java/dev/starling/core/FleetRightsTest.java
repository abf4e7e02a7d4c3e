package dev.starling.core;

import static dev.starling.core.LargeFleet.rights;
import static dev.starling.core.LargeFleet.truck;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.starling.core.api.Rights;
import dev.starling.core.grant.RightsAccess;
import dev.starling.core.message.SessionMessage;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class FleetRightsTest {
  private static final ThreadMXBean THREAD = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final String LINE =
      "truck%d@fleet restricted subscribe:news write:entities/{name}";

  private static Rights lines(String form, int count) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < count; i++) {
      text.append(form.replace("%d", Integer.toString(i))).append('\n');
    }
    return rights(text.toString());
  }

  private static long allocation(Runnable work) {
    long before = THREAD.getCurrentThreadAllocatedBytes();
    work.run();
    return THREAD.getCurrentThreadAllocatedBytes() - before;
  }

  private static void edit(LargeFleet fleet, Rights next) {
    fleet.base.input((core, now) -> core.sessions().handleRights(next));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "t%d-a@h7.fleet",
        "t%d-a@*",
        "*@H%d.fleet",
        "t%d-*@h7.fleet",
        "*t%d-*@*",
        "t*@h%d.*"
      })
  void aLookupCostsLittleAmongManyLines(String form) {
    var rights = RightsAccess.of(lines(form + " restricted tag:%d", 2_000));
    Runnable lookup = () -> assertEquals(List.of("tag:7"), rights.grantsOf("t7-a@h7.fleet"));
    lookup.run();
    long bytes = allocation(lookup);
    assertTrue(bytes < 10_000, bytes + " bytes");
  }

  @Test
  void aFurtherLineCostsLittleAmongManyLines() {
    Rights many = lines(LINE, 5_000);
    Runnable add = () -> assertNotNull(many.restrict("last@fleet"));
    add.run();
    long bytes = allocation(add);
    assertTrue(bytes < 10_000, bytes + " bytes");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {LINE, "truck%d@fleet restricted read:maps/other/*", "van%d@fleet restricted", ""})
  void theLargestStepAfterAnEditDoesNotGrowWithTheFleet(String next) {
    long few = Math.min(largestStep(150, next), largestStep(150, next));
    long many = largestStep(1_500, next);
    assertTrue(many <= 2 * few, many + " bytes against " + few);
  }

  private static long largestStep(int vehicles, String line) {
    LargeFleet fleet = new LargeFleet(lines(LINE, vehicles));
    CoreBench base = fleet.base;
    fleet.call(0, vehicles);
    base.advance(Duration.ofSeconds(6));
    base.forgetCalls();
    Rights next = lines(line, vehicles);
    long largest = allocation(() -> edit(fleet, next));
    int closed = 0;
    for (int millis = 0; millis < 6_000; millis++) {
      List<String> ended = List.copyOf(base.disconnects);
      base.forgetCalls();
      for (String node : ended) {
        closed++;
        largest =
            Math.max(
                largest,
                allocation(() ->
                    base.input((core, now) -> core.sessions().handleDisconnected(now, node))));
      }
      largest = Math.max(largest, allocation(() -> base.stall(Duration.ofMillis(1))));
    }
    assertEquals(line.startsWith("truck") ? 0 : vehicles, closed);
    return largest;
  }

  @Test
  void aRevokedLeafGetsNothingWhileItWaitsForItsSlice() {
    LargeFleet fleet = new LargeFleet(lines(LINE, 100));
    CoreBench base = fleet.base;
    fleet.call(0, 99);
    for (int round = 0; round < 2; round++) {
      fleet.call(99, 100);
      base.advance(Duration.ofMillis(200));
      base.forgetCalls();
      edit(fleet, lines(LINE, 99));
      base.receive(truck(99), new SessionMessage.Ping(1, 0));
      assertEquals(List.of(), base.disconnects);
      edit(fleet, lines(LINE, 100));
      base.advance(Duration.ofMillis(100));
      assertEquals(List.of(truck(99)), base.disconnects);
      assertEquals(List.of(), base.sent, "nor are the others disturbed");
      base.disconnected(truck(99));
    }
  }
}
