package dev.starling.swarm.internal.state;

import dev.starling.erldist.callback.OffloadedFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The stage of {@code Watch.loaded}. Its timeouts say which key holds it up. */
final class Loading extends OffloadedFuture<@Nullable Void> {
  private final WatchProblem problem;

  Loading(Executor callbacks, WatchProblem problem) {
    super(callbacks);
    this.problem = problem;
  }

  @Override
  @SuppressWarnings("NullAway") // It overlooks the nullable type argument of the superclass.
  public @Nullable Void get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    try {
      return super.get(timeout, unit);
    } catch (TimeoutException e) {
      throw explain(e);
    }
  }

  /** That is how {@code orTimeout} ends a stage. */
  @Override
  public boolean completeExceptionally(Throwable failure) {
    return super.completeExceptionally(
        failure instanceof TimeoutException late ? explain(late) : failure);
  }

  private TimeoutException explain(TimeoutException late) {
    String why = problem.describe();
    return why == null || late.getMessage() != null
        ? late
        : new TimeoutException("not loaded, because " + why);
  }
}
