package dev.starling.core.topic;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.core.comms.Completion;
import dev.starling.core.value.OverlayLimits;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Published values that travel together. Collects the outcomes of their copies. */
public final class Publication {
  /** Waits for all outcomes. */
  public static final long NO_TIMEOUT = -1;

  /** In place of a size that is not known yet. */
  public static final long UNMEASURED = -1;

  final String topic;
  final List<Value> values;
  final Priority priority;
  final long timeoutNanos;
  final long lifetimeNanos;
  private final Runnable left;
  private final Consumer<SortedMap<String, SendOutcome>> done;
  private final Consumer<Throwable> failed;
  private final SortedMap<String, SendOutcome> outcomes = new TreeMap<>();

  private final List<String> absent = new ArrayList<>(0);

  // Each counts one more until all copies are made.
  private int open = 1;
  private int openOnHealthyLinks = 1;
  private boolean reported;

  /** The nodes whose copies are open, but do not delay the report. Null if there are none. */
  private @Nullable Set<String> silent;

  @Nullable String speaker;
  long heapBytes = UNMEASURED;
  private long wireBytes = UNMEASURED;

  private Runnable stopTimer = () -> {};

  /**
   * Describes values to publish. The callbacks run within an input: {@code left} once, and either
   * {@code done} or {@code failed} once.
   *
   * @param values a subscriber takes all of them or none
   * @param timeoutNanos after this time, outcomes that are not final are reported as queued
   * @param lifetimeNanos after this time, copies that still wait are dropped
   * @param left called when no copy waits for a link that was healthy
   * @param done called with the outcome for each node
   * @param failed called with an error that has interrupted the publishing
   */
  public Publication(
      String topic,
      List<Value> values,
      Priority priority,
      long timeoutNanos,
      long lifetimeNanos,
      Runnable left,
      Consumer<SortedMap<String, SendOutcome>> done,
      Consumer<Throwable> failed) {
    this.topic = topic;
    this.values = values;
    this.priority = priority;
    this.timeoutNanos = timeoutNanos;
    this.lifetimeNanos = lifetimeNanos;
    this.left = left;
    this.done = done;
    this.failed = failed;
  }

  /** Names the BEAM node that subscribers see as the publisher; null for this node. */
  public void setSpeaker(@Nullable String node) {
    speaker = node;
  }

  /** Tells the total sizes of the values, so that they are not measured again. */
  public void setSizes(long wireBytes, long heapBytes) {
    this.wireBytes = wireBytes;
    this.heapBytes = heapBytes;
  }

  long wireBytes() {
    return wireBytes == UNMEASURED
        ? values.stream().mapToLong(OverlayLimits::size).sum()
        : wireBytes;
  }

  /** Adds a copy, and returns the callback for its outcome. */
  Completion copyFor(String node, boolean healthyLink) {
    outcomes.put(node, SendOutcome.QUEUED);
    open++;
    openOnHealthyLinks += healthyLink ? 1 : 0;
    return outcome -> {
      outcomes.put(node, outcome);
      if (silent != null) {
        silent.remove(node);
      }
      finishOne(healthyLink);
    };
  }

  void addAbsent(String node) {
    absent.add(node);
  }

  /** Returns a view of the subscribers that were out of reach. It is complete with the outcomes. */
  public List<String> absent() {
    return Collections.unmodifiableList(absent);
  }

  /** Returns whether the publisher accepts outcomes that are not final, and asks for no proof. */
  boolean skipsSilentNodes() {
    return timeoutNanos != NO_TIMEOUT && priority != Priority.CRITICAL;
  }

  /** The copy for a node stays open, and may be reported as queued. */
  void stopWaitingFor(String node) {
    if (silent == null) {
      silent = new HashSet<>();
    }
    silent.add(node);
    reportUnlessWaiting();
  }

  void allCopiesMade() {
    finishOne(true);
  }

  private void finishOne(boolean healthyLink) {
    if (healthyLink && --openOnHealthyLinks == 0) {
      left.run();
    }
    open--;
    reportUnlessWaiting();
  }

  private void reportUnlessWaiting() {
    if (open == (silent == null ? 0 : silent.size())) {
      report();
    }
  }

  /** The publishing was interrupted, so some copies may never have an outcome. */
  void fail(Throwable cause) {
    if (openOnHealthyLinks > 0) {
      openOnHealthyLinks = -1;
      left.run();
    }
    if (!reported) {
      reported = true;
      stopTimer.run();
      failed.accept(cause);
    }
  }

  void whenReported(Runnable action) {
    stopTimer = action;
  }

  /** Reports the outcomes so far, unless that was done before. */
  void report() {
    if (!reported) {
      reported = true;
      stopTimer.run();
      done.accept(open == 0 ? outcomes : new TreeMap<>(outcomes));
    }
  }
}
