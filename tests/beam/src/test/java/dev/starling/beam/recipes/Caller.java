package dev.starling.beam.recipes;

import java.nio.file.Files;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The work of a caller in Java or over HTTP; {@code recipes.exs} does the same in Elixir. The test
 * steers it with files: {@code stop} ends all work but that on jobs, and {@code NAME.hold} makes a
 * job last.
 */
abstract class Caller implements AutoCloseable {
  static final List<String> ACCOUNTS =
      List.of("ada", "bob", "eve", "joe", "kim", "lou", "max", "pat");
  static final long OPENING_BALANCE = 100;
  static final List<String> SETTINGS = List.of("db/host", "db/port", "db/user");
  static final int SLOTS = 2;
  static final Duration SLOT_TIME = Duration.ofMillis(600);

  /** The number of loops that each write {@code stopped} at their end. */
  static final int STOPPING_LOOPS = 4;

  final Ledger ledger;
  private final AtomicInteger ids = new AtomicInteger();
  private final List<Thread> threads = new CopyOnWriteArrayList<>();

  /** An error that the manual names. */
  static final class Failure extends RuntimeException {
    private static final long serialVersionUID = 1;
    final boolean mayCount;

    Failure(boolean mayCount, String reason) {
      super(reason);
      this.mayCount = mayCount;
    }
  }

  interface Step {
    void run() throws InterruptedException;
  }

  Caller(Ledger ledger) {
    this.ledger = ledger;
  }

  abstract boolean transfer(String id, String from, String to, long cents);

  abstract Collection<?> balances();

  abstract void submit(String job);

  abstract void work() throws InterruptedException;

  abstract void useSlot() throws InterruptedException;

  abstract void configure(Map<String, String> values);

  final void start() {
    repeat(true, 400, this::pay);
    repeat(true, 2000, this::offer);
    repeat(true, 1200, this::useSlot);
    repeat(true, 2000, this::changeSettings);
    repeat(false, 700, this::work);
    repeat(false, 600, () -> ledger.write("balances", balances().toArray()));
  }

  final String newId() {
    return ledger.caller() + "-" + ids.incrementAndGet();
  }

  /** The task of a job. Its result names the run. */
  final String runJob(String job) {
    String result = job + "/" + newId();
    ledger.write("claimed", job, result);
    try {
      Thread.sleep(30);
      if (isSet(ledger.caller() + ".hold")) {
        ledger.write("holding", job);
        while (isSet(ledger.caller() + ".hold")) {
          Thread.sleep(50);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return result;
  }

  /** Repeats a transfer whose outcome is unknown, and now and then one that is confirmed. */
  private void pay() throws InterruptedException {
    var random = ThreadLocalRandom.current();
    String id = newId();
    int first = random.nextInt(ACCOUNTS.size());
    String from = ACCOUNTS.get(first);
    String to = ACCOUNTS.get((first + random.nextInt(1, ACCOUNTS.size())) % ACCOUNTS.size());
    long cents = random.nextLong(1, 60);
    ledger.write("transfer", id, from, to, cents);
    boolean mayCount = false;
    while (true) {
      try {
        ledger.write("paid", id, transfer(id, from, to, cents));
        mayCount = true;
        if (random.nextInt(5) > 0) {
          return;
        }
      } catch (Failure failure) {
        mayCount |= failure.mayCount;
        ledger.write(mayCount ? "unknown" : "refused", id, failure.getMessage());
        if (!mayCount) {
          return;
        }
      }
      Thread.sleep(100);
    }
  }

  private void offer() {
    String job = newId();
    ledger.write("submit", job);
    submit(job);
    ledger.write("submitted", job);
  }

  private void changeSettings() {
    String id = newId();
    long began = Ledger.now();
    configure(SETTINGS.stream().collect(Collectors.toMap(key -> key, _ -> id)));
    ledger.write("configured", id, began);
  }

  /** Records a read of the settings that must show each change confirmed before it. */
  final void readSettings(Supplier<Collection<?>> read) {
    long began = Ledger.now();
    ledger.write("settings", began, joined(read.get()));
  }

  static String joined(Collection<?> values) {
    return values.stream().map(Object::toString).sorted().collect(Collectors.joining(","));
  }

  private boolean isSet(String flag) {
    return Files.exists(ledger.folder().resolve(flag));
  }

  final void repeat(boolean stops, int meanPauseMillis, Step step) {
    threads.add(
        Thread.ofPlatform()
            .daemon()
            .start(() -> {
              try {
                while (!(stops && isSet("stop"))) {
                  try {
                    step.run();
                  } catch (Failure failure) {
                    ledger.write("failed", failure.getMessage());
                  } catch (RuntimeException e) {
                    ledger.write("surprise", e, List.of(e.getStackTrace()));
                  }
                  Thread.sleep(ThreadLocalRandom.current().nextInt(2 * meanPauseMillis));
                }
                ledger.write("stopped", "-");
              } catch (InterruptedException e) {
                // The caller is closed.
              }
            }));
  }

  @Override
  public void close() {
    threads.forEach(Thread::interrupt);
    for (Thread thread : threads) {
      try {
        thread.join(Duration.ofMinutes(1));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
