package dev.starling.erldist.epmd;

import io.netty.channel.Channel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A registration in an EPMD. It lasts as long as its socket is open. */
public final class EpmdRegistration {
  private final Channel channel;
  private final long creation;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  EpmdRegistration(Channel channel, long creation) {
    this.channel = channel;
    this.creation = creation;
    channel.closeFuture().addListener(closed -> ended.complete(null));
  }

  /**
   * Returns the creation that the EPMD assigned: unsigned 32 bits, or 16 bits from an old EPMD. For
   * information only: the EPMD reports it to no other node, so no peer compares it with the
   * creation in the handshake.
   */
  public long creation() {
    return creation;
  }

  /** Completes when either side has ended the registration. */
  public CompletionStage<Void> ended() {
    return ended;
  }

  /** Ends the registration. */
  public void close() {
    Channels.close(channel);
  }
}
