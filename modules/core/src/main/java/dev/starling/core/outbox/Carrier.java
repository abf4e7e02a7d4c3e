package dev.starling.core.outbox;

import dev.starling.core.comms.OutboxChannel;
import dev.starling.core.message.StoredMessage;
import dev.starling.core.port.Now;
import org.jspecify.annotations.Nullable;

/** A way to bring the messages of a window to a process. Used only while there is a path. */
interface Carrier {
  /** Does what is due. Returns whether {@link #poll} has something. */
  boolean pump(Now now, OutboxChannel.Path path);

  /** Returns the next message for the link; null if there is none. */
  default @Nullable StoredMessage poll(Now now, int maxBytes) {
    return null;
  }

  /** Returns false if the receiver has lost its state, so that a new carrier is needed. */
  default boolean handleAnswer(Now now, StoredMessage.Answer answer) {
    return true;
  }

  /** What was sent so far may be lost. */
  default void handlePathChanged(Now now) {}

  /** A message that has left was canceled, or has expired. */
  void withdraw(Now now, Pending message);

  /** Returns whether another carrier could overtake a message of this one. */
  default boolean isBusy() {
    return false;
  }
}
