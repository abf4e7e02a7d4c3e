package dev.starling.swarm.internal.outbox;

import dev.starling.journal.DirectoryStorage;
import dev.starling.swarm.SwarmException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Runs the store in the folder {@code outbox} of a data directory. Its thread starts on demand. */
public final class OutboxThread implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger("dev.starling.swarm");
  private static final long CLOSE_SECONDS = 10;

  private final ScheduledThreadPoolExecutor executor =
      new ScheduledThreadPoolExecutor(
          1, OutboxThread::newThread, new ThreadPoolExecutor.DiscardPolicy());
  private final OutboxDisk disk;

  private OutboxThread(Path directory) {
    executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    this.disk =
        new OutboxDisk(
            DirectoryStorage.at(directory),
            OutboxLimits.forHeap(Runtime.getRuntime().maxMemory()),
            this::runAfter);
  }

  /**
   * Reads the outbox, if there is one.
   *
   * @throws SwarmException if it cannot be read
   */
  public static OutboxThread open(Path dataDirectory) {
    Path directory = dataDirectory.resolve("outbox");
    OutboxThread thread = new OutboxThread(directory);
    try {
      if (Files.exists(directory)) {
        thread.disk.open();
      }
      return thread;
    } catch (IOException | IllegalArgumentException e) {
      thread.close();
      String cause = e instanceof IOException ? "" : directory + " is from a later release: ";
      throw new SwarmException("cannot open the outbox: " + cause + e.getMessage(), e);
    }
  }

  private static Thread newThread(Runnable task) {
    Thread thread = new Thread(task, "starling-outbox");
    thread.setDaemon(true);
    return thread;
  }

  private void runAfter(Duration delay, Runnable task) {
    Runnable logged =
        () -> {
          try {
            task.run();
          } catch (RuntimeException | Error e) {
            LOG.log(System.Logger.Level.ERROR, "the outbox has failed", e);
            disk.handleError(e);
          }
        };
    var unused = executor.schedule(logged, delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  public OutboxDisk disk() {
    return disk;
  }

  @Override
  public void close() {
    executor.shutdown();
    try {
      if (executor.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
        disk.close();
      } else {
        LOG.log(System.Logger.Level.WARNING, "the disk of the outbox does not answer");
      }
    } catch (IOException e) {
      LOG.log(System.Logger.Level.WARNING, "cannot close the outbox: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
