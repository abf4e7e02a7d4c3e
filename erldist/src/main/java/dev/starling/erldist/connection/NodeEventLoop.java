package dev.starling.erldist.connection;

import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * An event loop that reads its sockets regularly while tasks keep arriving. Netty's own loop runs
 * tasks for up to a second, and checks its deadline only every 64 tasks. A thread that keeps
 * submitting tasks would therefore delay all incoming messages.
 */
final class NodeEventLoop extends SingleThreadIoEventLoop {
  /** After running tasks for this long, the loop reads its sockets before it starts another one. */
  private static final long MAX_TASKS_NANOS = 2_000_000;

  private boolean limited;
  private long deadlineNanos;

  NodeEventLoop(IoEventLoopGroup group, Executor executor, IoHandlerFactory handlers) {
    super(group, executor, handlers);
  }

  /** Limits the time for tasks between socket reads. Shutdown uses the overload without a limit. */
  @Override
  protected boolean runAllTasks(long timeoutNanos) {
    limited = true;
    deadlineNanos = System.nanoTime() + MAX_TASKS_NANOS;
    try {
      return super.runAllTasks(timeoutNanos);
    } finally {
      limited = false;
    }
  }

  @Override
  protected @Nullable Runnable pollTask() {
    return limited && hasTasks() && System.nanoTime() - deadlineNanos > 0 ? null : super.pollTask();
  }
}
