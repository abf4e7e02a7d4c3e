package dev.starling.core.topic;

import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.core.comms.Completion;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** One published value. Collects the outcomes of its copies. */
public final class Publication {
  final String topic;
  final Value value;
  final Priority priority;
  private final Runnable left;
  private final Consumer<SortedMap<String, SendOutcome>> done;
  private final SortedMap<String, SendOutcome> outcomes = new TreeMap<>();

  // Each counts one more until all copies are made.
  private int open = 1;
  private int openOnHealthyLinks = 1;

  /**
   * Describes a value to publish. Each callback is called once, within an input.
   *
   * @param left called when no copy waits for a link that was healthy
   * @param done called with the final outcome for each node
   */
  public Publication(
      String topic,
      Value value,
      Priority priority,
      Runnable left,
      Consumer<SortedMap<String, SendOutcome>> done) {
    this.topic = topic;
    this.value = value;
    this.priority = priority;
    this.left = left;
    this.done = done;
  }

  /** Adds a copy, and returns the callback for its outcome. */
  Completion copyFor(String node, boolean healthyLink) {
    open++;
    openOnHealthyLinks += healthyLink ? 1 : 0;
    return outcome -> {
      outcomes.put(node, outcome);
      finishOne(healthyLink);
    };
  }

  void allCopiesMade() {
    finishOne(true);
  }

  private void finishOne(boolean healthyLink) {
    if (healthyLink && --openOnHealthyLinks == 0) {
      left.run();
    }
    if (--open == 0) {
      done.accept(outcomes);
    }
  }
}
