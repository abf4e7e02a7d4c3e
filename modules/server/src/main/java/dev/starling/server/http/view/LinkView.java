package dev.starling.server.http.view;

import dev.starling.core.api.Link;
import dev.starling.core.api.LinkTraffic;
import dev.starling.server.internal.JsonNames;
import dev.starling.swarm.Comms;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An element of {@code GET /links}. Durations are in milliseconds. Unknown values are null. */
public record LinkView(
    String node,
    String quality,
    @Nullable Double rttMs,
    double loss,
    @Nullable String via,
    long sent,
    long dropped,
    int queued,
    @Nullable Connection connection) {
  /** The connection in which messages leave: to the node itself, or to its relay. */
  public record Connection(
      String node,
      long sentBitsPerSecond,
      @Nullable Long rateBitsPerSecond,
      double queueDelayMs,
      boolean overloaded) {
    static Connection of(LinkTraffic traffic) {
      OptionalLong rate = traffic.rateBitsPerSecond();
      return new Connection(
          traffic.node(),
          traffic.sentBitsPerSecond(),
          rate.isPresent() ? rate.getAsLong() : null,
          traffic.queueDelayNanos() / 1e6,
          traffic.overloaded());
    }
  }

  public static List<LinkView> all(Comms comms) {
    Map<String, Connection> connections =
        comms.traffic().stream().collect(Collectors.toMap(LinkTraffic::node, Connection::of));
    return comms.links().stream()
        .map(link -> of(link, connections.get(link.via() == null ? link.node() : link.via())))
        .toList();
  }

  private static LinkView of(Link link, @Nullable Connection connection) {
    return new LinkView(
        link.node(),
        JsonNames.of(link.quality()),
        link.rttNanos().isPresent() ? link.rttNanos().getAsLong() / 1e6 : null,
        link.loss(),
        link.via(),
        link.sent(),
        link.dropped(),
        link.queued(),
        connection);
  }
}
