package dev.starling.app.top.model;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The displayed state. Times are milliseconds of the local clock. Not thread-safe. */
public final class SwarmModel {
  /** Maximum number of entities, waypoints and annotations that are kept, together. */
  public static final int MAX_PLACES = 10_000;

  private static final int MAX_LINES = 5_000;

  /** Age after which the data is marked as old. The node is polled each second. */
  private static final long OLD_MILLIS = 3_500;

  private final String url;
  private NodeStatusReport report;
  private long factsAt;
  private @Nullable Loss loss;
  private boolean isPartial;
  private final Map<String, Place> places = new TreeMap<>();
  private final Deque<LogLine> lines = new ArrayDeque<>();

  /** A lost connection, with the reason and the time of the next attempt. */
  public record Loss(String reason, long nextTryAt) {}

  public SwarmModel(String url, NodeStatusReport facts, long nowMillis) {
    this.url = url;
    this.report = facts;
    this.factsAt = nowMillis;
  }

  /** Called when the node has answered. */
  public void answered(NodeStatusReport answer, long nowMillis) {
    report = answer;
    factsAt = nowMillis;
    loss = null;
  }

  /** Called when the node has not answered. */
  public void lost(String why, long nextTryAt) {
    loss = new Loss(why, nextTryAt);
  }

  /** Replaces the shared state. Keeps the time of the last change of unchanged places. */
  public void places(List<Place> all, boolean hasMore) {
    isPartial = hasMore;
    Map<String, Place> before = new TreeMap<>(places);
    places.clear();
    for (Place place : all) {
      String key = key(place.kind(), place.id());
      Place known = before.get(key);
      boolean same =
          known != null
              && Objects.equals(known.point(), place.point())
              && known.value().equals(place.value());
      places.put(key, same && known != null ? known : place);
    }
  }

  public void change(PlaceChange change) {
    String key = key(change.kind(), change.id());
    if (change.place() == null) {
      places.remove(key);
    } else if (places.size() < MAX_PLACES || places.containsKey(key)) {
      places.put(key, change.place());
    } else {
      isPartial = true;
    }
  }

  /** Returns whether the node has more places than this model. */
  public boolean isPartial() {
    return isPartial;
  }

  public void line(LogLine line) {
    lines.addLast(line);
    if (lines.size() > MAX_LINES) {
      lines.removeFirst();
    }
  }

  public String url() {
    return url;
  }

  public NodeStatusReport report() {
    return report;
  }

  /** Returns the age of the displayed data. */
  public long ageMillis(long nowMillis) {
    return Math.max(0, nowMillis - factsAt);
  }

  /** Returns whether the displayed data may be outdated. */
  public boolean isOutdated(long nowMillis) {
    return loss != null || ageMillis(nowMillis) > OLD_MILLIS;
  }

  public @Nullable Loss loss() {
    return loss;
  }

  /** Returns all places, ordered by kind and id. */
  public Collection<Place> places() {
    return Collections.unmodifiableCollection(places.values());
  }

  /**
   * Returns whether to show the shared data on a map; false if there is data, but none of it has a
   * position.
   */
  public boolean hasMap() {
    return places.isEmpty() || places.values().stream().anyMatch(place -> place.point() != null);
  }

  public @Nullable Place place(String key) {
    return places.get(key);
  }

  /** Returns the key of a place, which stays the same when the place changes. */
  public static String key(Place.Kind kind, String id) {
    return kind.key(id);
  }

  public long count(Place.Kind kind) {
    return places.values().stream().filter(place -> place.kind() == kind).count();
  }

  /** Returns the event lines, oldest first. */
  public Collection<LogLine> lines() {
    return Collections.unmodifiableCollection(lines);
  }
}
