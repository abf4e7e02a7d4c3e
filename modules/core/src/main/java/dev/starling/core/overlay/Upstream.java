package dev.starling.core.overlay;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.port.Now;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Takes the writes of a node that is no replica, and has another node make them. */
public interface Upstream {
  /**
   * Writes entries, or removes those with null. Returns false if there is nothing to do.
   *
   * @throws dev.starling.core.api.OverlayException if one is not accepted; nothing is changed then
   */
  boolean write(
      Now now, Map<OverlayKey, ? extends Value.@Nullable Dictionary> values, WriteCallback outcome);

  /** Waits until enough nodes have the last {@link #write}. */
  void awaitAck(Now now, Ack ack, Duration timeout, AckCallback outcome);

  /** Returns whether this process has compared its data with those of a replica. */
  boolean hasData();

  /** Returns whether a replica is connected. */
  boolean isConnected();

  /** Returns whether writes are on their way to a replica. */
  boolean isSending();

  /** Returns whether there are writes that no replica has confirmed. */
  boolean hasUnconfirmed();

  /** The program has written for the last time. */
  void handleLastWrite(Now now);
}
