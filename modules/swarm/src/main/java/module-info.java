import org.jspecify.annotations.NullMarked;

/** The API of Starling, which connects JVM and BEAM nodes to one swarm. */
@NullMarked
@SuppressWarnings("module") // The test kit and the starter are built after this module.
module dev.starling.swarm {
  requires transitive dev.starling.core;
  requires dev.starling.erldist;
  requires dev.starling.journal;
  requires java.logging;
  requires static transitive org.jspecify;
  requires static com.fasterxml.jackson.annotation;
  requires static tools.jackson.databind;

  exports dev.starling.swarm;
  exports dev.starling.swarm.discovery;
  exports dev.starling.swarm.jackson;
  exports dev.starling.swarm.internal to
      dev.starling.spring,
      dev.starling.testkit;
  exports dev.starling.swarm.internal.disk to
      dev.starling.testkit;
  exports dev.starling.swarm.internal.events to
      dev.starling.testkit;
  exports dev.starling.swarm.internal.guard to
      dev.starling.server,
      dev.starling.spring,
      dev.starling.testkit;
  exports dev.starling.swarm.internal.host to
      dev.starling.bucket4j,
      dev.starling.discovery,
      dev.starling.server,
      dev.starling.shedlock,
      dev.starling.spring,
      dev.starling.testkit;
  exports dev.starling.swarm.internal.label to
      dev.starling.testkit;
  exports dev.starling.swarm.internal.leader to
      dev.starling.testkit;
  exports dev.starling.swarm.internal.lock to
      dev.starling.testkit;
  exports dev.starling.swarm.internal.loop to
      dev.starling.testkit;
  exports dev.starling.swarm.internal.messaging to
      dev.starling.testkit;
  exports dev.starling.swarm.internal.outbox to
      dev.starling.testkit;
  exports dev.starling.swarm.internal.state to
      dev.starling.testkit;
  exports dev.starling.swarm.internal.text to
      dev.starling.testkit;
  exports dev.starling.swarm.internal.topic to
      dev.starling.testkit;
  exports dev.starling.swarm.internal.wire to
      dev.starling.testkit;

  uses dev.starling.swarm.discovery.DiscoveryProvider;
}
