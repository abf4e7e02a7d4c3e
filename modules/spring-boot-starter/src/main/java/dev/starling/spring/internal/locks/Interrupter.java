package dev.starling.spring.internal.locks;

import org.jspecify.annotations.Nullable;

/** Interrupts the thread of a call, but never the next work of that thread. */
final class Interrupter {
  private @Nullable Thread thread = Thread.currentThread();
  private boolean interrupted;

  synchronized void interrupt() {
    if (thread != null && !thread.isInterrupted()) {
      interrupted = true;
      thread.interrupt();
    }
  }

  synchronized boolean hasInterrupted() {
    return interrupted;
  }

  synchronized void end() {
    thread = null;
    if (interrupted) {
      var unused = Thread.interrupted();
    }
  }
}
