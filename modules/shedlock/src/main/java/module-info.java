import org.jspecify.annotations.NullMarked;

/** A lock provider for ShedLock, which the program must have as a dependency of its own. */
@NullMarked
module dev.starling.shedlock {
  requires transitive dev.starling.swarm;
  requires transitive net.javacrumbs.shedlock.core;
  requires static transitive org.jspecify;

  exports dev.starling.shedlock;
}
