package dev.starling.swarm;

/** Whether connections without TLS are possible, see {@link SwarmBuilder#tls}. */
public enum TlsMode {
  /** All connections use TLS, and both sides verify certificates. */
  REQUIRE,
  /**
   * Connections use TLS if both nodes have valid certificates, and continue without if not.
   * Protects against nobody, but lets the nodes of a running swarm change to TLS one by one.
   */
  PREFER
}
