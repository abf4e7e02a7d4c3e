import org.jspecify.annotations.NullMarked;

/**
 * A write-ahead log of byte records that survives process crashes and power loss. Independent of
 * the other modules.
 */
@NullMarked
@SuppressWarnings("module") // The exports name modules that are compiled later.
module dev.starling.journal {
  requires static transitive org.jspecify;

  exports dev.starling.journal to
      dev.starling.swarm,
      dev.starling.testkit;
}
