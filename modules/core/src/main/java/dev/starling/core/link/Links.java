package dev.starling.core.link;

import dev.starling.core.message.Lane;
import dev.starling.core.message.Message;
import dev.starling.core.port.Now;

/** What protocols use of the {@link LinkScheduler}. Without a connection, calls have no effect. */
public interface Links {
  /** Sets the source of a lane, for all links. */
  void pullFrom(Lane lane, Source source);

  /** The source of a lane has something for a node. It is asked after this input, or later. */
  void wake(String node, Lane lane);

  /** Same as {@link #wake} for shared data that catch up. They rank below all other lanes. */
  void wakeBulk(String node);

  /** Asks the sources that are awake within this call, as long as the link has room. */
  void pull(Now now, String node);

  /** A message with a lifetime waits, so the lane asks for {@link Passing} until it is empty. */
  void letPass(String node, Lane lane);

  /** Returns the time on the clock of marks. */
  long clockMillis(Now now);

  /**
   * A message has arrived that left at this {@linkplain #clockMillis time of the neighbor}. Returns
   * by how many milliseconds an outage has made it late.
   */
  long handleDated(Now now, String node, long atMillis);

  /** Returns how long a message may wait for the other links of this node on a narrow channel. */
  long sharingMillis(String node, long bytes);

  /** Same as {@link #sharingMillis}, plus the time for the bytes of a message that leaves now. */
  long sendingMillis(String node, long bytes);

  /** Sends a small message with the next one that leaves anyway, such as a ping. */
  void sendLater(String node, Message message);

  /** Returns whether a part of a message of that lane has yet to leave. */
  boolean isWriting(String node, Lane lane);

  /** Returns how much a link takes at once without delaying others; 0 without a connection. */
  int pieceBytes(String node);

  /** Returns whether nothing waits for a link. */
  boolean isIdle(String node);

  /**
   * Returns the round trip to announce. On a crowded channel that is the shortest one, or each
   * queue would change the lists of links, which cause the next queue.
   */
  long steadyNanos(String node, long pingNanos);

  /** Sends a digest of links now that would wait for the next ping on a crowded channel. */
  void hurryDigest(String node);

  /** Returns whether a link shares a crowded channel. */
  boolean isCrowded(String node);

  /** See {@link dev.starling.core.port.Transport#checkListener}. */
  void checkListener(String node, long check);
}
