package dev.starling.benchmarks.workload;

import java.util.concurrent.Callable;

/**
 * Measures the heap that numbers take in a replicated map of one node, with their keys. Needs a
 * compacting collector, as {@link HeapWork} does.
 *
 * <p>The first entries also fill buffers of a limited size, such as a log of recent changes. The
 * same number of further entries shows what each entry of a large map takes.
 */
public final class MapHeapWork {
  private static final int WARM_UP = 1_000;

  private MapHeapWork() {}

  /** The map of one contender. */
  public interface Numbers {
    /** Returns when the map has the entry. */
    void put(String key, long value);

    int size();
  }

  /** The main program of every contender. Prints the number of bytes per entry. */
  public static void run(Callable<Numbers> start, int entries) {
    try {
      Numbers map = start.call();
      add(map, WARM_UP); // Loads classes.
      long empty = HeapWork.used();
      add(map, entries);
      long filled = HeapWork.used();
      add(map, entries);
      long doubled = HeapWork.used();
      SetWork.check("map", WARM_UP + 2 * entries, map.size());
      Output.result("first_bytes", (double) (filled - empty) / entries);
      Output.result("further_bytes", (double) (doubled - filled) / entries);
      System.exit(0);
    } catch (Throwable e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  private static void add(Numbers map, int entries) {
    int first = map.size();
    for (int i = first; i < first + entries; i++) {
      map.put("key-" + i, i);
    }
  }
}
