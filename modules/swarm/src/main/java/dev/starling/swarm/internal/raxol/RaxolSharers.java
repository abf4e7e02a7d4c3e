package dev.starling.swarm.internal.raxol;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Right;
import dev.starling.core.monitor.Membership;
import dev.starling.core.port.Now;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.beam.LocalSwarm;
import dev.starling.swarm.internal.beam.Requests;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether another node goes before this one in sharing a Raxol overlay.
 *
 * <p>Each node that shares an overlay monitors its process. So the BEAM node lists all that may
 * share, and this node asks them whether they do. It yields only to one that does. A rule by names
 * alone would yield to a node that never meets the BEAM node, and then nobody would share.
 */
final class RaxolSharers {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int TIMEOUT_MILLIS = 5_000;

  /** The most nodes that are asked about one overlay. */
  private static final int MAX_WATCHERS = 32;

  /** The most neighbors that are asked whether they take the writes of this node. */
  private static final int MAX_NEIGHBORS = 8;

  private static final String STARLING = "starling";
  private static final Atom SHARES = Atom.of("starling_shares");
  private static final Atom TAKES_WRITES = Atom.of("starling_takes_writes");
  private static final Atom BOTH_WAYS = Atom.of("both_ways");
  private static final Atom ONE_WAY = Atom.of("one_way");

  /** The place of this node. Of the results for several other nodes, the last in order counts. */
  enum Turn {
    /** No node that goes before this one shares the overlay. */
    MINE,
    /** A healthy node that may share has not answered, so nothing changes. */
    UNKNOWN,
    /** A node that goes before this one shares it. */
    OTHER
  }

  /** A node that monitors an overlay, and what this node knows of it. */
  private record Watcher(String name, @Nullable NodeHealth member) {
    NodeStatus status() {
      return member == null ? NodeStatus.DOWN : member.status();
    }

    boolean mayBeStarling() {
      return member == null || member.kind() == PeerKind.STARLING;
    }
  }

  private final ErlNode node;
  private final LocalSwarm swarm;
  private final Predicate<String> shares;

  /** Whether a neighbor has other rights than this node, and so refuses its writes. */
  private volatile boolean isRefused;

  /**
   * @param shares tells whether this node shares the overlay of a BEAM node
   */
  RaxolSharers(ErlNode node, LocalSwarm swarm, Predicate<String> shares) {
    this.node = node;
    this.swarm = swarm;
    this.shares = shares;
  }

  /** Adds the questions of other Starling nodes. */
  Requests addTo(Requests requests) {
    return requests
        .query(SHARES.name(), 1, args -> answer(args.name(0)))
        .query(TAKES_WRITES.name(), 0, args -> Atom.of(mayWrite(args.node())));
  }

  private Term answer(String beam) {
    return !shares.test(beam) ? Atom.FALSE : isBothWays(beam) ? BOTH_WAYS : ONE_WAY;
  }

  /** Returns whether the changes of an overlay would reach the swarm through this node. */
  private boolean isBothWays(String beam) {
    return mayWrite(beam) && mayWrite(swarm.self()) && !isRefused;
  }

  private boolean mayWrite(String name) {
    return swarm.permissions().allow(name, Right.WRITE);
  }

  /**
   * Asks neighbors whether they take the writes of this node, which cannot notice a refusal in
   * another way. The result is false if that has changed, which outdates each {@link #turn}.
   */
  CompletableFuture<Boolean> confirmRights() {
    return withMembers(this::neighbors)
        .thenCompose(neighbors -> all(neighbors.stream().map(this::refuses).toList()))
        .thenApply(answers -> {
          boolean wasRefused = isRefused;
          isRefused = answers.contains(true);
          return isRefused == wasRefused;
        });
  }

  private List<NodeHealth> neighbors(Membership members, Now now) {
    return members.withoutLeaves(now).stream()
        .filter(it -> it.kind() == PeerKind.STARLING && !swarm.permissions().screens(it.node()))
        .filter(it -> it.connected() && it.status() == NodeStatus.HEALTHY)
        .limit(mayWrite(swarm.self()) ? MAX_NEIGHBORS : 0)
        .toList();
  }

  private CompletableFuture<Boolean> refuses(NodeHealth neighbor) {
    return node.call(RaxolOverlays.MODULE, neighbor.node(), TAKES_WRITES, TIMEOUT)
        .handle((answer, none) -> Atom.FALSE.equals(answer))
        .toCompletableFuture();
  }

