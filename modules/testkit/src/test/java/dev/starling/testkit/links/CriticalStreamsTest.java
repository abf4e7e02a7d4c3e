package dev.starling.testkit.links;

import static dev.starling.core.api.Priority.CRITICAL;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.testkit.VirtualSwarm;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A stream that fits a link between regions is as fast with the priority critical as with high. */
@Tag("full")
class CriticalStreamsTest {
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  public record Note(long atMillis, byte[] noise) {}

  @ParameterizedTest
  @CsvSource({
    "false, false, 50000, 1, 20",
    "true, false, 50000, 1, 20",
    "false, false, 5000, 1, 2",
    "true, false, 200, 50, 5",
    "false, false, 500000, 1, 200",
    "false, true, 50000, 1, 20"
  })
  void aTenthOfTheLinkDoesNotQueue(
      boolean topical, boolean relayed, int bytes, int burst, int everyMillis) {
    Stream stream = new Stream(topical, relayed, bytes, burst, everyMillis);
    long high = stream.p90Millis(Priority.HIGH);
    long critical = stream.p90Millis(CRITICAL);
    assertTrue(critical <= 1.25 * high, critical + " ms against " + high);
  }

  private record Stream(boolean topical, boolean relayed, int bytes, int burst, int everyMillis) {
    long p90Millis(Priority priority) {
      VirtualSwarm swarm = new VirtualSwarm(3, true);
      swarm.add("a", "b", "relay");
      swarm.link("a").rate(200_000_000).roundTrip(ofMillis(150)).buffer(4_000_000);
      if (relayed) {
        swarm.cut("a", "b");
      }
      swarm.start("a", "b", "relay");
      swarm.advance(ofSeconds(30));
      List<Long> took = new ArrayList<>();
      Consumer<Note> arrived = note -> took.add(swarm.elapsed().toMillis() - note.atMillis());
      swarm.node("b").comms().onMessage(message -> arrived.accept(message.body().as(Note.class)));
      swarm.node("b").topic("notes", Note.class).subscribe(arrived);
      Random random = new Random(1);
      int count = 6_000 / everyMillis * burst;
      for (int i = 1; i <= count; i++) {
        byte[] noise = new byte[bytes];
        random.nextBytes(noise);
        Note note = new Note(swarm.elapsed().toMillis(), noise);
        if (topical) {
          var unused = swarm.node("a").topic("notes", Note.class).publish(note, priority);
        } else {
          swarm.node("a").comms().send("b", Value.from(note), priority);
        }
        if (i % burst == 0) {
          swarm.advance(ofMillis(everyMillis));
        }
      }
      assertTrue(
          swarm.advanceUntil(() -> took.size() == count, ofSeconds(60)),
          () -> priority + ": " + took.size() + " of " + count);
      return took.stream().skip(count * 2L / 3).sorted().toList().get(count * 3 / 10);
    }
  }
}
