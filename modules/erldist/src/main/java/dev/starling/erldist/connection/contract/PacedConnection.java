package dev.starling.erldist.connection.contract;

import dev.starling.erldist.term.Pid;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A connection whose owner decides when the fragments of large messages leave. Otherwise they leave
 * as fast as the kernel takes them, and fill every buffer on the path. Used on the event loop.
 */
public interface PacedConnection {

  /** Returns the number of bytes that are sent, or that nothing can overtake any more. */
  long streamBytes();

  /**
   * From now on, the large messages of some processes and all that these send after them wait for
   * {@link #release}. Those of the others leave by themselves.
   *
   * @param waiting told of a process whose messages begin to wait; must not call the connection
   */
  void hold(Predicate<Pid> senders, Consumer<Pid> waiting);

  /**
   * Writes about one fragment of one of these processes, which take turns.
   *
   * @param fragmentBytes the size of all fragments of a message that begins now
   * @return false if none of them has anything waiting
   */
  boolean release(Predicate<Pid> senders, int fragmentBytes);

  /**
   * Both ends watch the connection by other means. It then sends no ticks, and outlasts that much
   * silence. Zero restores the settings of the endpoint.
   */
  void allowSilence(Duration silence);

  /**
   * Tells whether the name of the peer seems to lead to it, also after the connection has ended.
   */
  BooleanSupplier isAtItsAddress();

  /**
   * Lets the owner space the attempts to resume. The first one after the loss of a socket does not
   * wait for it, because the peer gives up soon. Neither action may call the connection.
   *
   * @param interrupted runs when the socket is lost
   * @param notResumed runs after each failed attempt; the next one waits for {@code reconnect}
   */
  void leaveRetriesToOwner(Runnable interrupted, Runnable notResumed);

  /**
   * Tells the peer that this process exits in order, so that it logs no loss when the socket
   * closes. Until then the connection works, and resumes, as before.
   */
  void announceExit();

  /** Tells whether the peer has announced its exit, also after the connection has ended. */
  BooleanSupplier peerExits();

  /** From now on, small binaries of a process leave in short frames, which the peer must know. */
  void shortenBinaries(Pid sender);

  /** The peer must not be dialed. The connection still resumes if the peer dials. */
  void leaveDialsToPeer();

  /**
   * While the connection uses one of these addresses, it returns to an earlier one of the same
   * process when that is steady. Only the first call counts.
   *
   * @param step the shortest time between two probes
   */
  void preferInOrder(List<String> addresses, Duration step);

  /** Lowers the limits for one frame of the peer, and for all of its unfinished messages. */
  void limitUnfinished(int bytes);
}
