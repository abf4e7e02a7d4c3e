package dev.starling.benchmarks.links;

import dev.starling.benchmarks.links.Network.Host;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** The method of each row. What has not happened when the time is up counts as infinite. */
final class Measurements {
  static final long SECOND = 1_000_000_000;
  private static final long TICK_NANOS = SECOND / 10;

  /** No timer of a contender has a multiple of it. */
  static final long CRITICAL_INTERVAL_NANOS = 430_000_000;

  private static final long PATIENCE_NANOS = 90 * SECOND;
  private static final int CHANGES = 10;

  /** A faster stream takes much of a core, as a large fleet does, so only one runs at a time. */
  private static final int COSTLY_BYTES_PER_SECOND = 2_500_000;

  private static final Semaphore COSTLY_STREAM = new Semaphore(1);

  interface Step {
    void run(int number) throws IOException, InterruptedException;
  }

  interface Condition {
    boolean holds() throws IOException, InterruptedException;
  }

  private final Session session;
  private final Network network;
  private final Remote base;
  private final Remote truck;

  /** By which times and sizes are divided. */
  private final int divisor;

  private final NoteRows notes;
  private final LeafRows leaf;
  private int nextId;

  Measurements(Session session, boolean quick) {
    this.session = session;
    network = session.network;
    base = session.base();
    truck = session.truck();
    divisor = quick ? 5 : 1;
    leaf = new LeafRows(session, divisor);
    notes = new NoteRows(session, divisor);
  }

  Map<Figure, Double> measure(Row row) throws IOException, InterruptedException {
    boolean costly = row == Row.STREAM && session.link.bytesPerSecond() > COSTLY_BYTES_PER_SECOND;
    int permits = costly || row == Row.BASE || row == Row.BUSY_BASE ? 1 : 0;
    COSTLY_STREAM.acquire(permits);
    try {
      session.open();
      Map<Figure, Double> figures = figures(row);
      session.endRow();
      return figures;
    } finally {
      COSTLY_STREAM.release(permits);
    }
  }

  private Map<Figure, Double> figures(Row row) throws IOException, InterruptedException {
    return switch (row) {
      case BULK -> Map.of(Figure.BULK, bulkKilobitsPerSecond());
      case CRITICAL ->
          Map.of(
              Figure.CRITICAL_IDLE,
              criticalMillis(0),
              Figure.CRITICAL_LOADED,
              criticalMillis(2 * session.link.bytesPerSecond()));
      case LIGHT -> notes.light();
      case STREAM -> Map.of(Figure.STREAM, notes.streamKilobitsPerSecond());
      case BURST -> notes.bursts();
      case FADES -> notes.fades();
      case POSITIONS -> positions();
      case IDLE -> Map.of(Figure.IDLE_BYTES, idleBytesPerSecond());
      case RELAY -> Map.of(Figure.RELAY, takeOverMillis());
      case OUTAGE ->
          Map.of(Figure.SHORT_OUTAGE, resumeMillis(10), Figure.LONG_OUTAGE, resumeMillis(60));
      case CATCH_UP -> Map.of(Figure.CATCH_UP_BYTES, catchUpBytes());
      case LEAF -> Map.of(Figure.LEAF_BYTES, leaf.idleBytesPerMinute(10));
      case QUIET_LEAF -> Map.of(Figure.QUIET_LEAF_BYTES, leaf.idleBytesPerMinute(60));
      case FOLLOW -> leaf.follow(Figure.FOLLOW_BYTES, Figure.SLOW_FOLLOW_BYTES);
      case TLS_LEAF -> Map.of(Figure.TLS_LEAF_BYTES, leaf.withTls().idleBytesPerMinute(10));
      case TLS_FOLLOW ->
          leaf.withTls().follow(Figure.TLS_FOLLOW_BYTES, Figure.TLS_SLOW_FOLLOW_BYTES);
      case BASE -> new BaseRow(session, divisor).measure(5_000, Figure.BASE_TIME);
      case BUSY_BASE -> new BaseRow(session, divisor).measure(500, Figure.BUSY_BASE_TIME);
      case DISK -> Map.of(Figure.DISK_PERCENT, leaf.diskPercent());
      case OUTBOX ->
          new OutboxRows(session, OutboxRows.ORDERS / divisor)
              .measure(Figure.STORE, Figure.STORED_MEMORY, Figure.DRAIN, Figure.FRESH);
      case LARGE_OUTBOX ->
          new OutboxRows(session, 10 * OutboxRows.ORDERS / divisor)
              .measure(
                  Figure.LARGE_STORE,
                  Figure.LARGE_STORED_MEMORY,
                  Figure.LARGE_DRAIN,
                  Figure.LARGE_FRESH);
      case CHANNEL -> new ChannelRow(session, divisor).measure();
    };
  }

