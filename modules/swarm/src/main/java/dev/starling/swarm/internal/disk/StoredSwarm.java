package dev.starling.swarm.internal.disk;

import dev.starling.core.port.Home;
import dev.starling.core.port.StateJournal;
import dev.starling.core.port.StateJournal.Image;
import dev.starling.crdt.VersionVector;
import dev.starling.erldist.callback.Advice;
import dev.starling.swarm.SwarmException;

/**
 * Keeps the data directory of one swarm out of another.
 *
 * @param name the swarm with which the node is configured; empty for none
 * @param former the swarm whose data it may bring along; empty for none
 * @param leaf whether it is a leaf, which sets the data of another swarm aside by itself
 */
public record StoredSwarm(String name, String former, boolean leaf) {
  /** Accepts each directory as it is. */
  public static final StoredSwarm ANY = new StoredSwarm("", "", true);

  /**
   * Returns the state with which the node starts. A directory that may change its swarm has none in
   * it, so the node names it as it names a new one.
   *
   * @throws SwarmException if the directory belongs to another swarm
   */
  public Image admit(Image kept) {
    String stored = kept.home().swarm();
    if (stored.isEmpty() || stored.equals(name)) {
      return kept;
    }
    if (stored.equals(former) || (!leaf && isUnused(kept))) {
      return kept.with(new StateJournal.HomeChanged(kept.home().named("")));
    }
    if (leaf || name.isEmpty()) {
      return kept;
    }
    throw new SwarmException(
        Advice.of(
            ("cannot use the data directory: it belongs to the swarm \"%s\", and its data would"
                    + " replace those of \"%s\". If the name is mistyped, correct it. To move this node,"
                    + " give it an empty directory. To rename the swarm, set formerSwarmName"
                    + " (--former-swarm) to \"%s\"")
                .formatted(stored, name, stored)));
  }

  /** A start with a mistyped name leaves nothing but that name. */
  private static boolean isUnused(Image kept) {
    Home home = kept.home();
    return home.bases().isEmpty()
        && home.lastReady() == null
        && kept.vote().voters() == null
        && kept.store().vector().equals(VersionVector.EMPTY);
  }
}