  /** Fails if the node has no overlay, or does not answer. */
  CompletableFuture<Turn> turn(String beam) {
    // A node that has yielded for lack of rights must notice when it gets them.
    return (isRefused ? confirmRights() : CompletableFuture.completedFuture(true))
        .thenCompose(asked -> rpc(beam, "erlang", "whereis", Atom.of(RaxolOverlays.MODULE)))
        .thenCompose(pid -> rpc(beam, "erlang", "process_info", (Pid) pid, Atom.of("monitored_by")))
        .thenCompose(info -> withMembers((members, now) -> watchers(beam, info, members, now)))
        .thenCompose(others -> all(others.stream().map(it -> ask(beam, it)).toList()))
        .thenApply(turns -> turns.stream().max(Comparator.naturalOrder()).orElse(Turn.MINE));
  }

  private List<Watcher> watchers(String beam, Term monitoredBy, Membership members, Now now) {
    return ((ListTerm) ((TupleTerm) monitoredBy).get(1))
        .elements().stream()
            .filter(Pid.class::isInstance)
            .map(pid -> ((Pid) pid).node().name())
            .filter(name -> !name.equals(beam) && !name.equals(swarm.self()))
            .filter(name -> !swarm.permissions().screens(name))
            .distinct()
            .sorted()
            .map(name -> new Watcher(name, members.health(now, name)))
            .filter(Watcher::mayBeStarling)
            .limit(MAX_WATCHERS)
            .toList();
  }

  private CompletableFuture<Turn> ask(String beam, Watcher other) {
    return isConnected(beam, other)
        .thenCompose(is -> is ? goesFirst(beam, other) : CompletableFuture.completedFuture(false))
        .thenApply(goesFirst -> goesFirst ? Turn.OTHER : Turn.MINE)
        .exceptionally(none -> other.status() == NodeStatus.HEALTHY ? Turn.UNKNOWN : Turn.MINE);
  }

  /**
   * Another swarm, or the other side of a partition, needs a sharer of its own. In a partial mesh,
   * nodes that exchange data need not list each other, but they follow the same commander.
   *
   * <p>Fails for a BEAM node, which has no process {@code starling}. So its own overlay gets no
   * request that it does not know, on which it would crash.
   */
  private CompletableFuture<Boolean> isConnected(String beam, Watcher other) {
    if (other.member != null) {
      // Asking a member that is down would delay the takeover from one that is frozen.
      return CompletableFuture.completedFuture(other.status() != NodeStatus.DOWN);
    }
    return call(beam, other.name, STARLING, Atom.of("commander"))
        .thenApply(answer ->
            answer instanceof MapTerm theirs
                && theirs.get("node") instanceof Atom name
                && swarm.topology().commander().stream()
                    .anyMatch(ours -> ours.node().equals(name.name())));
  }

  private CompletableFuture<Boolean> goesFirst(String beam, Watcher other) {
    return call(beam, other.name, RaxolOverlays.MODULE, TupleTerm.of(SHARES, Atom.of(beam)))
        .thenApply(answer -> answer instanceof Atom way && outranks(beam, other.name, way));
  }

  private boolean outranks(String beam, String other, Atom way) {
    if (way.equals(Atom.FALSE)) {
      return false;
    }
    boolean isBothWays = way.equals(BOTH_WAYS);
    return isBothWays == isBothWays(beam) ? other.compareTo(swarm.self()) < 0 : isBothWays;
  }

  /** Two leaves, or nodes of a partial mesh, have no connection. But both have one to the BEAM. */
  private CompletableFuture<Term> call(String beam, String other, String server, Term request) {
    if (node.connection(other) != null) {
      return node.call(server, other, request, TIMEOUT).toCompletableFuture();
    }
    Term target = TupleTerm.of(Atom.of(server), Atom.of(other));
    return rpc(beam, "gen_server", "call", target, request, IntegerTerm.of(TIMEOUT_MILLIS));
  }

  private CompletableFuture<Term> rpc(String beam, String module, String function, Term... terms) {
    return node.rpc(beam, module, function, List.of(terms), TIMEOUT).toCompletableFuture();
  }

  private <T> CompletableFuture<T> withMembers(BiFunction<Membership, Now, T> query) {
    CompletableFuture<T> result = new CompletableFuture<>();
    swarm
        .loop()
        .input((core, now) -> {
          var unused =
              result.completeAsync(() -> query.apply(core.monitor().members(), now), Runnable::run);
        });
    return result;
  }

  /** Completes with all results, in their order. */
  static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
    return CompletableFuture.allOf(futures.toArray(new CompletableFuture<?>[0]))
        .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
  }
}
