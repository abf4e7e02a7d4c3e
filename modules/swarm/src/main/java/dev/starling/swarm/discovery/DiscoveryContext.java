package dev.starling.swarm.discovery;

import java.net.InetAddress;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.temporal.ChronoUnit;

/** Receives the results of a {@link DiscoveryStrategy}. Safe for use by multiple threads. */
public interface DiscoveryContext {
  /** The validity of nodes that are reported once, such as a static list of hosts. */
  Duration FOREVER = ChronoUnit.FOREVER.getDuration();

  /** Returns the full name of this node, {@code name@host}. */
  String localNode();

  /** Returns the address on which this node listens; the wildcard address if it listens on all. */
  InetAddress listenAddress();

  /** Returns the TCP port of EPMD, which is the same on all hosts. */
  default int epmdPort() {
    return 4_369;
  }

  /** Returns whether this node is a leaf. Nobody should dial it, so do not announce it. */
  default boolean isLeaf() {
    return false;
  }

  /**
   * Returns a code for {@code data} that only nodes with the cookie of this one can compute. Lets
   * nodes authenticate messages that they exchange before they are connected.
   *
   * @return 32 bytes, which {@link #isAuthentic} checks
   */
  byte[] authenticate(byte[] data);

  /**
   * Returns whether {@code code} is what {@link #authenticate} returns for {@code data} on a node
   * with the cookie of this one, or with the former one while the cookie is being replaced.
   */
  default boolean isAuthentic(byte[] data, byte[] code) {
    return MessageDigest.isEqual(authenticate(data), code);
  }

  /**
   * Reports a node that was found.
   *
   * @param node the full node name; a malformed name is ignored and reported as a problem
   * @param validFor how long the swarm tries to connect to the node unless it is reported again
   */
  void found(String node, Duration validFor);

  /**
   * Same as {@link #found(String, Duration)}, for a node that sent a packet itself.
   *
   * @param sourceAddress the source address of the packet, which is tried if the host part of the
   *     node name cannot be reached
   */
  default void found(String node, Duration validFor, InetAddress sourceAddress) {
    found(node, validFor);
  }

  /**
   * Reports that the strategy cannot find nodes. The problem lasts until {@link #succeeded} is
   * called. Existing connections are not affected.
   *
   * @param detail the cause in one line: what was requested, and what happened instead
   */
  void failed(String detail);

  /** Reports that a search succeeded, even if it found no node. Call this after every search. */
  default void succeeded() {}

  /**
   * Reports that the first search has begun. Until {@link #succeeded} or {@link #failed} is called,
   * at most for a minute, the node does not conclude that no swarm exists. Call it within {@link
   * DiscoveryStrategy#start}.
   */
  default void searching() {}
}
