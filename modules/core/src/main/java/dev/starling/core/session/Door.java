package dev.starling.core.session;

import dev.starling.core.api.Right;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.core.grant.Grants;
import dev.starling.core.label.LabelSnapshot;
import dev.starling.core.message.CommsMessage.Critical;
import dev.starling.core.message.CommsMessage.CriticalAck;
import dev.starling.core.message.CommsMessage.CriticalProbe;
import dev.starling.core.message.CommsMessage.Dated;
import dev.starling.core.message.CommsMessage.Ordinary;
import dev.starling.core.message.CommsMessage.Relayable;
import dev.starling.core.message.CommsMessage.Relayed;
import dev.starling.core.message.CommsMessage.TopicSync;
import dev.starling.core.message.CommsMessage.Topical;
import dev.starling.core.message.Feature;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.LabelMessage;
import dev.starling.core.message.LinkMessage;
import dev.starling.core.message.LongList;
import dev.starling.core.message.Message;
import dev.starling.core.message.ProblemMessage;
import dev.starling.core.message.RosterEntry;
import dev.starling.core.message.RosterMessage;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.message.StoredMessage;
import dev.starling.core.message.TopologyMessage;
import dev.starling.core.port.PeerView;
import dev.starling.core.topic.Envelope;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The allow-list for one connection between a restricted leaf and its base. Each method returns
 * what passes of a message, or null. See {@code docs/internals/protocols/door.md}.
 *
 * <p>The base applies it in both directions. The leaf applies it to what it sends, so that its
 * protocols need not know what their base would drop.
 */
final class Door {
  /** Whatever a restricted leaf announces, it has no part in these protocols. */
  static final Set<Feature> CLOSED_FEATURES = Set.of(Feature.OVERLAY, Feature.VIEWS, Feature.LOCKS);

  private final String leaf;
  private final String base;
  private final boolean atBase;
  private final PeerView peers;
  private final GrantProblems problems;
  private final ShownLabels labels;

  private Rights checked;
  private boolean shut;

  Door(
      String self,
      String peer,
      PeerView peers,
      Supplier<LabelSnapshot> known,
      GrantProblems problems) {
    this.atBase = peers.grantsOf(peer) != null;
    this.leaf = atBase ? peer : self;
    this.base = atBase ? self : peer;
    this.peers = peers;
    this.checked = peers.rights();
    this.problems = problems;
    this.labels = new ShownLabels(known, peers::isOrdinary, topic -> grants().mayPublish(topic));
  }

  boolean isAtBase() {
    return atBase;
  }

  /**
   * Returns whether the base has stopped restricting this name or has suspended it, so that nothing
   * passes. That is final even if the line returns, because the protocols do not repeat what was
   * dropped.
   */
  boolean isShut() {
    noticeEdit();
    return shut;
  }

  @SuppressWarnings("ReferenceEquality") // Each edit makes another object.
  void noticeEdit() {
    if (atBase && checked != peers.rights()) {
      checked = peers.rights();
      shut |= peers.grantsOf(leaf) == null || peers.isSuspended(leaf);
    }
  }

  ShownLabels labels() {
    return labels;
  }

  private Grants grants() {
    Grants grants = atBase ? peers.grantsOf(leaf) : peers.ownGrants();
    return grants == null ? Grants.of(leaf, List.of()) : grants;
  }

  @Nullable Message received(Message message) {
    return isShut() ? null : up(message);
  }

  @Nullable Message sent(Message message) {
    return !atBase ? up(message) : isShut() ? null : down(message);
  }

  private static boolean concernsOnlyTheLink(Message message) {
    return message instanceof LinkMessage.Mark
        || message instanceof LinkMessage.Receipt
        || message instanceof SessionMessage.Ping
        || message instanceof SessionMessage.Pong
        || message instanceof SessionMessage.Crowd
        || message instanceof SessionMessage.Started
        || message instanceof SessionMessage.Leave
        || message instanceof SessionMessage.Refused;
  }

  private @Nullable Message up(Message message) {
    if (concernsOnlyTheLink(message)
        || message instanceof FeedMessage.Up
        || message instanceof ProblemMessage
        || message instanceof SessionMessage.Hello
        || message instanceof LabelMessage.Unfollow
        || hasOnlyOwnLabels(message)) {
      return message;
    } else if (message instanceof Relayable content) {
      return upTo(base, content);
    } else if (message instanceof Relayed relayed
        && relayed.origin().equals(leaf)
        && peers.isOrdinary(relayed.target())) {
      return carrying(relayed, upTo(relayed.target(), relayed.payload()));
    } else if (message instanceof LabelMessage.Follow) {
      labels.repeatAll();
      // Equal hashes would not show under which grants the leaf got its copies.
      return new LabelMessage.Follow(LongList.wrap(new long[0]));
    } else if (message instanceof LabelMessage.Missing) {
      labels.repeatAll();
      return message;
    }
    return refuseType(message);
  }

  private boolean hasOnlyOwnLabels(Message message) {
    return message instanceof LabelMessage.Records all
        ? all.records().stream().allMatch(record -> record.node().equals(leaf))
        : message instanceof LabelMessage.Change change && change.changed().node().equals(leaf);
  }

