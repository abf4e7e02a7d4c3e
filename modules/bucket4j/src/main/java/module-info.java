import org.jspecify.annotations.NullMarked;

/** A back end for the rate limiter Bucket4j. */
@NullMarked
module dev.starling.bucket4j {
  requires transitive dev.starling.swarm;
  requires transitive io.github.bucket4j.core;
  requires dev.starling.erldist;
  requires static transitive org.jspecify;

  exports dev.starling.bucket4j;
}
