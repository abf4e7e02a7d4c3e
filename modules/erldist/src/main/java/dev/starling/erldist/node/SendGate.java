package dev.starling.erldist.node;

import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.connection.contract.EncodedTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import io.netty.util.concurrent.EventExecutor;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Lets threads other than the event loop send over one connection. Blocks them while the connection
 * is not writable, just as Erlang suspends a process that sends to a busy distribution port.
 *
 * <p>Keeps the order of all signals between two processes: messages, links, monitors and exits.
 * Signals of other threads wait here behind the messages before them. A signal that the event loop
 * sends is queued here, too, if an earlier one of its sender still waits.
 *
 * <p>At most twice {@link #BATCH_SIZE} messages are queued here, so other threads can add one batch
 * while the event loop sends another. No message is passed on while the connection is above its
 * high-water mark. Large messages are encoded by the sending thread. Their total size, here and in
 * the connection, is limited separately; a single message may exceed that limit. This limit does
 * not block threads that send small messages.
 *
 * <p>The event loop is woken only once for all messages that are queued before it runs.
 */
final class SendGate {
  static final int BATCH_SIZE = 1_024;
  static final int DEFAULT_LARGE_BYTES = 64 << 20;

  private final Connection connection;
  private final AnomalyCounters anomalies;
  private final EventExecutor loop;

  /** Fair, so that smaller messages cannot keep the largest ones waiting forever. */
  private final Semaphore largeBytes;

  private final int maxLargeBytes;

  private final Queue<Entry> waiting = new ConcurrentLinkedQueue<>();

  /** One permit for each further message that may wait. Signals need none. */
  private final Semaphore space = new Semaphore(2 * BATCH_SIZE);

  private final AtomicBoolean closed = new AtomicBoolean();
  private final AtomicBoolean wakeUpScheduled = new AtomicBoolean();
  private final Runnable forward = this::forward;

  /** The sender of the signal that is being sent. Event loop only. */
  private @Nullable Pid running;

  /** Number of waiting signals that the event loop has queued. Event loop only. */
  private int ofEventLoop;

  /**
   * Permits of sent messages, which are returned together to wake senders less often. Event loop
   * only.
   */
  private int freed;

  private volatile boolean congested;

  private sealed interface Entry {
    /** Returns the sender; null if it is not known, because the peer needs no sender. */
    @Nullable Pid sender();
  }

  /**
   * @param encoded the encoded payload of a large message, otherwise null
   */
  private record Message(TupleTerm control, Term payload, @Nullable EncodedTerm encoded)
      implements Entry {
    @Override
    public @Nullable Pid sender() {
      return control.get(1) instanceof Pid pid ? pid : null;
    }
  }

  /** Any other signal. {@code send} runs on the event loop. */
  private record Signal(Pid sender, Runnable send, boolean isOfEventLoop) implements Entry {}

  /**
   * @param maxLargeBytes limit for the total size of queued large messages
   */
  SendGate(
      Connection connection, EventExecutor loop, AnomalyCounters anomalies, int maxLargeBytes) {
    this.maxLargeBytes = maxLargeBytes;
    this.largeBytes = new Semaphore(maxLargeBytes, true);
    this.connection = connection;
    this.loop = loop;
    this.anomalies = anomalies;
  }

  private int largeBytes(Message message) {
    return message.encoded == null ? 0 : Math.min(message.encoded.length(), maxLargeBytes);
  }

  /**
   * Queues a message for the event loop, and blocks while the queue is full.
   *
   * @return false if the connection is closed, or the thread was interrupted while it waited; the
   *     message is not sent then
   * @throws IllegalArgumentException if the message is large and nested too deeply
   */
  boolean handOver(TupleTerm control, Term payload) {
    Message message = new Message(control, payload, EncodedTerm.ifLarge(payload));
    return put(message) && wake();
  }

  /**
   * Runs {@code send} on the event loop, after everything that waits here. Does not wait for the
   * connection to be writable. Thread-safe.
   *
   * @return false if the event loop has shut down
   */
  boolean queue(Pid sender, Runnable send) {
    waiting.add(new Signal(sender, send, false));
    if (closed.get()) {
      return execute(this::runSignals);
    }
    return wake();
  }

  /** Same as {@link #queue}, for a signal of the event loop whose sender {@link #isHeldUp}. */
  void queueOnLoop(Pid sender, Runnable send) {
    waiting.add(new Signal(sender, send, true));
    if (++ofEventLoop > BATCH_SIZE) {
      // The event loop never waits. The connection limits the data that are not sent.
      while (ofEventLoop > 0 && sendNext()) {}
    }
    wake();
  }

  /**
   * Returns whether an earlier signal of a process waits here. Must be called on the event loop.
   */
  boolean isHeldUp(Pid sender) {
    return !sender.equals(running) && holds(sender);
  }

  /** Returns whether a signal of a process waits here. Thread-safe. */
  boolean holds(Pid sender) {
    for (Entry entry : waiting) {
      if (entry.sender() == null || sender.equals(entry.sender())) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether nothing waits here. Thread-safe. */
  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** Returns whether signals wait for the connection to be writable. Thread-safe. */
  boolean isCongested() {
    return congested;
  }

  /**
   * Queues a message when there is space. Returns false if the thread is interrupted or the
   * connection is closed.
   */
  @SuppressWarnings("ReferenceEquality") // Another thread may have queued an equal message.
  private boolean put(Message message) {
    int bytes = largeBytes(message);
    int acquired = 0;
    try {
      if (bytes > 0) {
        largeBytes.acquire(bytes);
        acquired = bytes;
      }
      space.acquire();
      if (!closed.get()) {
        waiting.add(message);
        // If the connection has closed meanwhile, nobody else would remove the message.
        if (!closed.get() || !waiting.removeIf(entry -> entry == message)) {
          return true;
        }
      }
      space.release();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    largeBytes.release(acquired);
    return false;
  }

  private boolean wake() {
    if (wakeUpScheduled.get() || !wakeUpScheduled.compareAndSet(false, true)) {
      return true;
    }
    return execute(forward);
  }

  private boolean execute(Runnable task) {
    try {
      loop.execute(task);
      return true;
    } catch (RejectedExecutionException e) {
      release();
      waiting.clear();
      return false;
    }
  }

  /** The connection is writable again. Must be called on the event loop. */
  void writable() {
    forward();
  }

  /**
   * The connection has ended. Drops the waiting messages and releases the blocked threads. Other
   * signals still run, because a monitor or link has to report that there is no connection. Must be
   * called on the event loop.
   */
  void close() {
    release();
    runSignals();
  }

  private void release() {
    if (closed.compareAndSet(false, true)) {
      space.release(Integer.MAX_VALUE / 2);
      largeBytes.release(Integer.MAX_VALUE / 2);
    }
  }

  private void runSignals() {
    for (Entry next = waiting.poll(); next != null; next = waiting.poll()) {
      if (next instanceof Signal signal) {
        run(signal);
      }
    }
  }

  /**
   * Passes queued messages to the connection while it is writable. Must be called on the event
   * loop.
   */
  private void forward() {
    // Reset before the queue is read, so that a thread that adds a message afterwards wakes the
    // event loop again.
    wakeUpScheduled.set(false);
    int forwarded = 0;
    while (forwarded < BATCH_SIZE && mayForward(waiting.peek())) {
      sendNext();
      forwarded++;
    }
    space.release(freed);
    freed = 0;
    congested = forwarded < BATCH_SIZE && !waiting.isEmpty();
    if (forwarded == BATCH_SIZE) {
      wake();
    }
  }

  private boolean mayForward(@Nullable Entry next) {
    return next instanceof Signal || (next != null && connection.isWritable());
  }

  /** Returns false if nothing waits. */
  private boolean sendNext() {
    Entry next = waiting.poll();
    if (next instanceof Signal signal) {
      run(signal);
    } else if (next instanceof Message message) {
      freed++;
      send(message);
    }
    return next != null;
  }

  private void run(Signal signal) {
    ofEventLoop -= signal.isOfEventLoop ? 1 : 0;
    Pid outer = running;
    running = signal.sender;
    try {
      signal.send.run();
    } catch (IllegalArgumentException e) {
      noteUndeliverable(e);
    } finally {
      running = outer;
    }
  }

  private void send(Message message) {
    EncodedTerm encoded = message.encoded;
    try {
      if (encoded == null) {
        connection.send(message.control, message.payload);
      } else {
        int bytes = largeBytes(message);
        connection.send(message.control, encoded, () -> largeBytes.release(bytes));
      }
    } catch (IllegalArgumentException e) {
      largeBytes.release(largeBytes(message));
      noteUndeliverable(e);
    }
  }

  private void noteUndeliverable(IllegalArgumentException e) {
    anomalies.report(
        Anomaly.UNDELIVERABLE,
        () -> "a message to " + connection.peer().node() + " is dropped: " + e.getMessage());
  }
}
