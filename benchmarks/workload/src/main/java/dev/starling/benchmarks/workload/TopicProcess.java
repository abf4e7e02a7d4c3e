package dev.starling.benchmarks.workload;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The main program of every contender in {@link Broadcast}. The parent sends the number of messages
 * in a round, and of rounds, to the node that publishes.
 *
 * <p>Each subscriber checks the order, and confirms every batch on the same topic. The publisher
 * stays a few batches ahead at most, so that a library without flow control loses nothing.
 */
public final class TopicProcess {
  private static final int BATCH = 1_000;
  private static final int BATCHES_AHEAD = 8;
  private static final int MESSAGE_CHARS = 100;
  private static final String PADDING = " ".repeat(MESSAGE_CHARS);
  private static final String CONFIRMED = "confirmed by ";

  /** Long enough for three JVMs that compile on the same processors. */
  private static final Duration WARM_UP_PERIOD = Duration.ofSeconds(6);

  private static final long TIMEOUT_SECONDS = 60;

  private final Broadcast topic;
  private final int node;

  /** For each subscriber, the batches that may be sent before it confirms another. */
  private final Semaphore[] credits = new Semaphore[StateSettings.NODES];

  private long published;
  private long received;

  private TopicProcess(Broadcast topic, int node) {
    this.topic = topic;
    this.node = node;
    for (int i = 0; i < credits.length; i++) {
      credits[i] = new Semaphore(BATCHES_AHEAD);
    }
  }

  /** Executes commands with {@code topic} until the parent ends. */
  public static void run(Broadcast topic, String[] arguments) {
    try {
      StateSettings settings = StateSettings.parse(arguments);
      TopicProcess process = new TopicProcess(topic, settings.node());
      topic.start(settings, process::receive);
      Output.ready();
      Parent.listen(line -> process.execute(line.split(" ", -1)));
    } catch (Throwable e) {
      Parent.fail(e);
    }
  }

  private void receive(String message) {
    try {
      if (message.startsWith(CONFIRMED)) {
        credits[Integer.parseInt(message.substring(CONFIRMED.length())) - 1].release();
      } else if (count(message) % BATCH == 0) {
        topic.publish(CONFIRMED + node);
      }
    } catch (Exception e) {
      Parent.fail(e);
    }
  }

  private synchronized long count(String message) {
    if (Long.parseLong(message, 0, message.indexOf(' '), 10) != ++received) {
      throw new IllegalStateException("got " + message.strip() + " instead of " + received);
    }
    return received;
  }

  private void execute(String[] words) {
    int batches = Math.max(1, Integer.parseInt(words[0]) / BATCH);
    int rounds = Integer.parseInt(words[1]);
    try {
      JitWarmUp warm = new JitWarmUp(WARM_UP_PERIOD);
      while (!warm.isOver(System.nanoTime())) {
        round(batches);
      }
      for (int round = 0; round < rounds; round++) {
        Output.result("per_second", round(batches));
      }
      Output.result(MapProcess.DONE, batches);
    } catch (Exception e) {
      Parent.fail(e);
    }
  }

  /** Returns the messages per second, until all three subscribers have all. */
  private double round(int batches) throws Exception {
    long start = System.nanoTime();
    for (int batch = 0; batch < batches; batch++) {
      takeCredits(1);
      for (int i = 0; i < BATCH; i++) {
        String number = Long.toString(++published);
        topic.publish(number + PADDING.substring(number.length()));
      }
    }
    takeCredits(BATCHES_AHEAD);
    double seconds = (System.nanoTime() - start) / 1e9;
    for (Semaphore each : credits) {
      each.release(BATCHES_AHEAD);
    }
    return batches * (double) BATCH / seconds;
  }

  private void takeCredits(int count) throws InterruptedException {
    for (Semaphore each : credits) {
      if (!each.tryAcquire(count, TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new IllegalStateException("a subscriber has stopped confirming");
      }
    }
  }
}
