package dev.starling.testkit.world;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The bottlenecks of a network. A packet passes the uplink of its sender, the link between the two
 * hosts, each channel that both belong to, and the downlink of its receiver.
 *
 * <p>Each exists from the first time that it is asked for. Hosts with none between them exchange
 * whole frames without simulating packets, which is much cheaper.
 */
public final class Bottlenecks {
  private final Network network;
  private final Supplier<Bottleneck> factory;
  private final Map<String, Bottleneck> uplinks = new HashMap<>();
  private final Map<String, Bottleneck> downlinks = new HashMap<>();
  private final Map<List<String>, Bottleneck> links = new HashMap<>();
  private final Map<Set<String>, Bottleneck> channels = new LinkedHashMap<>();

  Bottlenecks(Network network, Supplier<Bottleneck> factory) {
    this.network = network;
    this.factory = factory;
  }

  /** Returns the bottleneck of everything that a host sends. */
  public Bottleneck uplink(String host) {
    return get(uplinks, host);
  }

  /** Returns the bottleneck of everything that a host receives. */
  public Bottleneck downlink(String host) {
    return get(downlinks, host);
  }

  /** Returns the bottleneck of what one host sends to another. */
  public Bottleneck link(String from, String to) {
    return get(links, List.of(from, to));
  }

  /** Returns the bottleneck of everything that these hosts send to each other. */
  public Bottleneck channel(Set<String> hosts) {
    return get(channels, Set.copyOf(hosts));
  }

  /** Returns the bottlenecks that a packet passes, in order. */
  public List<Bottleneck> path(String from, String to) {
    List<Bottleneck> path = new ArrayList<>();
    addIfPresent(path, uplinks, from);
    addIfPresent(path, links, List.of(from, to));
    channels.forEach((hosts, channel) -> {
      if (hosts.contains(from) && hosts.contains(to)) {
        path.add(channel);
      }
    });
    addIfPresent(path, downlinks, to);
    return from.equals(to) ? List.of() : List.copyOf(path);
  }

  /** Returns the path of a packet to a private address, which never reaches that host's modem. */
  List<Bottleneck> pathBeforeDownlink(String from, String to) {
    return path(from, to).stream().filter(hop -> !hop.equals(downlinks.get(to))).toList();
  }

  private static <K> void addIfPresent(List<Bottleneck> path, Map<K, Bottleneck> known, K key) {
    Bottleneck bottleneck = known.get(key);
    if (bottleneck != null) {
      path.add(bottleneck);
    }
  }

  private <K> Bottleneck get(Map<K, Bottleneck> known, K key) {
    Bottleneck bottleneck = known.get(key);
    if (bottleneck == null) {
      bottleneck = factory.get();
      known.put(key, bottleneck);
      network.forEachWire((from, to) -> network.wire(from, to).setPath(path(from, to)));
    }
    return bottleneck;
  }
}
