import org.jspecify.annotations.NullMarked;

/**
 * Conflict-free replicated data types. Has no dependencies, reads no clock and starts no threads.
 */
@NullMarked
module dev.starling.crdt {
  requires static transitive org.jspecify;

  exports dev.starling.crdt;
}
