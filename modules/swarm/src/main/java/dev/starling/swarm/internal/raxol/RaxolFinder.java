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
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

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
    List<String> beams = new ArrayList<>();
    boolean isResponsible = true;
    boolean isComplete = true;
    for (NodeHealth other : swarm.monitor().all()) {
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
    for (String beam : beams) {
      Pause pause = pauses.getOrDefault(beam, new Pause(0, 0));
      if (pause.left == 0) {
        sync.later(() -> find(beam));
        int next = Math.min(2 * pause.length + 1, MAX_PAUSE);
        pauses.put(beam, new Pause(next, next));
      } else {
        pauses.put(beam, new Pause(pause.left - 1, pause.length));
      }
    }
  }

  /** An overlay has ended. It is looked for again at the next check. */
  void lost(String beam) {
    pauses.remove(beam);
  }

  /**
   * Attaches the overlay of a node, if it has one. The overlay sends its changes to this node only
   * after that. A second read of its state fetches the writes that it made since the first read.
   */
  private void find(String beam) {
    if (sync.isAttached(beam)) {
      return;
    }
    OverlaySnapshot before = new OverlaySnapshot(swarm.overlay().snapshot().store());
    readState(
        beam,
        first -> {
          if (first != null) {
            sync.attach(beam, first, before);
            readState(beam, second -> sync.handleSecondRead(beam, first, second));
          }
        });
  }

  /**
   * Reads the whole state of an overlay. Only OTP's module {@code sys} returns it with stamps.
   *
   * @param action receives null if the node has no overlay, or does not answer
   */
  private void readState(String beam, Consumer<@Nullable RaxolState> action) {
    List<Term> arguments = List.of(Atom.of(RaxolOverlays.MODULE), IntegerTerm.of(TIMEOUT_MILLIS));
    node.rpc(beam, "sys", "get_state", arguments, TIMEOUT)
        .whenComplete(
            (term, failure) -> {
              RaxolState state = failure == null ? RaxolState.read(term) : null;
              RaxolState allowed =
                  state == null || swarm.permissions().allow(beam, Right.WRITE)
                      ? state
                      : state.emptied();
              sync.later(() -> action.accept(allowed));
            });
  }
}