  private double bulkKilobitsPerSecond() throws IOException, InterruptedException {
    int blocks = session.link.bulkBytes() / divisor / Node.DATA_BYTES;
    int before = truck.said("received").times();
    long start = System.nanoTime();
    IntStream.range(0, blocks).forEach(block -> base.tell("data"));
    long nanos = truck.await("received", before + blocks).atNanos() - start;
    return blocks * Node.DATA_BYTES / 125.0 * SECOND / nanos;
  }

  /** The load lasts as long as messages are sent. */
  private double criticalMillis(int loadBytesPerSecond) throws IOException, InterruptedException {
    List<String> load =
        session.contender == Contender.STARLING
            ? List.of("data", "send NORMAL", "send HIGH")
            : List.of("data");
    int firstId = nextId;
    List<Long> sentNanos = new ArrayList<>();
    long stepNanos = SECOND / 100;
    repeat(
        30 * SECOND / divisor,
        stepNanos,
        step -> {
          long from = step * stepNanos * loadBytesPerSecond / SECOND / Node.DATA_BYTES;
          long to = (step + 1) * stepNanos * loadBytesPerSecond / SECOND / Node.DATA_BYTES;
          for (long block = from; block < to; block++) {
            base.tell(load.get((int) (block % load.size())));
          }
          if (step * stepNanos % CRITICAL_INTERVAL_NANOS == 0) {
            sentNanos.add(System.nanoTime());
            base.tell("critical " + nextId++);
          }
        });
    until(() -> base.said("confirmed-" + (nextId - 1)).times() > 0);
    return percentile(
        IntStream.range(0, sentNanos.size())
            .mapToDouble(i -> confirmedMillis(firstId + i, sentNanos.get(i)))
            .toArray(),
        0.9);
  }

  private double confirmedMillis(int id, long fromNanos) {
    Remote.Said said = base.said("confirmed-" + id);
    return said.times() == 0 ? Double.POSITIVE_INFINITY : (said.atNanos() - fromNanos) / 1e6;
  }

  private Map<Figure, Double> positions() throws IOException, InterruptedException {
    Map<Figure, Double> figures = new EnumMap<>(Figure.class);
    long bytes = network.bytes();
    long arrived = base.ask("positions");
    figures.put(Figure.AGE_1, ageMillis(1));
    figures.put(
        Figure.POSITION_BYTES,
        (double) (network.bytes() - bytes) / (base.ask("positions") - arrived));
    figures.put(Figure.AGE_30, ageMillis(30));
    figures.put(Figure.AGE_100, ageMillis(100));
    return figures;
  }

  /** Returns the median over the second half of the time, between two moves. */
  private double ageMillis(int units) throws IOException, InterruptedException {
    List<Long> ages = new ArrayList<>();
    repeat(
        20 * SECOND / divisor,
        TICK_NANOS / 2,
        step -> {
          if (step % 2 == 0) {
            move(units);
          } else {
            ages.add(base.ask("age " + units));
          }
        });
    return percentile(ages.stream().skip(ages.size() / 2).mapToDouble(age -> age).toArray(), 0.5);
  }

  private void move(int units) {
    truck.tell("move " + units + " " + System.currentTimeMillis());
  }

