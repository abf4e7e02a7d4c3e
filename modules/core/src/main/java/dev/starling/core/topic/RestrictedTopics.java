package dev.starling.core.topic;

import dev.starling.core.api.SwarmEvent;
import dev.starling.core.grant.Grants;
import dev.starling.core.label.LabelExchange;
import dev.starling.core.message.LabelKind;
import dev.starling.core.monitor.Membership;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the gaps that concern single topics: those of a restricted leaf that was away, and those
 * whose grant has changed.
 */
final class RestrictedTopics {
  private final PeerView peers;
  private final LabelExchange labels;
  private final BiConsumer<String, String> mayHaveMissed;

  /** Apart from the other members, so that a parked fleet does not make this node seem cut off. */
  private final Gaps gaps;

  private @Nullable Grants own;

  RestrictedTopics(
      PeerView peers,
      Membership members,
      LabelExchange labels,
      BiConsumer<String, String> mayHaveMissed) {
    this.peers = peers;
    this.labels = labels;
    this.mayHaveMissed = mayHaveMissed;
    this.gaps = new Gaps(members, node -> peers.grantsOf(node) != null);
    this.own = peers.ownGrants();
  }

  boolean mayPublish(String node, String topic) {
    Grants grants = peers.grantsOf(node);
    return grants == null || grants.mayPublish(topic);
  }

  void handleMemberChanged(Now now, SwarmEvent event) {
    String why = gaps.after(now, event);
    if (why == null) {
      return;
    }
    String node =
        event instanceof SwarmEvent.StatusChange change
            ? change.node()
            : event instanceof SwarmEvent.NodeDown down
                ? down.node()
                : ((SwarmEvent.NodeForgotten) event).node();
    tell(topic -> mayPublish(node, topic), why);
  }

  void handleRightsChanged() {
    Grants before = own;
    Grants after = peers.ownGrants();
    own = after;
    if (before != null && after != null) {
      tell(
          topic -> before.maySubscribe(topic) != after.maySubscribe(topic),
          "the grant of this restricted leaf for the topic has changed");
    }
  }

  private void tell(Predicate<String> concerned, String why) {
    labels.snapshot().own().of(LabelKind.TOPIC).keySet().stream()
        .filter(concerned)
        .forEach(topic -> mayHaveMissed.accept(topic, why));
  }
}
