package dev.starling.core.port;

import org.jspecify.annotations.Nullable;

/**
 * Connections to other nodes. Calls return immediately. Their results are later inputs to the core,
 * never made within the call.
 */
public interface Transport {
  /**
   * Connects to a node. The result is exactly one call of {@code SessionManager.handleConnected} or
   * {@code Connector.handleDialFailed}.
   */
  void dial(String node);

  /**
   * Dials a node beside its connection, and moves the connection to the new socket if that works
   * while the old one still does not. Nothing is lost then. A peer that cannot do that keeps its
   * socket for {@code down-after}, before a new connection replaces it. The result is exactly one
   * call of {@code Redials.handleRedialed}.
   *
   * @param quietNanos a connection that has received bytes within this time counts as working,
   *     unless its own bytes are known not to arrive
   */
  void redial(String node, long quietNanos);

  /** Closes the connection to a node, if there is one, after what was written to it. */
  void disconnect(String node);

  /**
   * Returns a writer for the current connection to a node. Without one, it drops what it is given.
   * {@link LinkWriter.Format#BUNDLES} is requested once, and lasts as long as the connection.
   */
  LinkWriter writer(String node, LinkWriter.Format format);

  /**
   * Returns the nanoseconds since anything was received from a node, including parts of a message;
   * {@link Long#MAX_VALUE} without a connection, or if that is not known.
   */
  default long silentNanos(String node) {
    return Long.MAX_VALUE;
  }

  /** Returns what watches the messages of the current connection to a node. */
  default MessageTap tap(String node) {
    return MessageTap.NONE;
  }

  /** Pings a plain BEAM node, as {@code net_adm:ping} does. */
  void pingBeam(String node, long sequence);

  /**
   * Asks whether a plain BEAM node has the process that takes messages. Only if it has none, the
   * result is a call of {@code CommsManager.handleNoListener}, before a later ping is answered.
   */
  default void checkListener(String node, long check) {}

  /** A connection with a pace sends no ticks, and may be silent until its node is down. */
  default void setPace(String node, @Nullable Pace pace) {}

  /**
   * Returns false if a node had dialed in for its last connection, and its name does not seem to
   * lead to it, as behind NAT.
   */
  default boolean wasAtItsAddress(String node) {
    return true;
  }

  /** Only the other end dials to resume the present connection to a node. */
  default void leaveDialsTo(String node) {}
}
