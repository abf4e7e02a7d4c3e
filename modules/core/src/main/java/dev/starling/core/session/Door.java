package dev.starling.core.session;

import dev.starling.core.api.Right;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.core.grant.Grants;
import dev.starling.core.label.LabelSnapshot;
import dev.starling.core.message.AtomicMessage;
import dev.starling.core.message.CommsMessage;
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
import dev.starling.core.message.JoinMessage;
import dev.starling.core.message.LabelMessage;
import dev.starling.core.message.LinkMessage;
import dev.starling.core.message.LockMessage;
import dev.starling.core.message.LongList;
import dev.starling.core.message.Message;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.ProblemMessage;
import dev.starling.core.message.RosterEntry;
import dev.starling.core.message.RosterMessage;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.message.StoredMessage;
import dev.starling.core.message.TopologyMessage;
import dev.starling.core.message.ViewMessage;
import dev.starling.core.message.VoteMessage;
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

  private @Nullable Message up(Message message) {
    return switch (message) {
      case LinkMessage.Mark _, LinkMessage.Receipt _, FeedMessage.Up _, ProblemMessage _ -> message;
      case SessionMessage.Hello _,
          SessionMessage.Ping _,
          SessionMessage.Pong _,
          SessionMessage.Crowd _,
          SessionMessage.Started _,
          SessionMessage.Leave _,
          SessionMessage.Refused _ ->
          message;
      case Relayable content -> upTo(base, content);
      case Relayed relayed ->
          relayed.origin().equals(leaf) && peers.isOrdinary(relayed.target())
              ? carrying(relayed, upTo(relayed.target(), relayed.payload()))
              : refuseType(message);
      case LabelMessage label -> labelsUp(label);
      case SessionMessage.Probe _,
          SessionMessage.Probed _,
          SessionMessage.Twin _,
          SessionMessage.Forget _,
          CommsMessage.LinksDigest _,
          CommsMessage.LinksPull _,
          CommsMessage.Links _,
          FeedMessage.Down _,
          RosterMessage _,
          TopologyMessage _,
          OverlayMessage _,
          JoinMessage _,
          ViewMessage _,
          LockMessage _,
          AtomicMessage _ ->
          refuseType(message);
    };
  }

  private @Nullable Message labelsUp(LabelMessage message) {
    return switch (message) {
      case LabelMessage.Records all ->
          all.records().stream().allMatch(record -> record.node().equals(leaf))
              ? message
              : refuseType(message);
      case LabelMessage.Change change ->
          change.changed().node().equals(leaf) ? message : refuseType(message);
      case LabelMessage.Follow _ -> {
        labels.repeatAll();
        // Equal hashes would not show under which grants the leaf got its copies.
        yield new LabelMessage.Follow(LongList.wrap(new long[0]));
      }
      case LabelMessage.Missing _ -> {
        labels.repeatAll();
        yield message;
      }
      case LabelMessage.Unfollow _ -> message;
    };
  }

  private @Nullable Relayable upTo(String target, Relayable content) {
    return switch (content) {
      case CriticalAck _, StoredMessage.Answer _ -> content;
      case TopicSync sync -> labels.fromLeaf(target, sync);
      case Topical topical -> publications(topical, this::mayPublish);
      case Dated dated -> upTo(target, dated.undated()) == null ? null : dated;
      case Ordinary _, Critical _, CriticalProbe _, StoredMessage.Ask _, StoredMessage.Batch _ -> {
        if (grants().maySendTo(target)) {
          yield content;
        }
        problems.lacks(leaf, "to:" + target);
        yield null;
      }
    };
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
    return switch (message) {
      case LinkMessage.Mark _, LinkMessage.Receipt _, FeedMessage.Down _, TopologyMessage.State _ ->
          message;
      case SessionMessage.Ping _,
          SessionMessage.Pong _,
          SessionMessage.Crowd _,
          SessionMessage.Started _,
          SessionMessage.Leave _,
          SessionMessage.Refused _,
          SessionMessage.Twin _ ->
          message;
      case Relayable content -> downFrom(base, content);
      case Relayed relayed ->
          relayed.target().equals(leaf)
              ? carrying(relayed, downFrom(relayed.origin(), relayed.payload()))
              : null;
      case SessionMessage.Hello hello -> labels.toLeaf(hello);
      case SessionMessage.Forget forget -> peers.isOrdinary(forget.target()) ? message : null;
      case LabelMessage.Records records -> labels.toLeaf(records);
      case LabelMessage.Change change -> labels.toLeaf(change);
      case LabelMessage.Missing missing -> missing.node().equals(leaf) ? message : null;
      case RosterMessage.Changes roster -> {
        roster.entries().stream()
            .filter(entry -> entry.state() == RosterEntry.State.GONE)
            .forEach(entry -> labels.forget(entry.node()));
        yield new RosterMessage.Changes(
            roster.entries().stream().filter(entry -> !entry.leaf()).toList());
      }
      case TopologyMessage.Roles all ->
          new TopologyMessage.Roles(
              all.roles().stream().filter(role -> peers.isOrdinary(role.node())).toList());
      case SessionMessage.Probe _,
          SessionMessage.Probed _,
          CommsMessage.LinksDigest _,
          CommsMessage.LinksPull _,
          CommsMessage.Links _,
          LabelMessage.Follow _,
          LabelMessage.Unfollow _,
          RosterMessage.Follow _,
          FeedMessage.Up _,
          ProblemMessage _,
          VoteMessage _,
          OverlayMessage _,
          JoinMessage _,
          ViewMessage _,
          LockMessage _,
          AtomicMessage _ ->
          null;
    };
  }

  private @Nullable Relayable downFrom(String origin, Relayable content) {
    if (!peers.isOrdinary(origin)) {
      if (content.right() != null) {
        problems.betweenLeaves(origin, leaf);
      }
      return null;
    }
    return switch (content) {
      case TopicSync sync -> labels.toLeaf(origin, sync);
      case Dated dated -> downFrom(origin, dated.undated()) == null ? null : dated;
      case Topical topical ->
          publications(
              topical,
              envelope ->
                  grants().maySubscribe(envelope.topic())
                      && maySpeakFor(origin, envelope.speaker()));
      case Ordinary _,
          Critical _,
          CriticalProbe _,
          CriticalAck _,
          StoredMessage.Ask _,
          StoredMessage.Batch _,
          StoredMessage.Answer _ ->
          content;
    };
  }

  private boolean maySpeakFor(String origin, @Nullable String speaker) {
    return speaker == null
        || (peers.rights().mayRelay(origin) && peers.rights().allows(speaker, Right.SEND));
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
