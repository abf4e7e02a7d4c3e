package dev.starling.testkit.world;

import dev.starling.core.message.Message;
import dev.starling.core.port.Now;

/** Changes what each process of a {@link World} does, to show that the checks notice. */
public interface Tampering {
  /** Returns the time of the first input of a process that starts now. */
  default Now startOf(Now now) {
    return now;
  }

  /** Returns the message that a process sends instead of {@code message}. */
  default Message sent(SimulatedProcess from, String to, Message message) {
    return message;
  }
}
