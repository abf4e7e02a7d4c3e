package dev.starling.swarm.internal;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.OverlayException;
import dev.starling.core.api.Right;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.overlay.WriteCallback;
import dev.starling.core.port.Now;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Passes writes to the shared state to the core, and reports their outcome. */
final class OverlayWrites {
  private final CoreAccess loop;
  private final PendingCalls calls;

  /**
   * Creates an instance for the core that {@code loop} runs.
   *
   * @param calls tracks writes until they are complete
   */
  OverlayWrites(CoreAccess loop, PendingCalls calls) {
    this.loop = loop;
    this.calls = calls;
  }

  /** A write on the core. Throws if it is invalid; otherwise reports its outcome. */
  interface Action<T> {
    @Nullable T perform(TacticalOverlay overlay, Now now, WriteCallback outcome);
  }

  /**
   * Completes once the write is visible to readers and stored in the journal, if there is one.
   *
   * @param bytes size of the written values
   */
  <T> CompletionStage<T> write(long bytes, Action<T> action) {
    CompletableFuture<T> written = calls.open();
    if (written.isDone()) {
      return written; // The node is closing.
    }
    loop.backlog().enter(bytes);
    if (!loop.input(new PendingWrite<>(bytes, action, written)::start)) {
      loop.backlog().leave(bytes);
      calls.fail(written);
    }
    return written;
  }

  /** A write that counts toward the backlog until it is stored or refused. Only for the loop. */
  private final class PendingWrite<T> implements WriteCallback {
    private final long bytes;
    private final Action<T> action;
    private final CompletableFuture<T> written;
    private @Nullable T result;
    private boolean released;

    PendingWrite(long bytes, Action<T> action, CompletableFuture<T> written) {
      this.bytes = bytes;
      this.action = action;
      this.written = written;
    }

    void start(SwarmCore core, Now now) {
      try {
        if (written.isDone()) {
          release();
        } else if (core.sessions().ownRights().contains(Right.WRITE)) {
          result = action.perform(core.overlay(), now, this);
        } else {
          refused(
              new OverlayException(
                  OverlayException.Reason.NOT_ALLOWED,
                  "this node may not write: its own rights do not grant it \"write\""));
        }
      } catch (Throwable e) {
        release();
        written.completeExceptionally(e);
      }
    }

    @Override
    public void done() {
      release();
      loop.afterInput(() -> written.complete(result));
    }

    @Override
    public void refused(OverlayException why) {
      release();
      written.completeExceptionally(why);
    }

    private void release() {
      if (!released) {
        released = true;
        loop.backlog().leave(bytes);
      }
    }
  }
}
