package dev.starling.swarm.internal.leader;

import dev.starling.core.api.Token;
import dev.starling.swarm.Fence;
import dev.starling.swarm.StaleTokenException;
import org.jspecify.annotations.Nullable;

/** Keeps the highest token in memory. */
public final class MemoryFence implements Fence {
  private @Nullable Token highest;

  @Override
  public synchronized <X extends Exception> void run(Token token, Action<X> action) throws X {
    Token known = highest;
    if (known != null && token.compareTo(known) < 0) {
      throw new StaleTokenException(token, known);
    }
    highest = token;
    action.run();
  }
}
