import org.jspecify.annotations.NullMarked;

/**
 * The swarm's protocols as pure state machines: no clock, no socket, no thread, no random source.
 */
@NullMarked
@SuppressWarnings("module") // The test kit is built after this module.
module dev.starling.core {
  requires transitive dev.starling.crdt;
  requires static transitive org.jspecify;

  exports dev.starling.core.api;
  exports dev.starling.core to
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.atomic to
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.atomic.client to
      dev.starling.swarm;
  exports dev.starling.core.comms to
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.config to
      dev.starling.server,
      dev.starling.spring,
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.dial to
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.grant to
      dev.starling.server,
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.label to
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.leaf to
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.lifecycle to
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.link to
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.lock to
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.lock.client to
      dev.starling.swarm;
  exports dev.starling.core.lock.data to
      dev.starling.swarm;
  exports dev.starling.core.lock.table to
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.mapping to
      dev.starling.server,
      dev.starling.spring,
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.message to
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.monitor to
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.outbox to
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.overlay to
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.overlay.catchup to
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.overlay.counter to
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.overlay.store to
      dev.starling.server,
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.port to
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.problem to
      dev.starling.server,
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.quorum to
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.register to
      dev.starling.server,
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.restricted to
      dev.starling.server;
  exports dev.starling.core.restricted.base to
      dev.starling.server,
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.restricted.leaf to
      dev.starling.server,
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.session to
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.slice to
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.time to
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.topic to
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.topology to
      dev.starling.server,
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.value to
      dev.starling.bucket4j,
      dev.starling.server,
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.core.view to
      dev.starling.swarm,
      dev.starling.testkit;
}
