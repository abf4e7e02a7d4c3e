package dev.starling.benchmarks.workload;

import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/**
 * The main program of every contender in {@link SharedText}. The parent sends the number of writes
 * in a round, of rounds, and of reads in a round to the node that measures.
 */
public final class MapProcess {
  /** The result that follows all others. */
  public static final String DONE = "done";

  private static final int THREADS = 8;
  private static final int KEYS = 10_000;
  private static final String TEXT = "x".repeat(90);

  /** A slow contender makes fewer writes in a round, so that its row still ends. */
  private static final long MAX_ROUND_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final Duration WARM_UP_PERIOD = Duration.ofSeconds(6);

  private final SharedText map;

  private MapProcess(SharedText map) {
    this.map = map;
  }

  /** Executes commands with {@code map} until the parent ends. */
  public static void run(SharedText map, String[] arguments) {
    try {
      map.start(StateSettings.parse(arguments));
      Output.ready();
      MapProcess process = new MapProcess(map);
      Parent.listen(line -> process.execute(line.split(" ", -1)));
    } catch (Throwable e) {
      Parent.fail(e);
    }
  }

  private void execute(String[] words) {
    int operations = Integer.parseInt(words[0]);
    int rounds = Integer.parseInt(words[1]);
    int readCount = Integer.parseInt(words[2]);
    // Reads need all keys.
    writes(readCount == 0 ? operations : KEYS, readCount == 0 ? MAX_ROUND_NANOS : Long.MAX_VALUE);
    Map<String, String> bare = new ConcurrentHashMap<>();
    IntStream.range(0, KEYS).forEach(i -> bare.put(key(i), TEXT + i));
    // Writes that cross the network become several times faster while the three JVMs compile.
    JitWarmUp warm = new JitWarmUp(WARM_UP_PERIOD);
    while (readCount == 0 && rounds > 1 && !warm.isOver(System.nanoTime())) {
      writes(operations, MAX_ROUND_NANOS);
      writeMedian(operations / THREADS);
    }
    for (int round = 0; round <= rounds; round++) {
      double writes = writes(operations, MAX_ROUND_NANOS);
      double median = writeMedian(operations / THREADS);
      double reads = reads(readCount);
      double bareReads = bareReads(bare, readCount);
      if (round > 0) { // The first one is the warm-up.
        Output.result("writes_per_second", writes);
        Output.result("write_p50_us", median);
        Output.result("reads_per_second", reads);
        Output.result("bare_reads_per_second", bareReads);
      }
    }
    Output.result(DONE, operations);
  }

  private static String key(int number) {
    return "unit-" + number % KEYS;
  }

  /** Each thread waits for its write before the next one. Returns the writes per second. */
  private double writes(int count, long maxNanos) {
    LongAdder done = new LongAdder();
    long start = System.nanoTime();
    CompletableFuture<?>[] threads =
        IntStream.range(0, THREADS)
            .mapToObj(thread ->
                CompletableFuture.runAsync(
                    () -> {
                      for (int i = thread;
                          i < count && System.nanoTime() - start < maxNanos;
                          i += THREADS) {
                        map.put(key(i), TEXT + i);
                        done.increment();
                      }
                    },
                    task -> new Thread(task).start()))
            .toArray(CompletableFuture<?>[]::new);
    CompletableFuture.allOf(threads).join();
    return perSecond(done.intValue(), start);
  }

  /** Returns the median duration of a write, in microseconds. */
  private double writeMedian(int count) {
    long[] nanos = new long[count];
    long begin = System.nanoTime();
    int done = 0;
    for (; done < count && System.nanoTime() - begin < MAX_ROUND_NANOS; done++) {
      long start = System.nanoTime();
      map.put(key(done), TEXT + done);
      nanos[done] = System.nanoTime() - start;
    }
    Arrays.sort(nanos, 0, done);
    return nanos[done / 2] / 1e3;
  }

  /** Returns the reads per second by one thread. */
  private double reads(int count) {
    long start = System.nanoTime();
    for (int i = 0; i < count; i++) {
      if (!map.get(key(i)).startsWith(TEXT)) {
        throw new IllegalStateException("wrong value of " + key(i));
      }
    }
    return perSecond(count, start);
  }

  /** A loop of its own, so that the compiler treats both maps alike. */
  private static double bareReads(Map<String, String> bare, int count) {
    long start = System.nanoTime();
    for (int i = 0; i < count; i++) {
      if (!bare.getOrDefault(key(i), "").startsWith(TEXT)) {
        throw new IllegalStateException("wrong value of " + key(i));
      }
    }
    return perSecond(count, start);
  }

  private static double perSecond(int count, long start) {
    return count / ((System.nanoTime() - start) / 1e9);
  }
}
