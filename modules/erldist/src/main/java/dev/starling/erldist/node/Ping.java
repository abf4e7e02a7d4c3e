package dev.starling.erldist.node;

import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** An {@code is_auth} call without a monitor, so that it takes one message in each direction. */
final class Ping extends PendingCall {
  private final long sentNanos = System.nanoTime();
  private final CompletableFuture<Duration> roundTrip;

  Ping(PeerNode peer, Reference reference, CompletableFuture<Duration> roundTrip) {
    super(peer, reference, "net_kernel at " + peer.info().node(), roundTrip);
    this.roundTrip = roundTrip;
  }

  @Override
  void answered(Term answer) {
    roundTrip.complete(Duration.ofNanos(System.nanoTime() - sentNanos));
  }

  @Override
  void ended(Term reason) {
    fail(new ProcessExitException(reason));
  }

  @Override
  void abandon() {
    // The peer has no state for a ping.
  }
}
