package dev.starling.app.cli.log;

import java.util.logging.LogManager;

/**
 * Keeps the log open while a node leaves. The JDK's manager removes all handlers as soon as the JVM
 * begins to shut down, which is when a node has to report what it could not hand over.
 */
public final class LastingLogManager extends LogManager {
  private static volatile boolean lasting;

  /** Called by the JDK if the property {@code java.util.logging.manager} names this class. */
  public LastingLogManager() {}

  /** Ignores resets from now on. The caller must flush the log before the process ends. */
  public static void keepHandlers() {
    lasting = true;
  }

  @Override
  public void reset() {
    if (!lasting) {
      super.reset();
    }
  }
}
