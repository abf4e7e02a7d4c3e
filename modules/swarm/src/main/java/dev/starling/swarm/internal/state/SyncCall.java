package dev.starling.swarm.internal.state;

import dev.starling.core.api.Value;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Implements {@link dev.starling.swarm.Swarm#sync}. */
final class SyncCall extends ResultCall<@Nullable Void> {
  SyncCall(NamedCollection node, Executor executor, Mode mode) {
    super(node, NO_PLACE, executor, mode);
  }

  @Override
  void start(long waitNanos) {
    if (admit(this, 0) != null) {
      submit((client, now) -> client.sync(now, this, waitNanos));
    }
  }

  @Override
  void turn(Value.@Nullable Dictionary present) {
    commit(present, null);
  }

  @Override
  String refused(@Nullable String why) {
    return "cannot sync: " + why;
  }
}
