package dev.starling.erldist.connection;

import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * An event loop that reads its sockets regularly while tasks keep arriving. Netty's own loop runs
 * tasks for up to a second, and looks at the clock only after every 64 of them. A thread that keeps
 * submitting work would delay all answers of peers that long.
 */
final class NodeEventLoop extends SingleThreadIoEventLoop {
  /** After running tasks for this long, the loop reads its sockets before it starts another one. */
  private static final long MAX_TASKS_NANOS = 2_000_000;

  private boolean limited;
  private long deadlineNanos;

  NodeEventLoop(IoEventLoopGroup group, Executor executor, IoHandlerFactory handlers) {
    super(group, executor, handlers);
  }

  /** Netty calls this between two reads. At shutdown it runs all tasks through another method. */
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
