package dev.starling.server.json;

import dev.starling.core.api.Commander;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.SwarmEvent.CommanderChanged;
import dev.starling.core.api.SwarmEvent.CommanderConflict;
import dev.starling.core.api.SwarmEvent.ConnectionRefused;
import dev.starling.core.api.SwarmEvent.DiscoveryFailed;
import dev.starling.core.api.SwarmEvent.EventsMissed;
import dev.starling.core.api.SwarmEvent.LinkChanged;
import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.api.SwarmEvent.NodeDown;
import dev.starling.core.api.SwarmEvent.NodeForgotten;
import dev.starling.core.api.SwarmEvent.NodeUp;
import dev.starling.core.api.SwarmEvent.OverlayChanged;
import dev.starling.core.api.SwarmEvent.RoleChanged;
import dev.starling.core.api.SwarmEvent.SharedChanged;
import dev.starling.core.api.SwarmEvent.StatusChange;
import dev.starling.server.internal.JsonNames;
import dev.starling.swarm.Comms;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Converts events to the JSON of {@code /events}, which {@code docs/reference/routes.md} specifies.
 * The field {@code peer} names the node that an event is about. The name {@code node} is reserved
 * for the node that reports the event, for clients that merge the events of several nodes.
 */
public final class EventJson {
  /** Adds fields in the order of the calls. */
  private static final class Fields {
    final Map<String, @Nullable Object> all = new LinkedHashMap<>();

    Fields put(String name, @Nullable Object value) {
      all.put(name, value);
      return this;
    }
  }

  private EventJson() {}

  /** Returns the fields in order, for {@link Json#text}. */
  public static Map<String, @Nullable Object> of(SwarmEvent event) {
    return fields(event).all;
  }

  /**
   * Returns the fields of a change of a counter.
   *
   * @param total the value of the whole counter since then; null if it no longer exists
   */
  public static Map<String, @Nullable Object> ofCounter(
      SharedChanged change, @Nullable Long total) {
    return fields(change).put("total", total).all;
  }

  /** Returns the fields of a write to a map. Without an owner, that field is left out. */
  public static Map<String, @Nullable Object> ofMap(
      SharedChanged change, Optional<OwnerJson> owner) {
    return fields(change).put("owner", owner).all;
  }

  /** Returns the fields of the final outcome of a message that a client has sent. */
  public static Map<String, @Nullable Object> ofOutcome(
      long atMillis, String id, String to, SendOutcome outcome) {
    return start(atMillis, "message_outcome")
        .put("id", id)
        .put("peer", to)
        .put("outcome", JsonNames.of(outcome.kind()))
        .put("reason", JsonNames.ofNullable(outcome.reason()))
        .all;
  }

  private static Fields fields(SwarmEvent event) {
    if (event instanceof NodeUp up) {
      return start(up.atMillis(), "node_up")
          .put("peer", up.node())
          .put("kind", JsonNames.of(up.kind()));
    }
    if (event instanceof NodeDown down) {
      return start(down.atMillis(), "node_down")
          .put("peer", down.node())
          .put("reason", JsonNames.of(down.reason()));
    }
    if (event instanceof NodeForgotten forgotten) {
      return start(forgotten.atMillis(), "node_forgotten").put("peer", forgotten.node());
    }
    if (event instanceof StatusChange change) {
      return start(change.atMillis(), "status_change")
          .put("peer", change.node())
          .put("from", JsonNames.ofNullable(change.from()))
          .put("to", JsonNames.of(change.to()));
    }
    if (event instanceof DiscoveryFailed failed) {
      return start(failed.atMillis(), "discovery_failed")
          .put("strategy", failed.strategy())
          .put("peer", failed.node())
          .put("detail", failed.detail());
    }
    if (event instanceof ConnectionRefused refused) {
      return start(refused.atMillis(), "connection_refused")
          .put("peer", refused.node())
          .put("detail", refused.detail());
    }
    if (event instanceof OverlayChanged change) {
      return start(change.atMillis(), type(change))
          .put("id", change.id())
          .put("value", change.after())
          .put("before", change.before());
    }
    if (event instanceof SharedChanged change) {
      return start(change.atMillis(), type(change))
          .put("name", change.collection())
          .put("key", change.key())
          .put("value", change.after())
          .put("before", change.before());
    }
    if (event instanceof LinkChanged change) {
      return start(change.atMillis(), "link_changed")
          .put("peer", change.node())
          .put("from", JsonNames.ofNullable(change.from()))
          .put("to", JsonNames.of(change.to()));
    }
    if (event instanceof CommanderChanged change) {
      Commander to = change.to();
      return start(change.atMillis(), "commander_changed")
          .put("from", change.from() == null ? null : change.from().node())
          .put("to", to == null ? null : to.node())
          .put("term", to == null ? null : to.token().term())
          .put("token", to == null ? null : to.token().toString());
    }
    if (event instanceof CommanderConflict conflict) {
      return start(conflict.atMillis(), "commander_conflict")
          .put("peer", conflict.other())
          .put("kept", conflict.kept());
    }
    if (event instanceof RoleChanged change) {
      return start(change.atMillis(), "role_changed")
          .put("peer", change.node())
          .put("from", JsonNames.ofNullable(change.from()))
          .put("to", JsonNames.of(change.to()));
    }
    if (event instanceof MessageReceived message) {
      Fields fields =
          start(message.atMillis(), "message_received")
              .put("from", message.from())
              .put("priority", JsonNames.ofNullable(message.priority()))
              .put("redelivered", message.redelivered())
              .put("body", message.body());
      String storedId = Comms.storedId(message);
      if (storedId != null) {
        fields.put("storedId", storedId);
      }
      String via = Comms.via(message);
      return via == null ? fields : fields.put("via", via);
    }
    if (event instanceof EventsMissed missed) {
      return start(missed.atMillis(), "reset");
    }
    throw new IllegalArgumentException("no JSON is defined for " + event);
  }

  private static String type(OverlayChanged change) {
    boolean added = change.kind() == OverlayKind.WAYPOINT;
    return JsonNames.of(change.kind())
        + (change.isRemoval() ? "_removed" : added ? "_added" : "_updated");
  }

  private static String type(SharedChanged change) {
    boolean added = change.kind() == SharedKind.SET;
    return JsonNames.of(change.kind())
        + (change.after() == null ? "_removed" : added ? "_added" : "_updated");
  }

  private static Fields start(long atMillis, String type) {
    return new Fields().put("at", atMillis).put("type", type);
  }
}
