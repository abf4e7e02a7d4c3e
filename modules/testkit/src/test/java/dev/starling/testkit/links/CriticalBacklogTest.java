package dev.starling.testkit.links;

import static dev.starling.core.api.Priority.CRITICAL;
import static dev.starling.core.api.Priority.HIGH;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.SeveralSeeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What else a link carries while a ship uploads a file as critical messages. */
@Tag("full")
class CriticalBacklogTest {
  private VirtualSwarm swarm = new VirtualSwarm(3, true);
  private final Random random = new Random(1);
  private final List<Arrival> arrivals = new ArrayList<>();
  private boolean topical;
  private int openPieces;

  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  public record Note(String kind, long atMillis, byte[] noise) {}

  private record Arrival(String kind, long tookMillis) {}

  /** Starts the nodes, with one narrow link. If that ends at the relay, there is no direct one. */
  private void start(String from, String to, int bitsPerSecond) {
    swarm.add("ship", "base", "relay");
    swarm.configure("ship", node -> node.dataDirectory(Path.of("data")));
    swarm.link(from, to).rate(bitsPerSecond).roundTrip(ofMillis(600));
    if (from.equals("relay") || to.equals("relay")) {
      swarm.cut("ship", "base");
      swarm.start("relay");
    }
    swarm.start("ship", "base");
    swarm.advance(ofSeconds(30));
    swarm.node("base").comms().onMessage(message -> arrived(message.body().as(Note.class)));
    swarm.node("base").topic("notes", Note.class).subscribe(this::arrived);
    swarm.advance(ofSeconds(5));
  }

  private void arrived(Note note) {
    arrivals.add(new Arrival(note.kind(), swarm.elapsed().toMillis() - note.atMillis()));
  }

  private Note note(String kind, int bytes) {
    byte[] noise = new byte[bytes];
    random.nextBytes(noise);
    return new Note(kind, swarm.elapsed().toMillis(), noise);
  }

  private CompletionStage<?> send(String kind, int bytes, Priority priority) {
    Note note = note(kind, bytes);
    return topical
        ? swarm.node("ship").topic("notes", Note.class).publish(note, priority)
        : swarm.node("ship").comms().send("base", Value.from(note), priority).completion();
  }

  private void upload(int seconds, int pieceBytes, Runnable eachSecond) {
    for (int step = 0; step < 20 * seconds; step++) {
      for (; openPieces < 40; openPieces++) {
        var unused = send("piece", pieceBytes, CRITICAL).thenRun(() -> openPieces--);
      }
      if (step % 20 == 0) {
        eachSecond.run();
      }
      swarm.advance(ofMillis(50));
    }
  }

  private long count(String kind, long withinMillis) {
    return arrivals.stream()
        .filter(each -> each.kind().equals(kind) && each.tookMillis() <= withinMillis)
        .count();
  }

  @ParameterizedTest
  @CsvSource({
    "ship, base, 5000000, false",
    "ship, base, 5000000, true",
    "ship, base, 64000, false",
    "ship, relay, 1000000, false",
    "relay, base, 1000000, false",
    "relay, base, 1000000, true"
  })
  void readingsAndStoredReportsGetThrough(String from, String to, int rate, boolean byTopic) {
    topical = byTopic;
    start(from, to, rate);
    for (int round = 0; round < 2; round++) {
      arrivals.clear();
      upload(5, rate / 100, () -> {});
      upload(
          10,
          rate / 100,
          () -> {
            var unusedReading = send("reading", 20, HIGH);
            Value report = Value.from(note("report", 20));
            var unusedReport = swarm.node("ship").outbox().send("base", report, ofSeconds(99));
          });
      swarm.advance(ofSeconds(20));
      assertEquals(10, count("reading", 2_000));
      assertEquals(10, count("report", 3_000));
    }
  }

  /** A burst is short if it has less than 256 KiB, and waits for less than 5 s. */
  @ParameterizedTest
  @CsvSource({"64000, 12, 1500", "1000000, 20, 12000"})
  void aNoteThatFollowsAShortBurstArrivesAfterIt(int rate, int pieces, int pieceBytes) {
    SeveralSeeds.allButOneOfFour()
        .judge(seed -> {
          swarm = new VirtualSwarm(seed, true);
          start("ship", "base", rate);
          for (int round = 0; round < 2; round++) {
            assertNoteFollowsBurst(pieces, pieceBytes);
          }
        });
  }

  private void assertNoteFollowsBurst(int pieces, int pieceBytes) {
    arrivals.clear();
    for (int i = 0; i < pieces; i++) {
      var unused = send("piece", pieceBytes, CRITICAL);
    }
    var unused = send("done", 20, HIGH);
    swarm.advance(ofSeconds(20));

    assertEquals(
        pieces, arrivals.stream().map(Arrival::kind).toList().indexOf("done"), arrivals::toString);
    assertTrue(count("piece", 2_000) < pieces, "the burst was too brief to be taken for a backlog");
  }

  @ParameterizedTest
  @CsvSource({"64000", "1000000"})
  void aFloodOfReadingsGetsAnEighthAndDelaysNoLaterAlarm(int rate) {
    start("ship", "base", rate);
    Runnable flood =
        () -> {
          for (int i = 0; i < 8; i++) {
            var unused = send("reading", rate / 100, HIGH);
          }
        };
    for (int round = 0; round < 2; round++) {
      upload(5, rate / 100, flood);
      arrivals.clear();
      upload(20, rate / 100, flood);
      assertEquals(0.125, (double) count("reading", Long.MAX_VALUE) / arrivals.size(), 0.02);
      swarm.advance(ofSeconds(60));

      arrivals.clear();
      var unusedAlarm = send("alarm", rate / 2, CRITICAL);
      var unusedReading = send("reading", 20, HIGH);
      swarm.advance(ofSeconds(10));
      assertEquals(List.of("alarm", "reading"), arrivals.stream().map(Arrival::kind).toList());
    }
  }
}
