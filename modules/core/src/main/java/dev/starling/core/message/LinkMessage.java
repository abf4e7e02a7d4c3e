package dev.starling.core.message;

import dev.starling.core.api.Right;
import org.jspecify.annotations.Nullable;

/** Messages that measure a link. See {@code docs/internals/protocols/links.md}. */
public sealed interface LinkMessage extends Message {
  @Override
  default @Nullable Right right() {
    return null;
  }

  @Override
  default Lane lane() {
    return Lane.SIGNAL;
  }

  /** Where the sender's traffic has lately filled a link, so that round trips take longer. */
  enum Load {
    NONE,
    /** On another link of the sender, which may use the same radio. */
    NEARBY,
    /** On this link. */
    HERE
  }

  /**
   * Marks a place in the stream of bytes, and asks for an immediate {@link Receipt}.
   *
   * @param atMillis when it was sent, on a clock of the sender that does not jump
   * @param load where traffic waits in the path
   * @param backlog where more waits to be sent than a window allows
   */
  record Mark(long number, long atMillis, Load load, Load backlog) implements LinkMessage {
    @Override
    public void check(MessageCheck check) {
      check.count("seq", number);
      check.count("at", atMillis);
    }
  }

  /**
   * Confirms all bytes up to a mark.
   *
   * @param atMillis when the mark arrived, on the same clock as the marks of its sender
   */
  record Receipt(long mark, long atMillis) implements LinkMessage {
    @Override
    public void check(MessageCheck check) {
      check.count("seq", mark);
      check.count("at", atMillis);
    }
  }
}