  private double idleBytesPerSecond() throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(10 * SECOND / divisor);
    long before = network.bytes();
    TimeUnit.NANOSECONDS.sleep(20 * SECOND / divisor);
    return (network.bytes() - before) * divisor / 20.0;
  }

  /** From the cut until a critical message that was sent at that moment is confirmed. */
  private double takeOverMillis() throws IOException, InterruptedException {
    Remote relay = session.start(Host.RELAY);
    relay.ask("open " + Host.BASE.node());
    if (!until(() -> relay.ask("healthy") == 2)) {
      throw new IOException("the relay does not reach both nodes");
    }
    TimeUnit.NANOSECONDS.sleep(10 * SECOND / divisor + randomNanos(1));
    network.setCut(true);
    long start = System.nanoTime();
    int id = nextId++;
    base.tell("critical " + id);
    until(() -> base.said("confirmed-" + id).times() > 0);
    network.setCut(false);
    relay.ask("close");
    return confirmedMillis(id, start);
  }

  /** From the end of an outage until the base has a position that was written since. */
  private double resumeMillis(int seconds) throws IOException, InterruptedException {
    repeat(3 * SECOND, TICK_NANOS, step -> move(1));
    network.setCut(true);
    repeat((seconds * SECOND + randomNanos(seconds / 2)) / divisor, TICK_NANOS, step -> move(1));
    network.setCut(false);
    long start = System.nanoTime();
    boolean flows =
        until(() -> {
          move(1);
          return (System.nanoTime() - start) / 1_000_000 > base.ask("age 1");
        });
    return flows ? (System.nanoTime() - start) / 1e6 : Double.POSITIVE_INFINITY;
  }

  /** Both nodes restart, so neither remembers what the other has. */
  private double catchUpBytes() throws IOException, InterruptedException {
    int entries = 20_000 / divisor;
    String changes = CHANGES + " " + entries / CHANGES;
    String startBase = "start " + Host.TRUCK.node() + " " + session.name + "-base";
    String startTruck = "start " + Host.BASE.node() + " " + session.name + "-truck";
    session.stopSwarm();
    Session.HEAVY_WORK.acquire();
    try {
      network.setShaped(false);
      base.ask(startBase);
      base.ask("fill " + entries + " 1");
      truck.ask(startTruck);
      if (!until(() -> truck.ask("size") == entries)) {
        throw new IOException("the truck does not get the entries");
      }
      truck.ask("close");
      base.ask("fill " + changes);
      base.ask("close");
      base.ask(startBase);
      network.setShaped(true);
    } finally {
      Session.HEAVY_WORK.release();
    }
    long sum = base.ask("sum " + changes);
    long before = network.bytes();
    truck.ask(startTruck);
    if (!until(() -> truck.ask("sum " + changes) == sum)) {
      return Double.POSITIVE_INFINITY;
    }
    Thread.sleep(3_000); // The comparison may go on after the last change has arrived.
    return (double) (network.bytes() - before);
  }

  /** Keeps a row out of step with the timers of the nodes. */
  private static long randomNanos(int maxSeconds) {
    return ThreadLocalRandom.current().nextLong(maxSeconds * SECOND);
  }

  static void repeat(long forNanos, long intervalNanos, Step step)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    for (int number = 0; number * intervalNanos < forNanos; number++) {
      step.run(number);
      TimeUnit.NANOSECONDS.sleep(start + (number + 1) * intervalNanos - System.nanoTime());
    }
  }

  /** Checks at 10 Hz, and returns whether the condition came true in time. */
  static boolean until(Condition condition) throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (!condition.holds()) {
      if (System.nanoTime() - start > PATIENCE_NANOS) {
        return false;
      }
      TimeUnit.NANOSECONDS.sleep(TICK_NANOS);
    }
    return true;
  }

  /** Returns the least value that this share of the values does not exceed. */
  static double percentile(double[] values, double share) {
    return Arrays.stream(values).sorted().toArray()[(int) Math.ceil(share * values.length) - 1];
  }
}
