package dev.starling.swarm.internal.raxol;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Right;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.Term;
import dev.starling.swarm.internal.beam.LocalSwarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Finds the connected BEAM nodes with a Raxol overlay, also after a restart of the overlay. Only
 * the Starling node with the smallest name does this. Used on the event loop.
 */
final class RaxolFinder {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int TIMEOUT_MILLIS = 5_000;
  private static final long CHECK_SECONDS = 5;

  /** A node without an overlay is asked again after more and more checks, up to one minute. */
  private static final int MAX_PAUSE = 12;

  private final ErlNode node;
  private final LocalSwarm swarm;
  private final RaxolSync sync;
  private final Map<String, Pause> pauses = new HashMap<>();

  /** Whether this node was the right one to share the data at the last check. */
  private boolean wasResponsible;

  /** Number of checks until a node is asked again, and the length of that pause. */
  private record Pause(int left, int length) {}

  /** The overlay of a node, when it was found. */
  record Found(String beam, RaxolState state, RaxolClock clock) {}

  RaxolFinder(ErlNode node, LocalSwarm swarm, RaxolSync sync) {
    this.node = node;
    this.swarm = swarm;
    this.sync = sync;
  }

  void start() {
    var unused =
        node.eventLoop()
            .scheduleWithFixedDelay(this::check, CHECK_SECONDS, CHECK_SECONDS, TimeUnit.SECONDS);
  }

  private void check() {
    swarm.loop().input((core, now) -> check(core.monitor().members().mayBeUnrestricted(now)));
  }

  private void check(List<NodeHealth> members) {
    List<String> beams = new ArrayList<>();
    boolean isResponsible = true;
    boolean isComplete = true;
    for (NodeHealth other : members) {
      if (swarm.permissions().screens(other.node())) {
        continue;
      }
      if (other.kind() == PeerKind.BEAM) {
        if (other.connected()) {
          beams.add(other.node());
        }
      } else if (!other.connected()) {
        isComplete = false;
      } else if (other.node().compareTo(swarm.self()) < 0) {
        isResponsible = false;
      }
    }
    // After a partition, this node may meet a Raxol node before it has the newest shared state. It
    // would take older values of that node for new ones.
    boolean isReady = isComplete || wasResponsible;
    wasResponsible = isResponsible && !beams.isEmpty();
    pauses.keySet().retainAll(beams);
    if (!isResponsible && !beams.isEmpty()) {
      sync.later(sync::stop);
    } else if (isReady) {
      find(beams);
    }
  }

  private void find(List<String> beams) {
    List<String> due = new ArrayList<>();
    for (String beam : beams) {
      Pause pause = pauses.getOrDefault(beam, new Pause(0, 0));
      if (pause.left == 0) {
        due.add(beam);
        int next = Math.min(2 * pause.length + 1, MAX_PAUSE);
        pauses.put(beam, new Pause(next, next));
      } else {
        pauses.put(beam, new Pause(pause.left - 1, pause.length));
      }
    }
    if (!due.isEmpty()) {
      sync.later(() -> attach(due));
    }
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
            .whenComplete(
                (second, failure) ->
                    sync.later(() -> sync.handleSecondRead(first.beam, first.state, second)));
  }

  /**
   * Reads the whole state of an overlay. Only OTP's module {@code sys} returns it with stamps.
   * Fails if the node has no overlay, or does not answer.
   */
  private CompletableFuture<RaxolState> readState(String beam) {
    List<Term> arguments = List.of(Atom.of(RaxolOverlays.MODULE), IntegerTerm.of(TIMEOUT_MILLIS));
    return node.rpc(beam, "sys", "get_state", arguments, TIMEOUT)
        .thenApply(term -> Objects.requireNonNull(RaxolState.read(term), "not an overlay"))
        .thenApply(state -> swarm.permissions().allow(beam, Right.WRITE) ? state : state.emptied())
        .toCompletableFuture();
  }

  private CompletableFuture<RaxolClock> readClock(String beam) {
    return node.rpc(beam, "erlang", "monotonic_time", List.of(Atom.of("microsecond")), TIMEOUT)
        .thenApply(micros -> new RaxolClock(((IntegerTerm) micros).small(), System.nanoTime()))
        .toCompletableFuture();
  }
}
