package dev.starling.benchmarks.hazelcast;

import com.hazelcast.core.Hazelcast;
import dev.starling.benchmarks.workload.MapHeapWork;
import java.util.Map;

/** Measures the heap of a replicated map with default settings. */
public final class HazelcastMapHeap implements MapHeapWork.Numbers {
  private final Map<String, Long> map =
      Hazelcast.newHazelcastInstance(HazelcastText.onLoopback()).getReplicatedMap("numbers");

  private HazelcastMapHeap() {}

  public static void main(String[] arguments) {
    MapHeapWork.run(HazelcastMapHeap::new, Integer.parseInt(arguments[0]));
  }

  @Override
  public void put(String key, long value) {
    map.put(key, value);
  }

  @Override
  public int size() {
    return map.size();
  }
}
