package dev.starling.swarm.internal.raxol;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.NodeStatus;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Right;
import dev.starling.core.monitor.Membership;
import dev.starling.core.port.Now;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.Term;
import dev.starling.swarm.internal.beam.LocalSwarm;
import dev.starling.swarm.internal.beam.Requests;
import dev.starling.swarm.internal.raxol.RaxolSharers.Turn;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds the connected BEAM nodes with a Raxol overlay, also after a restart of the overlay.
 * Attaches those that {@link RaxolSharers} gives to this node. Used on the event loop.
 */
final class RaxolFinder {
  private static final Logger LOG = BackgroundLogger.of("dev.starling.raxol");

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int TIMEOUT_MILLIS = 5_000;
  private static final long CHECK_SECONDS = 5;

  /** A node without an overlay is asked again after more and more checks, up to one minute. */
  private static final int MAX_PAUSE = 12;

  /**
   * The checks for which a node leaves an overlay to neighbors with smaller names. Otherwise all
   * nodes of a mesh would attach it, only to yield to the smallest one.
   */
  private static final int PATIENCE = 3;

  /** The most nodes for which a warning is remembered. */
  private static final int MAX_WARNED = 1_024;

  private final ErlNode node;
  private final LocalSwarm swarm;
  private final RaxolSync sync;
  private final RaxolSharers sharers;
  private final Map<String, Pause> pauses = new HashMap<>();

  /** For each overlay, the checks in a row at which it was the turn of this node. */
  private final Map<String, Integer> waits = new HashMap<>();

  /** The BEAM nodes whose answer is awaited. */
  private final Set<String> asked = new HashSet<>();

  /** The BEAM nodes that do not answer this node. Another one may still reach them. */
  private final Set<String> silent = new HashSet<>();

  private final Set<String> warned = ConcurrentHashMap.newKeySet();

  /** Whether this node had a BEAM node, and no neighbor with a smaller name, at the last check. */
  private boolean wasFirst;

  /** Number of checks until a node is asked again, and the length of that pause. */
  private record Pause(int left, int length) {}

  /** The overlay of a node, when it was found. */
  record Found(String beam, RaxolState state, RaxolClock clock) {}

  RaxolFinder(ErlNode node, LocalSwarm swarm, RaxolSync sync) {
    this.node = node;
    this.swarm = swarm;
    this.sync = sync;
    this.sharers =
        new RaxolSharers(node, swarm, beam -> sync.isAttached(beam) && !silent.contains(beam));
  }

  void start() {
    var unused =
        node.eventLoop()
            .scheduleWithFixedDelay(this::check, CHECK_SECONDS, CHECK_SECONDS, TimeUnit.SECONDS);
  }

  private void check() {
    swarm.loop().input((core, now) -> check(core.monitor().members(), now));
  }

  private void check(Membership members, Now now) {
    List<String> beams = new ArrayList<>();
    boolean isFirst = true;
    boolean isComplete = true;
    silent.clear();
    for (NodeHealth other :
        members.hasManyLeaves() ? members.withoutLeaves(now) : members.snapshot(now)) {
      if (swarm.permissions().screens(other.node())) {
        continue;
      }
      if (other.kind() == PeerKind.BEAM) {
        if (other.connected()) {
          beams.add(other.node());
        }
        if (other.status() != NodeStatus.HEALTHY) {
          silent.add(other.node());
        }
        continue;
      }
      sync.handleOtherNode();
      if (!other.connected()) {
        isComplete = false;
      } else if (other.node().compareTo(swarm.self()) < 0) {
        isFirst = false;
      }
    }
    // After a partition, this node may meet a Raxol node before it has the newest shared state. It
    // would take older values of that node for new ones.
    boolean isReady = isComplete || wasFirst || !isFirst;
    wasFirst = isFirst && !beams.isEmpty();
    pauses.keySet().retainAll(beams);
    waits.keySet().retainAll(beams);
    if (isReady) {
      find(due(beams), isFirst);
    }
  }

  private List<String> due(List<String> beams) {
    List<String> due = new ArrayList<>();
    for (String beam : beams) {
      Pause pause = pauses.getOrDefault(beam, new Pause(0, 0));
      if (pause.left > 0 && !sync.isAttached(beam)) {
        pauses.put(beam, new Pause(pause.left - 1, pause.length));
      } else if (asked.add(beam)) {
        due.add(beam);
        int next = Math.min(2 * pause.length + 1, MAX_PAUSE);
        pauses.put(beam, new Pause(next, next));
      }
    }
    return due;
  }

  private void find(List<String> beams, boolean isFirst) {
    List<CompletableFuture<Optional<String>>> turns = new ArrayList<>();
    for (String beam : beams) {
      turns.add(
          sharers
              .turn(beam)
              .handleAsync(
                  (turn, none) -> Optional.of(beam).filter(same -> takes(beam, turn, isFirst)),
                  node.eventLoop()));
    }
    var unused =
        RaxolSharers.all(turns)
            .thenAccept(taken -> share(taken.stream().flatMap(Optional::stream).toList()));
  }

