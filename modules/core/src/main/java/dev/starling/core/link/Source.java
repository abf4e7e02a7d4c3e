package dev.starling.core.link;

import dev.starling.core.message.Lane;
import dev.starling.core.message.Message;
import dev.starling.core.port.Now;
import org.jspecify.annotations.Nullable;

/** A protocol that keeps what it has to send until a link has room for it. */
public interface Source {
  /**
   * Returns the next message of a lane, which leaves at once. After null, the source is not asked
   * again until it calls {@link Links#wake}.
   *
   * @param node the other end of the link
   * @param maxBytes the size that suits the link. A larger message travels in pieces
   */
  @Nullable Message poll(Now now, String node, Lane lane, int maxBytes);

  /** Returns a message that would expire if it waited for its turn; null if there is none. */
  default @Nullable Message pollPassing(Now now, String node, Passing turn) {
    return null;
  }
}
