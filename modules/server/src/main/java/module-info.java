import org.jspecify.annotations.NullMarked;

/** The HTTP API, dashboard and metrics of any program that runs a node. */
@NullMarked
module dev.starling.server {
  requires transitive dev.starling.swarm;
  requires dev.starling.erldist;
  requires io.netty.buffer;
  requires io.netty.codec;
  requires io.netty.codec.http;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.transport;
  requires java.management;
  requires jdk.management;
  requires transitive micrometer.core;
  requires micrometer.registry.prometheus;
  requires static transitive org.jspecify;
  requires tools.jackson.core;

  exports dev.starling.server;
  exports dev.starling.server.backup;
  exports dev.starling.server.metrics;

  // Records of these packages are converted to values.
  opens dev.starling.server.http.endpoint to
      dev.starling.core;
  opens dev.starling.server.http.transport to
      dev.starling.core;
  opens dev.starling.server.http.view to
      dev.starling.core;
}
