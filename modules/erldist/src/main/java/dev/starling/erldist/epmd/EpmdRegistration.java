package dev.starling.erldist.epmd;

import io.netty.channel.Channel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A registration in an EPMD. It lasts as long as its socket is open. */
public final class EpmdRegistration {
  private final Channel channel;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  EpmdRegistration(Channel channel) {
    this.channel = channel;
    channel.closeFuture().addListener(closed -> ended.complete(null));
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
