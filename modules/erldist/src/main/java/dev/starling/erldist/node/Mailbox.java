package dev.starling.erldist.node;

import dev.starling.erldist.bytes.BoundedQueue;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TermMemory;
import dev.starling.erldist.term.TupleTerm;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A process that queues its messages until a thread takes them. It traps exits: the queue also
 * receives {@code {'EXIT', Pid, Reason}} and {@code {'DOWN', Ref, process, Object, Reason}}, as in
 * Erlang. The capacity limits the number of messages, and {@link NodeLimits#maxWaitingBytes} limits
 * the memory of all mailboxes together. Messages beyond these limits are dropped and counted. To
 * handle messages in callbacks, use a {@link ProcessHandler} instead.
 */
public final class Mailbox implements AutoCloseable {
  private final NodeContext context;
  private final LocalProcess process;
  private final BoundedQueue<Term> queue;

  Mailbox(NodeCore core, int capacity) {
    this.context = core.context();
    this.queue = new BoundedQueue<>(capacity, context.messageMemory());
    this.process = core.spawn(new QueueingHandler());
  }

  /** Returns the process, which can be used to register names, link, monitor and send. */
  public LocalProcess process() {
    return process;
  }

  /**
   * Takes the oldest message. Waits up to {@code timeout} for one, and returns null if none
   * arrives.
   *
   * @throws IllegalStateException on the event loop, which delivers the messages and must not block
   */
  public @Nullable Term receive(Duration timeout) throws InterruptedException {
    if (context.loop().inEventLoop()) {
      throw new IllegalStateException("the event loop must not wait; use poll()");
    }
    return queue.poll(timeout.toNanos());
  }

  /** Takes the oldest message, or returns null if there is none. Never blocks. */
  public @Nullable Term poll() {
    return queue.poll();
  }

  /** Ends the process. Queued messages can still be taken. */
  @Override
  public void close() {
    process.exit(Atoms.NORMAL);
  }

  private final class QueueingHandler implements ProcessHandler {
    private static final Atom DOWN = Atom.of("DOWN");
    private static final Atom PROCESS = Atom.of("process");
    private static final Atom EXIT = Atom.of("EXIT");

    @Override
    public void message(LocalProcess self, Term message) {
      if (!queue.offer(message, TermMemory.bytes(message))) {
        context
            .anomalies()
            .report(Anomaly.LIMIT_REACHED, () -> "the mailbox of " + self + " is full");
      }
    }

    @Override
    public void down(LocalProcess self, Reference monitor, Term object, Term reason) {
      message(self, TupleTerm.of(DOWN, monitor, PROCESS, object, reason));
    }

    @Override
    public void exitSignal(LocalProcess self, Pid from, Term reason) {
      message(self, TupleTerm.of(EXIT, from, reason));
    }
  }
}
