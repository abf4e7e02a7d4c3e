package dev.starling.core.message;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Right;
import dev.starling.core.api.Value;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Messages of users, and information about links. */
public sealed interface CommsMessage extends Message {
  @Override
  default Lane lane() {
    return Lane.MEMBERS;
  }

  /** Messages that can be relayed. */
  sealed interface Relayable extends CommsMessage {}

  /** Lets the messages of the outbox be relayed, which have a file of their own. */
  sealed interface Stored extends Relayable permits StoredMessage {}

  /** A message of a user that is not critical. */
  record Ordinary(Priority priority, Value body) implements Relayable {
    @Override
    public void check(MessageCheck check) {
      check.body(body);
    }

    @Override
    public Lane lane() {
      return Lane.of(priority);
    }

    @Override
    public Right right() {
      return Right.SEND;
    }
  }

  /**
   * The form in which an {@link Ordinary} message with a lifetime crosses one link.
   *
   * @param topical whether it is the payload of a {@link Topical}
   * @param atMillis when it began to leave, on the clock of the {@linkplain LinkMessage.Mark marks}
   * @param lifetimeMillis for how long an outage may hold it up
   */
  record Dated(Priority priority, boolean topical, long atMillis, long lifetimeMillis, Value body)
      implements Relayable {
    /** Returns the message that this one stands for. */
    public Relayable undated() {
      Ordinary content = new Ordinary(priority, body);
      return topical ? new Topical(content) : content;
    }

    @Override
    public void check(MessageCheck check) {
      check.count("at", atMillis);
      check.count("lifetime", lifetimeMillis);
      check.body(body);
    }

    @Override
    public Lane lane() {
      return Lane.of(priority);
    }

    @Override
    public Right right() {
      return Right.SEND;
    }
  }

  /**
   * Critical messages of a user.
   *
   * @param session incarnation of the sender
   * @param receiver incarnation of the receiver
   * @param number number of the first message in the session, from 1
   * @param floor the lowest number that the sender has not given up
   * @param again whether the messages may have arrived in an earlier session
   * @param bodies one for each message
   */
  record Critical(
      long session, long receiver, long number, long floor, boolean again, List<Value> bodies)
      implements Relayable {
    public static final int MAX_BODIES = 64;

    public Critical {
      bodies = List.copyOf(bodies);
    }

    /** Creates a single message. */
    public Critical(
        long session, long receiver, long number, long floor, boolean again, Value body) {
      this(session, receiver, number, floor, again, List.of(body));
    }

    @Override
    public void check(MessageCheck check) {
      check.incarnation("session", session);
      check.incarnation("receiver", receiver);
      check.count("seq", number);
      check.count("floor", floor);
      bodies.forEach(check::body);
    }

    @Override
    public Lane lane() {
      return Lane.CRITICAL;
    }

    @Override
    public Right right() {
      return Right.SEND;
    }
  }

  /**
   * Asks for a {@link CriticalAck} with the state of the session.
   *
   * @param number repeated in the answer
   */
  record CriticalProbe(long session, long receiver, long floor, long number) implements Relayable {

    @Override
    public void check(MessageCheck check) {
      check.count("probe", number);
      check.incarnation("session", session);
      check.incarnation("receiver", receiver);
      check.count("floor", floor);
    }

    /** Follows the messages that it asks about. */
    @Override
    public Lane lane() {
      return Lane.CRITICAL;
    }

    @Override
    public Right right() {
      return Right.SEND;
    }
  }

  /**
   * The state of a session at the receiver.
   *
   * @param accepted the highest number that was accepted
   * @param handled number up to which all messages were handled
   * @param refused those of them, from the sender's floor on, that the subscribers of a topic did
   *     not take, or on which a handler has failed. Numbers above {@code handled} have found no
   *     handler within the receiver's deadline
   * @param probe the number of the probe that this answers; 0 if it answers none
   * @param window for how many unhandled messages the receiver has room; 0 if it does not say
   */
  record CriticalAck(
      long session,
      long receiver,
      long accepted,
      long handled,
      Set<Long> refused,
      long probe,
      long window)
      implements Relayable {

    public CriticalAck {
      refused = refused.isEmpty() ? Set.of() : Set.copyOf(refused);
    }

    /** Creates an acknowledgement that offers no window. */
    public CriticalAck(
        long session, long receiver, long accepted, long handled, Set<Long> refused, long probe) {
      this(session, receiver, accepted, handled, refused, probe, 0);
    }

    /** Creates an acknowledgement that refuses nothing, and answers no probe. */
    public CriticalAck(long session, long receiver, long accepted, long handled) {
      this(session, receiver, accepted, handled, Set.of(), 0);
    }

    @Override
    public void check(MessageCheck check) {
      check.incarnation("session", session);
      check.incarnation("receiver", receiver);
      check.count("accepted", accepted);
      check.count("handled", handled);
      check.count("window", window);
      check.count("probe", probe);
      refused.forEach(number -> check.count("refused", number));
    }

    @Override
    public Lane lane() {
      return Lane.SIGNAL;
    }

    @Override
    public @Nullable Right right() {
      return null;
    }
  }

