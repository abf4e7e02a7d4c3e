package dev.starling.benchmarks.hazelcast;

import com.hazelcast.map.IMap;
import dev.starling.benchmarks.workload.MapProcess;
import dev.starling.benchmarks.workload.SharedText;
import dev.starling.benchmarks.workload.StateSettings;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A partitioned map with default settings: a write waits for its owner and for one backup. */
public final class HazelcastMajority implements SharedText {
  private @Nullable IMap<String, String> map;

  public static void main(String[] arguments) {
    MapProcess.run(new HazelcastMajority(), arguments);
  }

  @Override
  public void start(StateSettings settings) throws Exception {
    map = HazelcastText.startMember(settings).getMap("units");
  }

  /** Unlike {@code put}, {@code set} does not send the previous value back. */
  @Override
  public void put(String key, String value) {
    Objects.requireNonNull(map).set(key, value);
  }

  @Override
  public String get(String key) {
    return Objects.requireNonNull(Objects.requireNonNull(map).get(key));
  }
}
