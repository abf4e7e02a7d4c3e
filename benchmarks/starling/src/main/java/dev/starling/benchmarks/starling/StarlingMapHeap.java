package dev.starling.benchmarks.starling;

import dev.starling.benchmarks.workload.MapHeapWork;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;

/** Measures the heap of a named map with default settings. */
public final class StarlingMapHeap implements MapHeapWork.Numbers {
  private final SharedMap<String, Long> map =
      Swarm.builder()
          .name("heap@127.0.0.1")
          .cookie("benchmark")
          .start()
          .map("numbers", String.class, Long.class);

  private StarlingMapHeap() {}

  public static void main(String[] arguments) {
    MapHeapWork.run(StarlingMapHeap::new, Integer.parseInt(arguments[0]));
  }

  @Override
  public void put(String key, long value) {
    map.put(key, value).toCompletableFuture().join();
  }

  @Override
  public int size() {
    return map.size();
  }
}
