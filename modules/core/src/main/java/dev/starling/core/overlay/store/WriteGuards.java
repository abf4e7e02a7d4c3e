package dev.starling.core.overlay.store;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.LeaseId;
import dev.starling.core.port.Now;
import dev.starling.crdt.Write;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Tells a {@link WriteGuard} when this node has begun a later one of the same lock, shard or
 * command.
 */
public final class WriteGuards {
  /** Earlier ones count as succeeded. */
  private static final int MAX_ENDED = 1_024;

  private final Map<String, WriteGuard> open = new HashMap<>();
  private final Map<String, WriteGuard> ended = new LinkedHashMap<>();

  private final Restamper restamper;

  private volatile long changes;

  /** Stores the result of {@link OverlayReplica#restamp}. */
  public interface Restamper {
    /** Runs {@code refused}, now or later, if the disk does not take them. */
    void restamp(Now now, List<Write<OverlayKey, Value.Dictionary>> writes, Runnable refused);
  }

  public WriteGuards(Restamper restamper) {
    this.restamper = restamper;
  }

  void restamp(Now now, List<Write<OverlayKey, Value.Dictionary>> writes, Runnable refused) {
    if (!writes.isEmpty()) {
      restamper.restamp(now, writes, refused);
    }
  }

  private void handleBegun(String what, WriteGuard writeGuard) {
    WriteGuard before = open.put(what, writeGuard);
    before = before == null ? ended.remove(what) : before;
    if (before != null) {
      before.becomeSucceeded();
    }
  }

  /** Returns a number that rises after a lease has ended, been renewed or got a successor. */
  long changes() {
    return changes;
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // Other threads only read it.
  void handleChanged() {
    changes++;
  }

  void handleEnded(String what, WriteGuard writeGuard) {
    handleChanged();
    open.remove(what);
    ended.put(what, writeGuard);
    if (ended.size() > MAX_ENDED) {
      Iterator<WriteGuard> oldest = ended.values().iterator();
      oldest.next().becomeSucceeded();
      oldest.remove();
    }
  }

  /**
   * A holder begins. Also the writes that are under no lease stay above its floor.
   *
   * @param overtaken ends the lease, when the data show that it is over
   */
  public WriteGuard begin(
      Now now,
      OverlayReplica replica,
      String what,
      LeaseId id,
      Allowance first,
      WriteGuard.Source source,
      Consumer<Now> overtaken) {
    replica.stampAbove(now, first.floor());
    WriteGuard writeGuard = new WriteGuard(now, replica, this, what, id, first, source, overtaken);
    handleBegun(what, writeGuard);
    return writeGuard;
  }
}
