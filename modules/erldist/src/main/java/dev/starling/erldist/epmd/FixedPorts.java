package dev.starling.erldist.epmd;

import java.util.Map;
import java.util.OptionalInt;

/** Configured ports for use without an EPMD: one per listed node, or one for all. */
public final class FixedPorts {
  private static final FixedPorts NONE = new FixedPorts(Map.of(), OptionalInt.empty());

  private final Map<String, Integer> ports;
  private final OptionalInt common;

  private FixedPorts(Map<String, Integer> ports, OptionalInt common) {
    this.ports = ports;
    this.common = common;
  }

  /** No ports. The node accepts connections, but cannot dial. */
  public static FixedPorts none() {
    return NONE;
  }

  /** Every node listens on {@code port}. */
  public static FixedPorts common(int port) {
    return new FixedPorts(Map.of(), OptionalInt.of(check(port)));
  }

  /** One port for each listed node. The keys are full node names. */
  public static FixedPorts of(Map<String, Integer> ports) {
    ports.values().forEach(FixedPorts::check);
    return new FixedPorts(Map.copyOf(ports), OptionalInt.empty());
  }

  OptionalInt portOf(String node) {
    Integer port = ports.get(node);
    return port == null ? common : OptionalInt.of(port);
  }

  private static int check(int port) {
    if (port < 1 || port > 0xffff) {
      throw new IllegalArgumentException("a port is 1 to 65535, got " + port);
    }
    return port;
  }
}
