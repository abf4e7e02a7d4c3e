package dev.starling.swarm.internal.host;

import dev.starling.erldist.callback.BackgroundLogger;
import java.util.function.Supplier;

/** Who asks a node to override a safeguard. The node names them in a warning. */
public record Requester(String description) {
  private static final System.Logger LOG = BackgroundLogger.of("dev.starling.audit");
  private static final ScopedValue<Requester> CURRENT = ScopedValue.newInstance();

  /** Returns for whom this thread calls the API: the program, except within {@link #asks}. */
  public static Requester current() {
    return CURRENT.isBound()
        ? CURRENT.get()
        : new Requester("the program, on the thread " + Thread.currentThread().getName());
  }

  /** Makes one call of the API for this requester. */
  public <T> T asks(Supplier<T> call) {
    return ScopedValue.where(CURRENT, this).call(call::get);
  }

  /** Logs what a node does for this requester. Does not block. */
  public void warn(String node, String action) {
    LOG.log(System.Logger.Level.WARNING, "{0}: {1}; requested by {2}", node, action, description);
  }
}
