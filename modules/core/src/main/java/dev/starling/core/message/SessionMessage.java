package dev.starling.core.message;

import dev.starling.core.api.Right;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Messages that start, check and end the session between two nodes. */
public sealed interface SessionMessage extends Message {
  @Override
  default Lane lane() {
    return Lane.SIGNAL;
  }

  /**
   * The first message on every connection, from both sides. Sent again when the sender's
   * incarnation changes.
   *
   * @param protocol the {@link ProtocolNumber} of the sender
   * @param incarnation distinguishes the sender's process from earlier ones with the same node
   *     name, microseconds
   * @param seen the highest incarnation of the receiver's node name that the sender knows
   * @param release the sender's version of Starling, followed by + and its commit if known
   * @param features the names of its {@linkplain Feature features}
   * @param swarm the name of the sender's swarm; empty if it has none
   * @param labels those of the sender; null if it has none, or sends them later
   * @param leaf null unless the sender is a leaf
   */
  record Hello(
      int protocol,
      long incarnation,
      OptionalLong seen,
      String release,
      List<String> features,
      String swarm,
      @Nullable LabelRecord labels,
      @Nullable LeafPace leaf)
      implements SessionMessage {
    public Hello {
      features = List.copyOf(features);
    }

    /** Creates a hello of the current protocol. */
    public Hello(
        long incarnation,
        OptionalLong seen,
        String release,
        List<String> features,
        String swarm,
        @Nullable LabelRecord labels,
        @Nullable LeafPace leaf) {
      this(ProtocolNumber.CURRENT, incarnation, seen, release, features, swarm, labels, leaf);
    }

    @Override
    public void check(MessageCheck check) {
      check.range("protocol", protocol, ProtocolNumber.UNNUMBERED, Integer.MAX_VALUE);
      check.incarnation("incarnation", incarnation);
      seen.ifPresent(known -> check.incarnation("seen", known));
      if (labels != null) {
        labels.check(check);
      }
      if (leaf != null) {
        leaf.check(check);
      }
    }

    @Override
    public @Nullable Right right() {
      return null;
    }
  }

  /**
   * Asks for an immediate {@link Pong}.
   *
   * @param rttMicros the round trip of the last ping, which saves the receiver its own; 0 if not
   *     told
   */
  record Ping(long sequence, long rttMicros) implements SessionMessage {
    @Override
    public void check(MessageCheck check) {
      check.count("seq", sequence);
      check.count("rtt", rttMicros);
    }

    @Override
    public @Nullable Right right() {
      return null;
    }
  }

  /** Answers the {@link Ping} with that sequence number. */
  record Pong(long sequence) implements SessionMessage {
    @Override
    public void check(MessageCheck check) {
      check.count("seq", sequence);
    }

    @Override
    public @Nullable Right right() {
      return null;
    }
  }

  /**
   * Offers to stretch the pings on this link, because it seems to share a crowded channel.
   *
   * @param links how many links the sender has there; 0 withdraws the offer
   * @param share the millionths of the channel that the unstretched pings of one link take
   */
  record Crowd(long links, long share) implements SessionMessage {
    public static final Crowd NONE = new Crowd(0, 0);
    public static final int WHOLE = 1_000_000;
    public static final int MAX_SHARE = 100 * WHOLE;
    public static final int MAX_LINKS = 4_096;

    @Override
    public void check(MessageCheck check) {
      check.range("links", links, 0, MAX_LINKS);
      check.range("share", share, 0, MAX_SHARE);
    }

    @Override
    public @Nullable Right right() {
      return null;
    }
  }

  /** Asks the receiver to ping {@code target}, and to send {@link Probed} if it answers. */
  record Probe(String target) implements SessionMessage {
    @Override
    public void check(MessageCheck check) {}

    @Override
    public @Nullable Right right() {
      return null;
    }
  }

  /** Reports that {@code target} has just answered the sender. */
  record Probed(String target) implements SessionMessage {
    @Override
    public void check(MessageCheck check) {}

    @Override
    public @Nullable Right right() {
      return null;
    }
  }

  /** An operator has given up {@code target}. */
  record Forget(String target) implements SessionMessage {
    @Override
    public void check(MessageCheck check) {}

    @Override
    public Right right() {
      return Right.LEAD;
    }
  }

  /** The sender leaves the swarm. */
  record Leave() implements SessionMessage {
    @Override
    public void check(MessageCheck check) {}

    /** Follows the last changes of shared data. */
    @Override
    public Lane lane() {
      return Lane.STATE;
    }

    @Override
    public @Nullable Right right() {
      return null;
    }
  }

  /**
   * Answers a {@link Hello} with the first incarnation of the sender, which may have risen since.
   */
  record Started(long incarnation) implements SessionMessage {
    @Override
    public void check(MessageCheck check) {
      check.incarnation("incarnation", incarnation);
    }

    @Override
    public @Nullable Right right() {
      return null;
    }
  }

  /** The sender refuses the receiver, because an older process runs under the same name. */
  record Twin() implements SessionMessage {
    @Override
    public void check(MessageCheck check) {}

    @Override
    public @Nullable Right right() {
      return null;
    }
  }

  /** The sender refuses the receiver because of their rights, and closes the connection soon. */
  record Refused(String reason) implements SessionMessage {
    @Override
    public void check(MessageCheck check) {}

    @Override
    public @Nullable Right right() {
      return null;
    }
  }
}