  /**
   * Returns whether this node is to share an overlay, or to go on with that.
   *
   * @param turn null if the node has no overlay, or does not answer
   */
  private boolean takes(String beam, @Nullable Turn turn, boolean isFirst) {
    asked.remove(beam);
    if (turn == Turn.MINE) {
      int waited = waits.merge(beam, 1, (count, one) -> Math.min(count, PATIENCE) + one);
      if (isFirst || sync.hasOverlays() || waited > PATIENCE) {
        return true;
      }
    } else {
      waits.remove(beam);
    }
    if (turn == Turn.OTHER) {
      sync.later(() -> sync.leave(beam));
    }
    if (turn != null) {
      pauses.remove(beam);
    } else if (isFirst) {
      // A node may give its state although it does not tell who monitors it. Then names decide.
      sync.later(() -> attach(List.of(beam)));
    }
    return false;
  }

  private void share(List<String> beams) {
    if (beams.isEmpty()) {
      return;
    }
    var unused =
        sharers
            .confirmRights()
            .thenAcceptAsync(
                areUnchanged -> {
                  if (areUnchanged) {
                    sync.later(() -> attach(beams));
                  } else {
                    beams.forEach(pauses::remove);
                  }
                },
                node.eventLoop());
  }

  /** Adds the questions that other Starling nodes ask to find out who shares. */
  Requests addTo(Requests requests) {
    return sharers.addTo(requests);
  }

  /** An overlay has ended. It is looked for again at the next check. */
  void lost(String beam) {
    pauses.remove(beam);
  }

  /**
   * Attaches the overlays of nodes together, since each may have the latest change of an entry. An
   * overlay sends its changes to this node only after that. A second read of its state fetches the
   * writes that it made since the first read.
   */
  private void attach(List<String> beams) {
    if (beams.stream().allMatch(sync::isAttached)) {
      return;
    }
    OverlaySnapshot before = new OverlaySnapshot(swarm.overlay().snapshot().store());
    List<CompletableFuture<Optional<Found>>> reads =
        beams.stream().filter(beam -> !sync.isAttached(beam)).map(this::read).toList();
    Runnable attach =
        () -> {
          List<Found> found = reads.stream().flatMap(read -> read.join().stream()).toList();
          sync.attach(found, before).forEach(this::readAgain);
        };
    var unused =
        CompletableFuture.allOf(reads.toArray(new CompletableFuture<?>[0]))
            .thenRun(() -> sync.later(attach));
  }

  private CompletableFuture<Optional<Found>> read(String beam) {
    return readState(beam)
        .thenCompose(
            state -> readClock(beam).thenApply(clock -> Optional.of(new Found(beam, state, clock))))
        .exceptionally(none -> Optional.empty());
  }

  private void readAgain(Found first) {
    var unused =
        readState(first.beam)
            .whenComplete((second, failure) ->
                sync.later(() -> sync.handleSecondRead(first.beam, first.state, second)));
    if (!first.state.peers().contains(Atom.of(swarm.self()))) {
      var unusedTimer =
          node.eventLoop().schedule(() -> confirmPeer(first.beam), CHECK_SECONDS, TimeUnit.SECONDS);
    }
  }

  /**
   * Raxol can only replace the whole list of peers. If the sharers of two swarms add themselves at
   * the same moment, one is dropped, and would never get a change. It then attaches again.
   */
  private void confirmPeer(String beam) {
    if (!sync.isAttached(beam)) {
      return;
    }
    var unused =
        readState(beam)
            .thenAcceptAsync(
                state -> {
                  if (!state.peers().contains(Atom.of(swarm.self()))) {
                    sync.handleLost(beam);
                  }
                },
                node.eventLoop());
  }

  /**
   * Reads the whole state of an overlay. Only OTP's module {@code sys} returns it with stamps.
   * Fails if the node has no overlay, or does not answer.
   */
  private CompletableFuture<RaxolState> readState(String beam) {
    List<Term> arguments = List.of(Atom.of(RaxolOverlays.MODULE), IntegerTerm.of(TIMEOUT_MILLIS));
    return node.rpc(beam, "sys", "get_state", arguments, TIMEOUT)
        .thenApply(term -> Objects.requireNonNull(parse(beam, term), "not an overlay"))
        .thenApply(
            state -> swarm.permissions().allow(beam, Right.WRITE) ? state : state.onlyPeers())
        .toCompletableFuture();
  }

  private @Nullable RaxolState parse(String beam, Term term) {
    RaxolState state = RaxolState.read(term);
    if ((state == null || !state.hasOnlyRegisters())
        && warned.size() < MAX_WARNED
        && warned.add(beam)) {
      LOG.log(
          Level.WARNING,
          "cannot read {0} of the Raxol overlay of {1}, and so does not share {2}. Starling knows"
              + " the format of Raxol 2.4; check which version that node runs",
          state == null ? "the state" : "some entries",
          beam,
          state == null ? "its data" : "them");
    }
    return state;
  }

  private CompletableFuture<RaxolClock> readClock(String beam) {
    return node.rpc(beam, "erlang", "monotonic_time", List.of(Atom.of("microsecond")), TIMEOUT)
        .thenApply(micros -> new RaxolClock(((IntegerTerm) micros).small(), System.nanoTime()))
        .toCompletableFuture();
  }
}
