package dev.starling.core.monitor;

import dev.starling.core.api.DownReason;
import dev.starling.core.port.Now;
import org.jspecify.annotations.Nullable;

/**
 * What a refused dial says about a member. Its name may lead to a firewall that rejects, or to
 * another host with the same private address.
 */
final class Address {
  private enum Phase {
    /** The last sign of life came on a connection to this node. A refusal proves death. */
    REACHED,
    /** Others have heard it since. A refusal counts once they no longer do. */
    IN_DOUBT,
    /** This node has not reached it there, or it has outlived a refusal. */
    WRONG
  }

  private record Refusal(DownReason reason, long nanos) {}

  private Phase phase = Phase.REACHED;
  private @Nullable Refusal refusal;

  /** It has connected, or has answered this node. */
  void handleReached() {
    phase = Phase.REACHED;
    refusal = null;
  }

  void doubt() {
    phase = phase == Phase.REACHED ? Phase.IN_DOUBT : phase;
  }

  /** What others have said was outdated, so this node has heard it last after all. */
  void endDoubt() {
    phase = phase == Phase.IN_DOUBT ? Phase.REACHED : phase;
  }

  void distrust() {
    phase = Phase.WRONG;
    refusal = null;
  }

  /** Others say that it is alive. Their news can be {@code staleNanos} old. */
  void handleHearsay(Now now, long staleNanos) {
    if (refusal != null && now.nanos() - refusal.nanos() >= staleNanos) {
      distrust();
    }
  }

  /** Notes a refusal, and returns whether it proves death by itself. */
  boolean handleRefusal(Now now, DownReason reason) {
    if (phase != Phase.WRONG && refusal == null) {
      refusal = new Refusal(reason, now.nanos());
    }
    return phase == Phase.REACHED;
  }

  /** Returns the refusal that nobody has contradicted; null if there is none. */
  @Nullable DownReason refusal() {
    return refusal == null ? null : refusal.reason();
  }
}
