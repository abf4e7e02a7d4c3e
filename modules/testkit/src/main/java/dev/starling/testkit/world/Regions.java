package dev.starling.testkit.world;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Groups of hosts with slow links between them. All hosts are in one region at first. */
public final class Regions {
  private final Network network;
  private final Map<String, Integer> byHost = new HashMap<>();
  private long latencyNanos;
  private @Nullable Integer isolated;

  Regions(Network network) {
    this.network = network;
  }

  /** Moves a host to a region. Call it before the host sends or receives anything. */
  public void place(String host, int region) {
    byHost.put(host, region);
  }

  public int of(String host) {
    return byHost.getOrDefault(host, 0);
  }

  /** Sets the one-way delay between regions. Call it before any node starts. */
  public void setLatency(Duration latency) {
    latencyNanos = latency.toNanos();
  }

  /** Cuts all links between a region and the others, until {@link #heal}. */
  public void isolate(int region) {
    heal();
    isolated = region;
    network.forEachWire((from, to) -> {
      if (areSeparated(from, to)) {
        network.cut(from, to);
      }
    });
  }

  /** Ends the isolation of a region. */
  public void heal() {
    network.forEachWire((from, to) -> {
      if (areSeparated(from, to)) {
        network.wire(from, to).heal();
      }
    });
    isolated = null;
  }

  /** Returns whether exactly one of two hosts is in the isolated region. */
  public boolean areSeparated(String a, String b) {
    return isolated != null && (of(a) == isolated) != (of(b) == isolated);
  }

  /** Applies the delay and the isolation to a link that is used for the first time. */
  Wire configure(String from, String to, Wire wire) {
    if (of(from) != of(to)) {
      wire.addLatency(latencyNanos);
    }
    if (areSeparated(from, to)) {
      wire.cut();
    }
    return wire;
  }
}
