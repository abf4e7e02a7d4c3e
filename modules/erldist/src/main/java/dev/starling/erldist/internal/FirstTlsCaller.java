package dev.starling.erldist.internal;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Tells {@code starling node}, which owns its JVM, when a peer first dials it with TLS. */
public final class FirstTlsCaller {
  private static final AtomicReference<@Nullable Runnable> LISTENER = new AtomicReference<>();

  private FirstTlsCaller() {}

  /** Sets the one listener. It runs once, on the event loop, and must neither block nor throw. */
  public static void watch(Runnable listener) {
    LISTENER.set(listener);
  }

  /** A peer has begun a handshake. */
  public static void handleCaller() {
    Runnable listener = LISTENER.getAndSet(null);
    if (listener != null) {
      listener.run();
    }
  }
}
