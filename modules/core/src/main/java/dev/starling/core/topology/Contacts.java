package dev.starling.core.topology;

import dev.starling.core.dial.Refusal;
import dev.starling.core.port.Now;
import dev.starling.core.problem.DiscoveryStatus;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** How far this node is in finding the others. One that has just started waits for that. */
public final class Contacts {
  private final DiscoveryStatus discovery;
  private final boolean startsEmpty;
  private final BooleanSupplier contacting;
  private final BooleanSupplier admitting;
  private final BooleanSupplier unanswered;
  private final BooleanSupplier learning;
  private final Supplier<List<Refusal>> refusals;
  private final Function<Now, Map<String, Boolean>> listed;

  /**
   * Joins what discovery, the connections and the partial view know.
   *
   * @param startsEmpty whether this node has started without shared data
   * @param contacting whether this node has found others and waits for their first answer
   * @param admitting whether a node has shown that it runs, and has not greeted this one yet
   * @param unanswered whether a dial has failed without showing that nobody is there
   * @param learning whether it waits for the records of members that it is not connected to
   * @param listed the nodes on a list of members, and for each whether it may be running
   */
  public Contacts(
      DiscoveryStatus discovery,
      boolean startsEmpty,
      BooleanSupplier contacting,
      BooleanSupplier admitting,
      BooleanSupplier unanswered,
      BooleanSupplier learning,
      Supplier<List<Refusal>> refusals,
      Function<Now, Map<String, Boolean>> listed) {
    this.discovery = discovery;
    this.startsEmpty = startsEmpty;
    this.contacting = contacting;
    this.admitting = admitting;
    this.unanswered = unanswered;
    this.learning = learning;
    this.refusals = refusals;
    this.listed = listed;
  }

  List<Refusal> refusals() {
    return refusals.get();
  }

  Map<String, Boolean> listed(Now now) {
    return listed.apply(now);
  }

  /** Returns a strategy without whose answer an empty node cannot know that it is the first. */
  @Nullable String unreadList() {
    return startsEmpty ? discovery.unreadList() : null;
  }

  boolean isLookupFailing() {
    return discovery.isFailing();
  }

  boolean isContacting() {
    return contacting.getAsBoolean();
  }

  boolean isLearning() {
    return learning.getAsBoolean();
  }

  /** Returns whether a first lookup, dial or greeting has no result yet. */
  boolean isSearching() {
    return discovery.isSearching() || isContacting() || admitting.getAsBoolean();
  }

  /** Returns whether a lookup or a dial has failed without showing that nobody is there. */
  boolean isSearchFailing() {
    return isLookupFailing() || unanswered.getAsBoolean();
  }
}
