package dev.starling.core.topology;

import dev.starling.core.dial.Refusal;
import dev.starling.core.problem.DiscoveryStatus;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** How far this node is in finding the others. One that has just started waits for that. */
public final class Contacts {
  private final DiscoveryStatus discovery;
  private final BooleanSupplier contacting;
  private final BooleanSupplier unanswered;
  private final BooleanSupplier learning;
  private final Supplier<List<Refusal>> refusals;

  /**
   * Joins what discovery, the connections and the partial view know.
   *
   * @param contacting whether this node has found others and waits for their first answer
   * @param unanswered whether a dial has failed without showing that nobody is there
   * @param learning whether it waits for the records of members that it is not connected to
   */
  public Contacts(
      DiscoveryStatus discovery,
      BooleanSupplier contacting,
      BooleanSupplier unanswered,
      BooleanSupplier learning,
      Supplier<List<Refusal>> refusals) {
    this.discovery = discovery;
    this.contacting = contacting;
    this.unanswered = unanswered;
    this.learning = learning;
    this.refusals = refusals;
  }

  List<Refusal> refusals() {
    return refusals.get();
  }

  boolean isContacting() {
    return contacting.getAsBoolean();
  }

  boolean isLearning() {
    return learning.getAsBoolean();
  }

  /** Returns whether a first lookup, dial or greeting has no result yet. */
  boolean isSearching() {
    return discovery.isSearching() || isContacting();
  }

  /** Returns whether a lookup or a dial has failed without showing that nobody is there. */
  boolean isSearchFailing() {
    return discovery.isFailing() || unanswered.getAsBoolean();
  }
}
