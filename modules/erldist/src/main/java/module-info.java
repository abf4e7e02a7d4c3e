import org.jspecify.annotations.NullMarked;

/** An implementation of the Erlang distribution protocol for the JVM. Independent of the swarm. */
@NullMarked
@SuppressWarnings("module") // The exports name modules that are compiled later.
module dev.starling.erldist {
  requires transitive io.netty.buffer;
  requires transitive io.netty.common;
  requires transitive io.netty.transport;
  requires io.netty.codec;
  requires io.netty.handler;
  requires io.netty.transport.classes.epoll;
  requires io.netty.transport.unix.common;
  requires java.logging;
  requires java.naming;
  requires org.apache.commons.io;
  requires static transitive org.jspecify;

  exports dev.starling.erldist.bytes to
      dev.starling.discovery,
      dev.starling.server,
      dev.starling.swarm;
  exports dev.starling.erldist.callback to
      dev.starling.server,
      dev.starling.spring,
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.erldist.certificate to
      dev.starling.discovery,
      dev.starling.server,
      dev.starling.spring,
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.erldist.codec to
      dev.starling.discovery,
      dev.starling.server,
      dev.starling.spring,
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.erldist.connection;
  exports dev.starling.erldist.connection.contract to
      dev.starling.discovery,
      dev.starling.server,
      dev.starling.spring,
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.erldist.endpoint to
      dev.starling.swarm;
  exports dev.starling.erldist.epmd to
      dev.starling.discovery,
      dev.starling.server,
      dev.starling.spring,
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.erldist.input to
      dev.starling.discovery,
      dev.starling.server,
      dev.starling.spring,
      dev.starling.swarm;
  exports dev.starling.erldist.internal to
      dev.starling.discovery,
      dev.starling.server,
      dev.starling.spring,
      dev.starling.swarm;
  exports dev.starling.erldist.node to
      dev.starling.discovery,
      dev.starling.server,
      dev.starling.spring,
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.erldist.support to
      dev.starling.bucket4j,
      dev.starling.discovery,
      dev.starling.server,
      dev.starling.spring,
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.erldist.term to
      dev.starling.discovery,
      dev.starling.server,
      dev.starling.spring,
      dev.starling.swarm,
      dev.starling.testkit;
  exports dev.starling.erldist.tls;
}
