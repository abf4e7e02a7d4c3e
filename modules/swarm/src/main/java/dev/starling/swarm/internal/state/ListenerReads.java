package dev.starling.swarm.internal.state;

import dev.starling.core.api.Value;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the listener of a {@link CollectionWatch} has read by itself, and which of that has changed
 * since. It may have seen a value that was never delivered, so an equal delivered one proves
 * nothing. The watch guards this object.
 */
final class ListenerReads {
  /** A listener that lists needs only one of them to list again. */
  static final int MAX_GONE = 1_024;

  /** Each is delivered, or waits for the watch to read it. */
  private final Set<String> read = new HashSet<>();

  /** What all listed ids start with; null before the first listing. */
  private @Nullable String listed;

  /** Counts the calls of the listener that have ended. */
  private long calls;

  private long listingCall;

  /** The ids to tell again, with a value that they had: delivered ones, and all others. */
  private final Map<String, Value> changed = new HashMap<>();

  private final Map<String, Value> gone = new HashMap<>();

  /** Returns the number of the call of the listener that runs, or else of the next one. */
  long call() {
    return calls;
  }

  void handleCallEnded() {
    calls++;
  }

  void handleRead(String id) {
    read.add(id);
  }

  void handleListing(String start) {
    listingCall = calls;
    listed = listed == null ? start : commonStart(listed, start);
  }

  private static String commonStart(String one, String other) {
    int differs = Arrays.mismatch(one.toCharArray(), other.toCharArray());
    return differs < 0 ? one : one.substring(0, differs);
  }

  private boolean isListed(String id) {
    return listed != null && id.startsWith(listed);
  }

  /** An entry that the listener has got may have changed. */
  void handleChange(String id, @Nullable Value before, @Nullable Value after) {
    Value some = before == null ? after : before;
    if (some != null && (isListed(id) || read.contains(id)) && !Objects.equals(before, after)) {
      changed.put(id, some);
    }
  }

  /**
   * An entry has gone that the listener has not got.
   *
   * @param cameInCall the {@link #call} when it came
   */
  void handleGone(String id, Value last, long cameInCall) {
    boolean mayBeSeen = read.contains(id) || (isListed(id) && cameInCall <= listingCall);
    if (mayBeSeen && gone.size() < MAX_GONE) {
      gone.put(id, last);
    }
  }

  /** Returns whether the watch must read an id even though it has no entry. */
  boolean concerns(String id) {
    return read.contains(id) || changed.containsKey(id) || gone.containsKey(id);
  }

  /**
   * Returns a value that an id has had, if the listener must be told of it again; otherwise null.
   *
   * @param isAbsent whether readers see no such entry, so that earlier reads no longer matter
   */
  @Nullable Value take(String id, boolean isAbsent) {
    if (isAbsent) {
      read.remove(id);
    }
    Value ofDelivered = changed.remove(id);
    Value last = gone.remove(id);
    return last == null ? ofDelivered : last;
  }
}
