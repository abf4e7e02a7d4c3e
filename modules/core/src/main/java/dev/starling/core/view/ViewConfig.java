package dev.starling.core.view;

/**
 * Settings for a {@link PartialView}. All members need the same number of rings.
 *
 * @param maxFullMesh up to this number of nodes, all connect to each other. A swarm that was larger
 *     returns to a full mesh at half of this number
 * @param rings each ring gives a node two neighbors; 0 turns partial views off
 */
public record ViewConfig(int maxFullMesh, int rings) {
  public static final ViewConfig DEFAULT = new ViewConfig(32, 4);
  public static final ViewConfig OFF = new ViewConfig(Integer.MAX_VALUE, 0);

  public boolean isEnabled() {
    return rings > 0;
  }

  /** Returns whether a swarm that uses partial views is still large enough for them. */
  boolean isLarge(int nodes) {
    return nodes > maxFullMesh / 2;
  }
}
