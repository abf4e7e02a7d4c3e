package dev.starling.deployment;

import dev.starling.beam.support.Await;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Clients that write to the {@link Store} of any process, also of one that starts, leaves or is cut
 * off. Records {@code write NUMBER OPERATION KEY INSTANCE}, and then {@code acked NUMBER} or {@code
 * unknown NUMBER ANSWER}.
 */
final class Writers implements Clients, AutoCloseable {
  /** A session that a majority has acknowledged gets this long to reach the other instances. */
  private static final long SESSIONS_ARRIVE_MICROS = 3_000_000;

  private static final long INTERVAL_MILLIS = 200;
  private static final int MAX_OPEN_PER_INSTANCE = 2;

  private final Fleet fleet;
  private final History history;
  private final Random random;
  private final Map<Integer, Instance> open = new ConcurrentHashMap<>();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final ScheduledFuture<?> writing;
  private int writes;
  private int entries;
  private int sessions;
  private boolean paused = true;

  /** Creates the writers. They begin after the first {@link #awaitAgreement}. */
  Writers(Fleet fleet, History history, Random random) {
    this.fleet = fleet;
    this.history = history;
    this.random = random;
    writing = timer.scheduleWithFixedDelay(this::write, 0, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
  }

  private synchronized void write() {
    List<Instance> idle = fleet.all().stream().filter(this::isIdle).toList();
    if (paused || idle.isEmpty()) {
      return;
    }
    Instance instance = idle.get(random.nextInt(idle.size()));
    String operation =
        switch (random.nextInt(8)) {
          case 0 -> "remove " + random.nextInt(Math.max(1, entries));
          case 1 -> "session " + sessions++;
          case 2, 3, 4 -> "add 0";
          default -> "put " + entries++;
        };
    int number = ++writes;
    history.add("write", number, operation, instance);
    open.put(number, instance);
    var unused = instance.ask("write " + operation).thenAccept(answer -> finish(number, answer));
  }

  private boolean isIdle(Instance instance) {
    return open.values().stream().filter(instance::equals).count() < MAX_OPEN_PER_INSTANCE;
  }

  /** A removal that answers "false" has not seen the entry, so it promises nothing. */
  private void finish(int number, String answer) {
    if (answer.equals("done") || answer.equals("true")) {
      history.add("acked", number);
    } else {
      history.add("unknown", number, answer);
    }
    open.remove(number);
  }

  /**
   * Pauses the writes until all instances have the same count and entries. Records {@code agreed
   * BEGIN COUNT ENTRIES SESSIONS} for each.
   */
  @Override
  public void awaitAgreement() {
    pause(true);
    Await.until("all writes have an outcome", Fleet.PATIENCE.multipliedBy(2), open::isEmpty);
    long calmMicros = history.nowMicros() + SESSIONS_ARRIVE_MICROS;
    try {
      Await.until(
          "all instances have the same data",
          Fleet.PATIENCE,
          () -> recordIfAgreed(history.nowMicros() > calmMicros));
    } catch (AssertionError e) {
      fleet.all().forEach(instance -> instance.probe("read"));
      throw e;
    }
    if (writing.isDone()) {
      throw new AssertionError("the writers have failed");
    }
    pause(false);
  }

  private boolean recordIfAgreed(boolean sessionsHaveArrived) {
    String begin = Event.seconds(history.nowMicros());
    List<String> reads = fleet.all().stream().map(one -> one.ask("read").join()).toList();
    // Sessions expire meanwhile, so instances need not agree on them in the end.
    if (reads.stream().anyMatch(read -> read.startsWith(Service.FAILED))
        || reads.stream()
                .map(read -> sessionsHaveArrived ? read.replaceFirst(" \\S+$", "") : read)
                .distinct()
                .count()
            > 1) {
      return false;
    }
    reads.stream().distinct().forEach(read -> history.add("agreed", begin, read));
    return true;
  }

  private synchronized void pause(boolean pause) {
    paused = pause;
  }

  @Override
  public void close() {
    pause(true);
    timer.shutdown();
  }
}