  /**
   * A message, probe or acknowledgement for topics. Their critical messages have a session of their
   * own, so they neither wait for the handlers of other messages nor delay them.
   */
  record Topical(Relayable payload) implements Relayable {
    @Override
    public void check(MessageCheck check) {
      payload.check(check);
    }

    @Override
    public Lane lane() {
      return payload.lane();
    }

    @Override
    public @Nullable Right right() {
      return payload.right();
    }
  }

  /**
   * Tells how far two nodes know each other's labels, and so their subscriptions.
   *
   * @param version that of the sender's own labels
   * @param knownCreation the process of the receiver whose labels the sender has; 0 if it has none
   * @param knownVersion the version of those labels
   * @param asks whether the sender wants the same in return
   */
  record TopicSync(long version, long knownCreation, long knownVersion, boolean asks)
      implements Relayable {
    @Override
    public void check(MessageCheck check) {
      check.count("version", version);
      check.range("known_creation", knownCreation, 0, MessageCheck.MAX_CREATION);
      check.count("known_version", knownVersion);
    }

    @Override
    public Lane lane() {
      return Lane.SIGNAL;
    }

    @Override
    public @Nullable Right right() {
      return null;
    }
  }

  /**
   * Announces the version of the sender's list of links.
   *
   * @param digest hash of the names of the sender and of the nodes that it has links to
   */
  record LinksDigest(long version, long digest) implements CommsMessage {
    @Override
    public void check(MessageCheck check) {
      check.count("version", version);
    }

    @Override
    public Right right() {
      return Right.SEND;
    }
  }

  /**
   * Asks for {@link Links}.
   *
   * @param known hashes of the names that the sender has links to, by group. The receiver leaves
   *     out its own links in groups with the same hash. Empty if the sender asks for all links.
   *     Releases that do not know this field always send all links
   */
  record LinksPull(List<Integer> known) implements CommsMessage {
    /** Number of groups. */
    public static final int GROUPS = 64;

    public LinksPull {
      known = List.copyOf(known);
    }

    /** Asks for all links. */
    public LinksPull() {
      this(List.of());
    }

    @Override
    public void check(MessageCheck check) {}

    @Override
    public @Nullable Right right() {
      return null;
    }
  }

  /**
   * A part of the sender's list of links.
   *
   * @param from index of the first link in the whole list
   * @param total length of the whole list
   */
  record Links(long version, int from, int total, List<Neighbor> links) implements CommsMessage {
    public Links {
      links = List.copyOf(links);
    }

    @Override
    public void check(MessageCheck check) {
      check.count("version", version);
      for (Neighbor link : links) {
        check.incarnation("incarnation", link.incarnation());
        check.range("creation", link.creation(), 0, MessageCheck.MAX_CREATION);
        check.range("rtt", link.rttMicros(), 0, Integer.MAX_VALUE);
      }
    }

    @Override
    public Right right() {
      return Right.SEND;
    }
  }

  /**
   * A node that the sender has a link to.
   *
   * @param via the node that has the link; null if it is the sender
   */
  record Neighbor(
      String node, long incarnation, long creation, long rttMicros, @Nullable String via) {}

  /**
   * A message that is relayed from {@code origin} to {@code target}.
   *
   * @param incarnation incarnation of the origin
   * @param number identifies the message among those of the same origin and incarnation
   * @param hops number of links that the message has crossed when it arrives
   * @param lifetimeMillis how long the next relay may keep it waiting
   */
  record Relayed(
      String origin,
      long incarnation,
      long number,
      String target,
      int hops,
      Relayable payload,
      long lifetimeMillis)
      implements CommsMessage {
    /** The lifetime of a message that has none. */
    public static final long FOREVER = 0;

    /** Creates a message without a lifetime. */
    public Relayed(
        String origin, long incarnation, long number, String target, int hops, Relayable payload) {
      this(origin, incarnation, number, target, hops, payload, FOREVER);
    }

    /** Returns this message with another form of its payload. */
    public Relayed with(Relayable form, long leftMillis) {
      return new Relayed(origin, incarnation, number, target, hops, form, leftMillis);
    }

    /** Returns this message as it crosses the next link. */
    public Relayed forwarded(long leftMillis) {
      return new Relayed(origin, incarnation, number, target, hops + 1, payload, leftMillis);
    }

    @Override
    public void check(MessageCheck check) {
      check.incarnation("incarnation", incarnation);
      check.count("seq", number);
      check.count("lifetime", lifetimeMillis);
      payload.check(check);
    }

    @Override
    public Lane lane() {
      return payload.lane();
    }

    @Override
    public @Nullable Right right() {
      return payload.right();
    }
  }
}
