package dev.starling.benchmarks.starling;

import dev.starling.benchmarks.workload.MapProcess;
import dev.starling.benchmarks.workload.SharedText;
import dev.starling.benchmarks.workload.StateSettings;
import dev.starling.core.api.Ack;
import dev.starling.swarm.SharedMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A named map whose writes wait for a majority, which is this node and one other. */
public final class StarlingMajority implements SharedText {
  private @Nullable SharedMap<String, String> map;

  public static void main(String[] arguments) {
    MapProcess.run(new StarlingMajority(), arguments);
  }

  @Override
  public void start(StateSettings settings) throws Exception {
    map =
        StarlingState.startConnected(settings)
            .map("units", String.class, String.class)
            .withAck(Ack.MAJORITY);
  }

  @Override
  public void put(String key, String value) {
    Objects.requireNonNull(map).put(key, value).toCompletableFuture().join();
  }

  @Override
  public String get(String key) {
    return Objects.requireNonNull(map).get(key).orElseThrow();
  }
}
