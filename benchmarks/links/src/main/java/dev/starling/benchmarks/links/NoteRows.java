package dev.starling.benchmarks.links;

import static dev.starling.benchmarks.links.Measurements.CRITICAL_INTERVAL_NANOS;
import static dev.starling.benchmarks.links.Measurements.SECOND;
import static dev.starling.benchmarks.links.Measurements.percentile;
import static dev.starling.benchmarks.links.Measurements.repeat;
import static dev.starling.benchmarks.links.Measurements.until;

import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The rows in which Starling and bare TCP send the same {@link Notes}. */
final class NoteRows {
  private static final List<Integer> FADE_SECONDS = List.of(3, 4, 10, 20);
  private static final Map<Figure, Integer> BURST_BYTES =
      new EnumMap<>(
          Map.of(
              Figure.BURST_12_KB,
              12_000,
              Figure.BURST_100_KB,
              100_000,
              Figure.BURST_1_MB,
              1_000_000));

  /** Something that was sent, and the word with which a node will report its end. */
  private record Sent(long atNanos, Remote witness, String word) {
    boolean isDone() {
      return witness.said(word).times() > 0;
    }

    double millis() {
      return isDone() ? (witness.said(word).atNanos() - atNanos) / 1e6 : Double.POSITIVE_INFINITY;
    }
  }

  private final Session session;
  private final int divisor;
  private int nextId;

  NoteRows(Session session, int divisor) {
    this.session = session;
    this.divisor = divisor;
  }

  /** Messages that need a few percent of the link. */
  Map<Figure, Double> light() throws IOException, InterruptedException {
    int bytes = Math.max(100, Math.min(1_000, session.link.bytesPerSecond() / 125));
    List<Sent> critical = new ArrayList<>();
    List<Sent> high = new ArrayList<>();
    repeat(
        30 * SECOND / divisor,
        CRITICAL_INTERVAL_NANOS / 2,
        step -> {
          if (step % 2 == 0) {
            critical.add(notes("CRITICAL", 1, bytes));
          } else {
            high.add(notes("HIGH", 1, bytes));
          }
        });
    until(() -> missing(critical) + missing(high) == 0);
    return Map.of(Figure.LIGHT_CRITICAL, p90(critical), Figure.LIGHT_HIGH, p90(high));
  }

  double streamKilobitsPerSecond() throws IOException, InterruptedException {
    long before = session.truck().ask("noted");
    long start = System.nanoTime();
    session.base().tell("flood");
    TimeUnit.NANOSECONDS.sleep(30 * SECOND / divisor);
    long bytes = session.truck().ask("noted") - before;
    return bytes / 125.0 * SECOND / (System.nanoTime() - start);
  }

  /** The first burst does not count. It lets the sender learn what the link carries. */
  Map<Figure, Double> bursts() throws IOException, InterruptedException {
    Map<Figure, Double> figures = new EnumMap<>(Figure.class);
    burstMillis(Math.min(1_000_000, 2 * session.link.bytesPerSecond()));
    for (Map.Entry<Figure, Integer> burst : BURST_BYTES.entrySet()) {
      if (burst.getValue() <= session.link.bulkBytes() / divisor) {
        TimeUnit.NANOSECONDS.sleep(10 * SECOND / divisor);
        figures.put(burst.getKey(), burstMillis(burst.getValue()));
      }
    }
    return figures;
  }

  private double burstMillis(int bytes) throws IOException, InterruptedException {
    int blocks = bytes / Node.DATA_BYTES;
    long complete = session.truck().ask("noted") + (long) blocks * Node.DATA_BYTES;
    Sent last = notes("HIGH", blocks, Node.DATA_BYTES);
    return until(last::isDone) && session.truck().ask("noted") == complete
        ? last.millis()
        : Double.POSITIVE_INFINITY;
  }

  Map<Figure, Double> fades() throws IOException, InterruptedException {
    List<Sent> messages = new ArrayList<>();
    List<Sent> calls = new ArrayList<>();
    Measurements.Step traffic =
        step -> {
          messages.add(notes("HIGH", 1, 100));
          if (step % 5 == 0) {
            calls.add(new Sent(System.nanoTime(), session.base(), "returned-" + nextId));
            session.base().tell("call " + nextId++);
          }
        };
    for (int seconds : FADE_SECONDS) {
      repeat(8 * SECOND / divisor, SECOND / 5, traffic);
      session.network.setCut(true);
      repeat(seconds * SECOND / divisor, SECOND / 5, traffic);
      session.network.setCut(false);
    }
    until(() -> missing(messages) + missing(calls) == 0);
    return Map.of(
        Figure.LOST_MESSAGES, 1_000.0 * missing(messages) / messages.size(),
        Figure.FAILED_CALLS, 1_000.0 * missing(calls) / calls.size());
  }

  private Sent notes(String priority, int count, int bytes) {
    Sent last = new Sent(System.nanoTime(), session.truck(), "arrived-" + nextId);
    session.base().tell("notes " + priority + " " + count + " " + bytes + " " + nextId++);
    return last;
  }

  private static long missing(List<Sent> all) {
    return all.stream().filter(sent -> !sent.isDone()).count();
  }

  private static double p90(List<Sent> all) {
    return percentile(all.stream().mapToDouble(Sent::millis).toArray(), 0.9);
  }
}
