package dev.starling.erldist.connection.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.concurrent.EventExecutor;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Lets the sockets of a fleet take turns. The event loop reads all ready sockets before it does
 * anything else, and with thousands of them that takes seconds on a small machine. Meanwhile no
 * call of the program and no answer of another base would be handled.
 *
 * <p>So a turn handles the input of only {@link #SOCKETS} leaves. That of the others waits here in
 * order of arrival, and a socket that brings more is paused. Must be used on the event loop.
 */
final class ReadTurns {
  static final int SOCKETS = 64;

  /** Beyond this, input is handled at once, however long the turn gets. */
  static final int MAX_BYTES = 8 << 20;

  private final EventExecutor loop;
  private final LongConsumer roundEnded;
  private final Runnable nextTurn = this::nextTurn;
  private final Set<Carrier> served = new HashSet<>();
  private final Map<Carrier, ByteBuf> waiting = new LinkedHashMap<>();
  private int waitingBytes;
  private boolean isScheduled;

  /** A round serves all that waited at its beginning. */
  private int leftInRound;

  private long roundNanos;

  /**
   * @param roundEnded gets the duration of each round, by which the node has been behind
   */
  ReadTurns(EventExecutor loop, LongConsumer roundEnded) {
    this.loop = loop;
    this.roundEnded = roundEnded;
  }

  /** Takes the bytes, unless the caller is to handle them now. */
  boolean defer(Carrier carrier, ByteBuf bytes) {
    if (!isScheduled) {
      isScheduled = true;
      loop.execute(nextTurn);
    }
    if (served.contains(carrier)) {
      return false;
    }
    if (waiting.isEmpty() && served.size() < SOCKETS) {
      served.add(carrier);
      return false;
    }
    if (bytes.readableBytes() > MAX_BYTES - waitingBytes) {
      serve(carrier);
      return false;
    }
    waitingBytes += bytes.readableBytes();
    waiting
        .computeIfAbsent(carrier, first -> Unpooled.buffer(bytes.readableBytes()))
        .writeBytes(bytes);
    return true;
  }

  /** Handles what waits of this socket, out of turn. */
  void serve(Carrier carrier) {
    ByteBuf bytes = waiting.remove(carrier);
    if (bytes != null) {
      waitingBytes -= bytes.readableBytes();
      carrier.readDeferred(bytes);
    }
  }

  private void nextTurn() {
    served.clear();
    if (leftInRound == 0 && !waiting.isEmpty()) {
      leftInRound = waiting.size();
      roundNanos = System.nanoTime();
    }
    if (leftInRound > 0) {
      for (int i = 0; i < SOCKETS && leftInRound > 0 && !waiting.isEmpty(); i++, leftInRound--) {
        serve(waiting.keySet().iterator().next());
      }
      if (leftInRound == 0 || waiting.isEmpty()) {
        leftInRound = 0;
        roundEnded.accept(System.nanoTime() - roundNanos);
      }
    }
    isScheduled = !waiting.isEmpty();
    if (isScheduled) {
      // Unlike a plain task, a timer runs only after the other sockets were read.
      var unused = loop.schedule(nextTurn, 0, TimeUnit.NANOSECONDS);
    }
  }
}
