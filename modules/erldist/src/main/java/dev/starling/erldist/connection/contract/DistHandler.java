package dev.starling.erldist.connection.contract;

import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import org.jspecify.annotations.Nullable;

/**
 * Receives the events of a {@code DistEndpoint}, always on the event loop. For each connection,
 * {@code connected} is called once, then {@code received} and {@code lost} any number of times,
 * then {@code closed} once. When a connection is replaced, {@code closed} for the old one is called
 * before {@code connected} for the new one.
 *
 * <p>{@code closed} is also called when this side closes the connection, before {@link
 * Connection#close} or {@code DistEndpoint.disconnect} returns. An exception thrown by a handler is
 * logged and has no other effect.
 */
public interface DistHandler {
  void connected(Connection connection);

  void received(Connection connection, TupleTerm control, @Nullable Term payload);

  void closed(Connection connection, CloseReason reason);

  /**
   * An inbound message was dropped because it was too large, nested too deeply, or not a valid
   * term. The log has the details. The connection stays open.
   *
   * @param control the control message, or null if it could not be read either
   */
  default void lost(Connection connection, @Nullable TupleTerm control) {}

  /**
   * A node dialed this one, and the handshake failed. The name is what it said, and not proven.
   *
   * @param detail why, and from which address
   */
  default void turnedAway(String node, ConnectFailure failure, String detail) {}

  /** The connection became writable again after {@link Connection#isWritable()} was false. */
  default void writable(Connection connection) {}
}
