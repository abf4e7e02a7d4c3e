package dev.starling.erldist.node;

import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** An outbound request that waits for its reply. Must be used on the event loop. */
abstract class PendingCall {
  private final PeerNode peer;
  private final Reference reference;
  private final String description;
  private final CompletableFuture<?> result;
  private @Nullable Future<?> timer;

  /**
   * @param reference identifies the call in the reply, and in the signal that there will be none
   * @param description names the called process or function in error messages
   */
  PendingCall(PeerNode peer, Reference reference, String description, CompletableFuture<?> result) {
    this.peer = peer;
    this.reference = reference;
    this.description = description;
    this.result = result;
  }

  abstract void answered(Term answer);

  /** The called process has ended. */
  abstract void ended(Term reason);

  /** The caller has stopped waiting. Removes the state that the peer still has for this call. */
  abstract void abandon();

  PeerNode peer() {
    return peer;
  }

  Reference reference() {
    return reference;
  }

  String description() {
    return description;
  }

  final void fail(Throwable why) {
    result.completeExceptionally(why);
  }

  final void setTimer(Future<?> newTimer) {
    timer = newTimer;
  }

  final void cancelTimer() {
    if (timer != null) {
      timer.cancel(false);
    }
  }
}
