package dev.starling.swarm.internal.loop;

import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.SharedKind;
import dev.starling.crdt.VersionVector;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.swarm.internal.host.Mirroring;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/** Knows whether the shared data have arrived, and which collections were read before. */
public final class EarlyReads {
  private static final System.Logger LOG = BackgroundLogger.of("dev.starling.data");
  private static final int MAX_COLLECTIONS = 64;

  /** A kind of collection with a name, or a kind of the overlay without one. */
  private record Read(Enum<?> kind, String name) {
    String text() {
      String word = kind.name().toLowerCase(Locale.ROOT);
      return kind instanceof SharedKind ? word + " " + name : "the overlay (" + word + ")";
    }
  }

  /** What this node had at the first read of each collection. */
  private final Map<Read, VersionVector> reads = new ConcurrentHashMap<>();

  private final Supplier<VersionVector> shown;
  private volatile boolean arrived;
  private volatile boolean granted;

  EarlyReads(Supplier<VersionVector> shown) {
    this.shown = shown;
  }

  /** A lock, a shard or a job begins, for which this node has caught up with a majority. */
  public void handleGrant() {
    granted = true;
  }

  /** Returns whether a read of the calling thread is too early. */
  boolean isEarly() {
    return !arrived && !granted && !Mirroring.isActive();
  }

  /** Returns whether readers see all that the swarm had when this node joined it. */
  public boolean hasArrived() {
    return arrived;
  }

  /** The program reads a collection. Any thread may call this. */
  public void note(Enum<?> kind, String name) {
    if (!arrived && isEarly() && reads.size() < MAX_COLLECTIONS) {
      reads.putIfAbsent(new Read(kind, name), shown.get());
    }
  }

  /** The program reads these entries of a snapshot. */
  <T> T noting(OverlayKind kind, T entries) {
    note(kind, "");
    return entries;
  }

  /**
   * The data have arrived, or the node has met older members whose data it lacks.
   *
   * @param hasMembers false for the first node of a swarm, whose reads have missed nothing
   * @param own the changes of this process, which no read can have missed
   */
  void update(
      boolean hasData,
      boolean hasMembers,
      VersionVector own,
      BiPredicate<Enum<?>, String> hasEntries) {
    arrived = hasData;
    granted = false;
    List<String> missed =
        reads.entrySet().stream()
            .filter(read -> !read.getValue().join(own).covers(shown.get()))
            .map(Map.Entry::getKey)
            .filter(read -> hasData && hasMembers && hasEntries.test(read.kind, read.name))
            .map(Read::text)
            .sorted()
            .toList();
    reads.clear();
    if (!missed.isEmpty()) {
      LOG.log(
          Level.WARNING,
          "the program has read {0} before the data of the other nodes had arrived, and may have"
              + " missed entries; call swarm.awaitData(timeout) first",
          String.join(", ", missed));
    }
  }
}
