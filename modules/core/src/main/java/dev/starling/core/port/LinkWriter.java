package dev.starling.core.port;

import dev.starling.core.message.Lane;
import dev.starling.core.message.Message;

/** Writes to one connection. What is written in one turn of the event loop leaves together. */
public interface LinkWriter {
  /** What a node reads, and how it confirms bytes. */
  enum Format {
    /**
     * Gets the messages of users as {@code {swarm_msg, Body}}, and answers pings of {@code
     * net_kernel}. Also any node before its hello.
     */
    BEAM,
    /** One term for each message, on a connection that has no link: a refusal or a farewell. */
    TERMS,
    /** Reads bundles, and answers marks. */
    BUNDLES
  }

  /**
   * Writes a message, or begins to. Its lane must have no unfinished message.
   *
   * @param maxBytes a writer may exceed it with a message that it cannot divide
   * @return false if a part is left for {@link #resume}
   */
  boolean write(Message message, int maxBytes);

  /** Returns what is left of the unfinished message of a lane; 0 if nothing can pass it. */
  default int restBytes(Lane lane) {
    return 0;
  }

  /** Writes a whole message in a lane that has no unfinished one, while its own has a rest. */
  default void writeIn(Lane lane, Message message) {
    throw new UnsupportedOperationException();
  }

  /** Writes the next piece of the unfinished message of a lane. Returns whether it was the last. */
  default boolean resume(Lane lane, int maxBytes) {
    return true;
  }

  /**
   * Sets whether the connection leaves it to this writer when large Erlang messages are sent. That
   * includes <i>foreign</i> ones, such as calls and their results, which the core does not send.
   */
  default void holdLargeMessages(boolean hold) {}

  /** Writes the next piece of a foreign message. Returns false if none waits. */
  default boolean writeForeign() {
    return false;
  }

  /** Lets the peer read what was written so far, without waiting for the bytes that follow. */
  default void flush() {}

  /** Returns how many bytes were written so far, as they appear in the connection. */
  long writtenBytes();

  /** Returns how many of the written bytes the operating system has not accepted yet. */
  default long unsentBytes() {
    return 0;
  }

  /** Sets whether bytes on this link cost more than the processor time to save them. */
  default void setSlow(boolean slow) {}

  /** Sets whether a slow link compresses the {@linkplain Lane#isControl control lanes}, too. */
  default void setCompressingControl(boolean compressing) {}
}
