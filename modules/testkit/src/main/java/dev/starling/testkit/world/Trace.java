package dev.starling.testkit.world;

import dev.starling.core.api.SwarmEvent;
import java.util.Locale;

/** A hash of everything that happened, and optionally a log on standard output. */
public final class Trace {
  private final boolean printed;
  private long hash = 0xcbf29ce484222325L;
  private long entries;

  /** Creates an empty trace; {@code printed} enables the log. */
  Trace(boolean printed) {
    this.printed = printed;
  }

  public void add(long... figures) {
    entries++;
    for (long figure : figures) {
      hash = (hash ^ figure) * 0x100000001b3L;
      hash ^= hash >>> 29;
    }
  }

  /** Adds an entry that also appears in the log, such as a fault. */
  public void log(long atNanos, String what) {
    add(atNanos, what.hashCode());
    if (printed) {
      print(atNanos, what);
    }
  }

  /** Adds an event. Only its type enters the hash, because formatting it takes long. */
  void log(long atNanos, String node, SwarmEvent event) {
    add(atNanos, node.hashCode(), event.getClass().getName().hashCode());
    if (printed) {
      print(atNanos, node + ": " + event);
    }
  }

  private static void print(long atNanos, String what) {
    System.out.printf(Locale.ROOT, "%10.4f %s%n", atNanos / 1e9, what);
  }

  public String fingerprint() {
    return Long.toHexString(hash) + " of " + entries;
  }
}
