package dev.starling.erldist.connection.loop;

import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * An event loop that divides its time between sockets and tasks, so that neither starves.
 *
 * <p>Netty's own loop runs tasks for up to a second, and checks its deadline only every 64 tasks. A
 * thread that keeps submitting tasks would therefore delay all incoming messages. This loop returns
 * to its sockets after 2 ms. If the sockets took longer than that, tasks get the same time, because
 * busy sockets would otherwise delay timers and let the queue grow without a limit.
 */
public final class NodeEventLoop extends SingleThreadIoEventLoop {
  private static final long MIN_TURN_NANOS = 2_000_000;

  private final @Nullable BusyPoll polling;

  /** Duration of the last I/O phase; 0 if no task was waiting when it began. */
  private long socketNanos;

  private boolean hadSocketEvents;
  private boolean limited;
  private long deadlineNanos;

  public NodeEventLoop(
      IoEventLoopGroup group,
      Executor executor,
      IoHandlerFactory handlers,
      @Nullable BusyPoll polling) {
    super(group, executor, FreshEvents.of(handlers));
    this.polling = polling;
  }

  boolean polls() {
    return polling != null;
  }

  @Override
  public boolean isIoType(Class<? extends IoHandler> type) {
    return ((FreshEvents) ioHandler()).type().equals(type);
  }

  @Override
  protected int runIo() {
    boolean maySleep = !hasTasks(); // Sleeping does not count as work.
    long start = maySleep ? 0 : System.nanoTime();
    int handled = super.runIo();
    socketNanos = maySleep ? 0 : System.nanoTime() - start;
    hadSocketEvents = handled > 0;
    return handled;
  }

  /** Limits the time for tasks between socket reads. Shutdown uses the overload without a limit. */
  @Override
  protected boolean runAllTasks(long timeoutNanos) {
    limited = true;
    deadlineNanos = System.nanoTime() + Math.max(MIN_TURN_NANOS, socketNanos);
    try {
      boolean ran = super.runAllTasks(timeoutNanos);
      if (polling != null && ran && !hadSocketEvents) {
        polling.ranOtherTask();
      }
      return ran;
    } finally {
      limited = false;
    }
  }

  @Override
  protected @Nullable Runnable pollTask() {
    return limited && hasTasks() && System.nanoTime() - deadlineNanos > 0 ? null : super.pollTask();
  }
}