  private @Nullable Relayable upTo(String target, Relayable content) {
    if (isReceipt(content)) {
      return content;
    } else if (content instanceof TopicSync sync) {
      return labels.fromLeaf(target, sync);
    } else if (content instanceof Topical topical) {
      return publications(topical, this::mayPublish);
    } else if (content instanceof Dated dated) {
      return upTo(target, dated.undated()) == null ? null : dated;
    } else if (!isDirect(content)) {
      return refuseType(content);
    } else if (grants().maySendTo(target)) {
      return content;
    }
    problems.lacks(leaf, "to:" + target);
    return null;
  }

  private boolean mayPublish(Envelope envelope) {
    if (envelope.speaker() != null) {
      problems.dropped(leaf, "a publication in the name of another node");
      return false;
    }
    boolean granted = grants().mayPublish(envelope.topic());
    if (!granted && !envelope.values().isEmpty()) {
      problems.lacks(leaf, "publish:" + envelope.topic());
    }
    return granted;
  }

  private @Nullable Relayable refuseType(Message message) {
    if (atBase) {
      problems.dropped(leaf, "a message of the type " + message.getClass().getSimpleName());
    }
    return null;
  }

  private @Nullable Message down(Message message) {
    if (concernsOnlyTheLink(message)
        || message instanceof FeedMessage.Down
        || message instanceof SessionMessage.Twin
        || message instanceof TopologyMessage.State) {
      return message;
    } else if (message instanceof Relayable content) {
      return downFrom(base, content);
    } else if (message instanceof Relayed relayed && relayed.target().equals(leaf)) {
      return carrying(relayed, downFrom(relayed.origin(), relayed.payload()));
    } else if (message instanceof SessionMessage.Hello hello) {
      return labels.toLeaf(hello);
    } else if (message instanceof LabelMessage.Records records) {
      return labels.toLeaf(records);
    } else if (message instanceof LabelMessage.Change change) {
      return labels.toLeaf(change);
    } else if (message instanceof LabelMessage.Missing missing) {
      return missing.node().equals(leaf) ? message : null;
    } else if (message instanceof RosterMessage.Changes roster) {
      roster.entries().stream()
          .filter(entry -> entry.state() == RosterEntry.State.GONE)
          .forEach(entry -> labels.forget(entry.node()));
      return new RosterMessage.Changes(
          roster.entries().stream().filter(entry -> !entry.leaf()).toList());
    } else if (message instanceof TopologyMessage.Roles all) {
      return new TopologyMessage.Roles(
          all.roles().stream().filter(role -> peers.isOrdinary(role.node())).toList());
    }
    return message instanceof SessionMessage.Forget forget && peers.isOrdinary(forget.target())
        ? message
        : null;
  }

  private @Nullable Relayable downFrom(String origin, Relayable content) {
    if (!peers.isOrdinary(origin)) {
      if (content.right() != null) {
        problems.betweenLeaves(origin, leaf);
      }
      return null;
    } else if (content instanceof TopicSync sync) {
      return labels.toLeaf(origin, sync);
    } else if (content instanceof Dated dated) {
      return downFrom(origin, dated.undated()) == null ? null : dated;
    } else if (content instanceof Topical topical) {
      return publications(
          topical,
          envelope ->
              grants().maySubscribe(envelope.topic()) && maySpeakFor(origin, envelope.speaker()));
    }
    return isDirect(content) || isReceipt(content) ? content : null;
  }

  private boolean maySpeakFor(String origin, @Nullable String speaker) {
    return speaker == null
        || (peers.rights().mayRelay(origin) && peers.rights().allows(speaker, Right.SEND));
  }

  private static boolean isDirect(Relayable content) {
    return content instanceof Ordinary
        || content instanceof Critical
        || content instanceof CriticalProbe
        || content instanceof StoredMessage.Ask
        || content instanceof StoredMessage.Batch;
  }

  private static boolean isReceipt(Relayable content) {
    return content instanceof CriticalAck || content instanceof StoredMessage.Answer;
  }

  /** A forbidden critical body keeps its number, or all later ones would wait for it. */
  private static @Nullable Topical publications(Topical topical, Predicate<Envelope> granted) {
    Relayable content = topical.payload();
    if (content instanceof Ordinary one) {
      return passes(one.body(), granted) ? topical : null;
    } else if (content instanceof Critical all) {
      List<Value> bodies = new ArrayList<>(all.bodies());
      bodies.replaceAll(body -> passes(body, granted) ? body : Value.NULL);
      return new Topical(
          new Critical(
              all.session(), all.receiver(), all.number(), all.floor(), all.again(), bodies));
    }
    return content instanceof CriticalProbe || content instanceof CriticalAck ? topical : null;
  }

  private static boolean passes(Value body, Predicate<Envelope> granted) {
    Envelope envelope = Envelope.of(body);
    return envelope != null && granted.test(envelope);
  }

  private static @Nullable Relayed carrying(Relayed outer, @Nullable Relayable content) {
    return content == null
        ? null
        : new Relayed(
            outer.origin(),
            outer.incarnation(),
            outer.number(),
            outer.target(),
            outer.hops(),
            content,
            outer.lifetimeMillis());
  }
}
