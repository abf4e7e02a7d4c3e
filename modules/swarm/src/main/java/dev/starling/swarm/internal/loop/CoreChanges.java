package dev.starling.swarm.internal.loop;

import dev.starling.core.SwarmCore;
import dev.starling.core.port.Now;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes an operator's changes to the core, and reports their outcome as a stage. */
public record CoreChanges(CoreAccess loop, PendingCalls calls) {
  /** An input that reports null, or why it has failed. */
  public interface Change {
    void apply(SwarmCore core, Now now, Consumer<@Nullable String> outcome);
  }

  /** The stage fails with what the change throws, or with an {@link IllegalStateException}. */
  public CompletionStage<Void> apply(Change change) {
    CompletableFuture<Void> done = calls.open();
    Consumer<@Nullable String> outcome =
        why ->
            loop.afterInput(() -> {
              if (why == null) {
                done.complete(null);
              } else {
                done.completeExceptionally(new IllegalStateException(why));
              }
            });
    boolean accepted =
        loop.input((core, now) -> {
          if (done.isDone()) {
            return;
          }
          try {
            change.apply(core, now, outcome);
          } catch (Throwable e) {
            done.completeExceptionally(e);
          }
        });
    if (!accepted) {
      calls.fail(done);
    }
    return done;
  }
}
