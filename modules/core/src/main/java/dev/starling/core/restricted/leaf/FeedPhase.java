package dev.starling.core.restricted.leaf;

/**
 * Where a leaf stands with the base that feeds it.
 *
 * <pre>
 * CHOOSING ─► Opening ─► Feeding
 *    │           ├─────► AWAITING_DISK
 *    ▼           └─────► MOVING
 *  IDLE
 * </pre>
 *
 * Each phase leads back to {@code CHOOSING} when it ends.
 */
sealed interface FeedPhase {
  /** The phases without a feed. */
  enum Paused implements FeedPhase {
    /** The present input ends with the choice of a base. */
    CHOOSING,

    /** No base can feed this leaf. Ends when a base offers, answers again, falls silent or goes. */
    IDLE,

    /**
     * The answer of the base would make the leaf set values aside, and its disk fails. A value must
     * not leave the store before its copy is on disk. Ends when the disk works, or like {@link
     * #IDLE} if that changes the choice.
     */
    AWAITING_DISK,

    /** A base has said that the stored data are of another swarm. Ends when they are set aside. */
    MOVING
  }

  /** The phases with a feed. They end with the next offer of its base, or with a better base. */
  sealed interface Open extends FeedPhase {
    Download download();

    /**
     * Returns whether the disk was failing when the feed began. The leaf may then have kept writes
     * that its grants forbid, so it must begin anew before it sends any.
     */
    boolean isProvisional();
  }

  /** The leaf has asked for a feed. */
  record Opening(Download download, boolean isProvisional) implements Open {}

  /** The base has answered, and data flow both ways. */
  record Feeding(Download download, Upload upload, boolean isProvisional) implements Open {}
}
