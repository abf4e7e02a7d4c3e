package dev.starling.core.port;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The swarm to which the content of a data directory belongs.
 *
 * @param swarm its name; empty if the directory remembers none
 * @param bases ordinary nodes that this node has met in it, the latest last
 * @param awaySince the first incarnation of this leaf under another name; 0 if there is none
 * @param series the series of stored messages that were pending when that incarnation began
 * @param lastReady null if this node has never been ready in a swarm without voters
 * @param shared whether this node has met any other, which may have copies of its data
 */
public record Home(
    String swarm,
    List<String> bases,
    long awaySince,
    List<Long> series,
    @Nullable LastReady lastReady,
    boolean shared) {
  public static final Home NONE = of("");
  public static final int MAX_BASES = 16;

  public Home {
    bases = List.copyOf(bases);
    series = List.copyOf(series);
  }

  /** Creates the home of a node that has never been ready, and has met no other. */
  public Home(String swarm, List<String> bases, long awaySince, List<Long> series) {
    this(swarm, bases, awaySince, series, null, false);
  }

  /** Returns a swarm in which no node was met yet. */
  public static Home of(String swarm) {
    return new Home(swarm, List.of(), 0, List.of());
  }

  /** Returns the same swarm under a name, with all content of the directory belonging to it. */
  public Home named(String name) {
    return new Home(name, bases, 0, List.of(), lastReady, shared);
  }

  /** Returns the same swarm with another note on how this node ran. */
  public Home after(@Nullable LastReady ready) {
    return new Home(swarm, bases, awaySince, series, ready, shared);
  }

  /** Returns the same swarm after this node has met another. */
  public Home asShared() {
    return new Home(swarm, bases, awaySince, series, lastReady, true);
  }

  /** Adds a node that was met. At the limit, it replaces the first one. */
  public Home with(String base) {
    if (bases.contains(base)) {
      return this;
    }
    List<String> more = new ArrayList<>(bases);
    more.add(base);
    int first = Math.max(0, more.size() - MAX_BASES);
    return new Home(swarm, more.subList(first, more.size()), awaySince, series, lastReady, shared);
  }
}
