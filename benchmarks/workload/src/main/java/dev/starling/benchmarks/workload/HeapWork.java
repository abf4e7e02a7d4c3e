package dev.starling.benchmarks.workload;

import java.lang.ref.Reference;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Measures the heap of a set with its elements. Runs in a separate process with a compacting
 * collector, so the used memory after a collection is that of live objects.
 */
public final class HeapWork {
  private static final int COLLECTIONS = 3;
  private static final int WARM_UP = 1_000;

  private HeapWork() {}

  /**
   * Creates the sets of one contender. They have the given number of elements, written by {@link
   * SetWork#WRITERS} replicas.
   */
  public interface SetMaker {
    /** Returns a set written on this machine. */
    Object local(int elements);

    /**
     * Prepares a transfer. The result creates the set as another machine would have received it.
     */
    Supplier<Object> transfer(int elements);
  }

  /** The main program of every contender. Prints the number of bytes per element. */
  public static void run(SetMaker maker, int elements) {
    try {
      // The first round loads classes and fills caches. Its result is not used.
      double[] bytes = {};
      for (int size : List.of(WARM_UP, elements)) {
        bytes = measure(maker, size);
      }
      Output.result("local_bytes", bytes[0]);
      Output.result("transferred_bytes", bytes[1]);
      Output.result("bare_bytes", bytes[2]);
      System.exit(0);
    } catch (Throwable e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  private static double[] measure(SetMaker maker, int elements) {
    return new double[] {
      perElement(() -> maker.local(elements), elements),
      perElement(maker.transfer(elements), elements),
      perElement(() -> bare(elements), elements)
    };
  }

  private static Set<String> bare(int elements) {
    Set<String> set = new HashSet<>();
    for (int i = 0; i < elements; i++) {
      set.add(SetWork.element(i));
    }
    return set;
  }

  private static double perElement(Supplier<Object> factory, int elements) {
    long before = used();
    Object live = factory.get();
    try {
      return (double) (used() - before) / elements;
    } finally {
      Reference.reachabilityFence(live);
      Reference.reachabilityFence(factory);
    }
  }

  static long used() {
    for (int i = 0; i < COLLECTIONS; i++) {
      System.gc();
    }
    Runtime runtime = Runtime.getRuntime();
    return runtime.totalMemory() - runtime.freeMemory();
  }
}
