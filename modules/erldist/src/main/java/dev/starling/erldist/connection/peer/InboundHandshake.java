package dev.starling.erldist.connection.peer;

import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.handshake.HandshakeException;
import dev.starling.erldist.connection.handshake.HandshakeHandler;
import dev.starling.erldist.connection.handshake.HandshakePeer;
import dev.starling.erldist.connection.handshake.HandshakeStatus;
import dev.starling.erldist.connection.handshake.Resumption;
import dev.starling.erldist.connection.handshake.TlsHandlers;
import dev.starling.erldist.connection.socket.Sockets;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A handshake in progress that a peer started. */
final class InboundHandshake implements HandshakeHandler.Listener {
  private final Channel channel;
  private final PeerTable table;
  private final SocketAddress address;
  private final int challenge;
  private final long acceptedNanos = System.nanoTime();

  /** The name that the peer sent; null until then. */
  private @Nullable String node;

  private boolean outsideCrowd;

  /**
   * @param challenge the number that the peer has to answer
   */
  InboundHandshake(Channel channel, PeerTable table, int challenge) {
    this.channel = channel;
    this.table = table;
    this.address = channel.remoteAddress();
    this.challenge = challenge;
  }

  @Nullable String node() {
    return node;
  }

  boolean isOutsideCrowd() {
    return outsideCrowd;
  }

  long ageNanos() {
    return System.nanoTime() - acceptedNanos;
  }

  int challenge() {
    return challenge;
  }

  SocketAddress address() {
    return address;
  }

  Object host() {
    return address instanceof InetSocketAddress internet ? internet.getAddress() : address;
  }

  HandshakeStatus answer(HandshakePeer peer) throws HandshakeException {
    node = peer.node();
    TlsHandlers tls = table.tls();
    if (tls != null) {
      tls.verifyDialing(channel, peer.node());
    }
    outsideCrowd = table.admission().isOutsideCrowd(peer.node());
    return table.answer(peer);
  }

  void close() {
    Sockets.close(channel);
  }

  /** Closes a caller that waits for its TLS handshake to begin, and tells it why. */
  void closeAsBusy() {
    var unused = channel.writeAndFlush(TlsHandlers.busyAlert());
    close();
  }

  @Override
  public void established(
      ChannelHandlerContext context, HandshakePeer peer, Resumption resumption, Duration took) {
    table.inboundEstablished(this, context, peer, resumption, took);
  }

  @Override
  public void failed(ChannelHandlerContext context, ConnectFailure failure, String message) {
    table.inboundFailed(this, failure, message);
  }
}
