package dev.starling.swarm;

import java.util.List;

/**
 * The result of {@link Swarm#leave}.
 *
 * @param missed what the node could not hand over to the nodes that stay, each in one line
 */
public record Handover(List<String> missed) {
  /** Nothing was missed. */
  public static final Handover COMPLETE = new Handover(List.of());

  public Handover {
    missed = List.copyOf(missed);
  }

  /** Returns whether nothing was missed. */
  public boolean isComplete() {
    return missed.isEmpty();
  }
}
