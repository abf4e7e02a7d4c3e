package dev.starling.server.http.view;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.Value;
import dev.starling.core.register.LeafCertificate;
import dev.starling.core.register.RegisterEntry;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.HostedNode;
import dev.starling.swarm.internal.host.Mirroring;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The field {@code register} of {@code GET /node}. Without a selection, it only names the map.
 *
 * @param count the number of registered leaves
 * @param matches how many of them are selected
 * @param rows the first of those: the longest silent first, and connected ones last
 */
public record RegisterView(
    String map,
    Optional<Integer> count,
    Optional<Integer> matches,
    Optional<List<Map<String, Object>>> rows) {

  /** Selects leaves. A condition that is null selects all. */
  public record Selection(
      int rows, @Nullable Long silentForMillis, @Nullable Long expiresWithinMillis) {
    private boolean includes(Row row, @Nullable LeafCertificate certificate, long nowMillis) {
      return (silentForMillis == null
              || (!row.isConnected
                  && Math.max(0, nowMillis - row.contactMillis) >= silentForMillis))
          && (expiresWithinMillis == null
              || (certificate != null
                  && certificate.endMillis() - nowMillis <= expiresWithinMillis));
    }
  }

  private record Row(
      String node, String nameKey, boolean isConnected, long contactMillis, Value entry) {
    /** The entry of a member can be an hour old, so the monitor may know a later contact. */
    static Row of(String node, Value entry, long contactMillis, @Nullable NodeHealth member) {
      return new Row(
          node,
          NameOrder.key(node),
          member != null && member.status() == NodeStatus.HEALTHY,
          member == null ? contactMillis : Math.max(contactMillis, member.lastSeenMillis()),
          entry);
    }

    /** Also passes on the fields that a base of a later release has written. */
    Map<String, Object> fields(boolean isSuspended) {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("node", node);
      fields.put("connected", isConnected);
      fields.put("suspended", isSuspended);
      fields.put("lastContactAt", contactMillis);
      entry.asMap(Value.class).forEach(fields::putIfAbsent);
      return fields;
    }
  }

  /** Returns null if the node keeps no register. */
  public static @Nullable RegisterView of(
      Swarm swarm, long nowMillis, @Nullable Selection selection) {
    HostedNode base = HostedNode.of(swarm);
    String map = base.registerMap();
    if (map == null) {
      return null;
    } else if (selection == null) {
      return new RegisterView(map, Optional.empty(), Optional.empty(), Optional.empty());
    }
    Map<String, NodeHealth> members = new HashMap<>();
    swarm.monitor().all().forEach(member -> members.put(member.node(), member));
    Map<String, Value> values =
        Mirroring.read(() -> swarm.map(map, String.class, Value.class).entries());
    List<Row> matches = new ArrayList<>();
    int count = 0;
    for (Map.Entry<String, Value> each : values.entrySet()) {
      RegisterEntry entry = RegisterEntry.read(each.getValue());
      if (entry != null) {
        count++;
        String node = each.getKey();
        Row row = Row.of(node, each.getValue(), entry.contact().millis(), members.get(node));
        if (selection.includes(row, entry.connection().certificate(), nowMillis)) {
          matches.add(row);
        }
      }
    }
    matches.sort(
        Comparator.comparingLong((Row row) -> row.isConnected ? Long.MAX_VALUE : row.contactMillis)
            .thenComparing(Row::nameKey));
    return new RegisterView(
        map,
        Optional.of(count),
        Optional.of(matches.size()),
        Optional.of(
            matches.stream()
                .limit(selection.rows())
                .map(row -> row.fields(base.suspends(row.node)))
                .toList()));
  }
}
