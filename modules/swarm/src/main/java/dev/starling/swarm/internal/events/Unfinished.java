package dev.starling.swarm.internal.events;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Work that the program had accepted at one moment, and for which a stopping node waits. */
@FunctionalInterface
public interface Unfinished {
  /** Returns whether some of it is left, and can end while the calling thread waits. */
  boolean remains();

  static Unfinished anyOf(List<Unfinished> all) {
    return () -> all.stream().anyMatch(Unfinished::remains);
  }

  /** Returns whether a thread waits for the stop itself: as the caller, or in System.exit. */
  static boolean awaitsStop(@Nullable Thread thread) {
    return thread != null
        && (thread.equals(Thread.currentThread())
            || Stream.of(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals("java.lang.Shutdown")));
  }
}
