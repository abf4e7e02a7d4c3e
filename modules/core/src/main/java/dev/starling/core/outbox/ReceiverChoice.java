package dev.starling.core.outbox;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.PeerKind;
import dev.starling.core.comms.OutboxChannel;
import dev.starling.core.comms.OutboxChannel.Path;
import dev.starling.core.grant.Glob;
import dev.starling.core.message.NameHash;
import dev.starling.core.monitor.MembershipView;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides which node gets the messages for a pattern. */
final class ReceiverChoice {
  private final String self;
  private final PeerView peers;
  private final MembershipView members;
  private final OutboxChannel channel;
  private final Function<String, @Nullable Path> paths;

  /** Listed once for all patterns that choose in the same input. */
  private final List<String> candidates = new ArrayList<>();

  private @Nullable Now listed;

  ReceiverChoice(
      String self,
      PeerView peers,
      MembershipView members,
      OutboxChannel channel,
      Function<String, @Nullable Path> paths) {
    this.self = self;
    this.peers = peers;
    this.members = members;
    this.channel = channel;
    this.paths = paths;
  }

  /** Returns whether a node whose name matches may become, or remain, the receiver. */
  boolean mayReceive(String pattern, String node) {
    boolean leaf = node.equals(self) ? peers.isLeaf() : peers.isLeaf(node);
    // A name may contain a star itself.
    return node.equals(pattern) || (!leaf && !channel.isBeam(node));
  }

  boolean hasPath(String node) {
    return paths.apply(node) != null;
  }

  /**
   * Returns the best receiver with a path; null if there is none.
   *
   * @param present the one to replace, if any
   * @param stalled those that have stalled, the latest last
   */
  @Nullable String choose(Now now, String pattern, @Nullable String present, List<String> stalled) {
    List<String> matching =
        matching(now, pattern).stream().filter(node -> !node.equals(present)).toList();
    // The hash spreads the senders over equally good receivers.
    Comparator<String> byHash =
        Comparator.comparingLong(node -> NameHash.mix(NameHash.of(node + self)));
    String best =
        matching.stream()
            .filter(this::hasPath)
            .min(
                Comparator.<String>comparingInt(stalled::indexOf)
                    .thenComparingInt(this::cost)
                    .thenComparing(byHash))
            .orElse(null);
    if (best == null) {
      matching.stream()
          .filter(members::isLive)
          .min(byHash)
          .ifPresent(node -> channel.connect(now, node));
    }
    return best;
  }

  /** Returns the members that may receive for a pattern, with or without a path. */
  List<String> matching(Now now, String pattern) {
    Stream<String> all = candidates(now).stream();
    if (peers.isLeaf(pattern) && members.isMember(pattern)) {
      all = Stream.concat(all, Stream.of(pattern));
    }
    return all.filter(node -> mayReceive(pattern, node) && Glob.ofNodes(pattern).matchesNode(node))
        .toList();
  }

  private int cost(String node) {
    Path path = Objects.requireNonNull(paths.apply(node));
    if (path.support() == OutboxChannel.Support.NO) {
      return 3;
    }
    return node.equals(self) ? 0 : path.hop().equals(node) ? 1 : 2;
  }

  private List<String> candidates(Now now) {
    if (!now.equals(listed)) {
      listed = now;
      candidates.clear();
      candidates.add(self);
      for (NodeHealth member : members.withoutLeaves(now)) {
        if (member.kind() == PeerKind.STARLING || Glob.isPattern(member.node())) {
          candidates.add(member.node());
        }
      }
    }
    return candidates;
  }
}
