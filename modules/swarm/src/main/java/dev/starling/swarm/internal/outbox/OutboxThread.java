package dev.starling.swarm.internal.outbox;

import dev.starling.erldist.support.Daemons;
import dev.starling.journal.DirectoryStorage;
import dev.starling.swarm.SwarmException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs the store in the folder {@code outbox} of a data directory. Its thread starts on demand. */
public final class OutboxThread implements OutboxDisk.Worker, AutoCloseable {
  private static final System.Logger LOG = System.getLogger("dev.starling.swarm");
  private static final long CLOSE_SECONDS = 10;
  private static final long INSPECTION_SECONDS = 5;
  private static final long READER_MILLIS = 250;
  private static final String SILENT_DISK = "the disk of the outbox does not answer";

  static final String FOLDER = "outbox";

  private final ScheduledThreadPoolExecutor executor =
      new ScheduledThreadPoolExecutor(
          1, Daemons.named("starling-outbox"), new ThreadPoolExecutor.DiscardPolicy());
  private final AtomicBoolean inspecting = new AtomicBoolean();
  private final OutboxDisk disk;

  private OutboxThread(Path directory, long limitBytes) {
    executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    this.disk =
        new OutboxDisk(
            DirectoryStorage.at(directory),
            () -> usableBytes(directory),
            OutboxLimits.forHeap(Runtime.getRuntime().maxMemory()).withLimit(limitBytes),
            this);
  }

  /**
   * Reads the outbox, if there is one.
   *
   * @param limitBytes 0 to derive the limit from the disk
   * @throws SwarmException if it cannot be read
   */
  public static OutboxThread open(Path dataDirectory, long limitBytes) {
    Path directory = dataDirectory.resolve(FOLDER);
    OutboxThread thread = new OutboxThread(directory, limitBytes);
    try {
      if (Files.exists(directory)) {
        thread.disk.open();
        thread.keepInspecting();
      }
      return thread;
    } catch (IOException | IllegalArgumentException e) {
      thread.close();
      String cause = e instanceof IOException ? "" : directory + " is from a later release: ";
      throw new SwarmException("cannot open the outbox: " + cause + e.getMessage(), e);
    }
  }

  /** A file system that tells no size, such as ramfs, sets no limit. */
  private static long usableBytes(Path directory) {
    File folder = directory.toAbsolutePath().toFile();
    File existing = folder.exists() ? folder : folder.getParentFile();
    long usable = existing.getUsableSpace();
    return usable == 0 && existing.getTotalSpace() == 0 ? Long.MAX_VALUE : usable;
  }

  private void keepInspecting() {
    if (!inspecting.getAndSet(true)) {
      var unused =
          executor.scheduleWithFixedDelay(
              disk::inspect, INSPECTION_SECONDS, INSPECTION_SECONDS, TimeUnit.SECONDS);
    }
  }

  @Override
  public void runForReader(Runnable task, CountDownLatch done) {
    runAfter(Duration.ZERO, task);
    try {
      var unused = done.await(READER_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void runAfter(Duration delay, Runnable task) {
    keepInspecting();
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

  /** Waits until the work that is due has been tried. The store stays open for other hooks. */
  public void drainForShutdown() {
    if (!inspecting.get()) {
      return; // The outbox was never used.
    }
    CountDownLatch done = new CountDownLatch(1);
    executor.execute(done::countDown);
    try {
      boolean answers =
          executor.isShutdown()
              ? executor.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)
              : done.await(CLOSE_SECONDS, TimeUnit.SECONDS);
      if (!answers) {
        // Logging has a hook of its own, which may have closed its handlers by now.
        System.err.println(SILENT_DISK);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    executor.shutdown();
    try {
      if (executor.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
        disk.close();
      } else {
        LOG.log(System.Logger.Level.WARNING, SILENT_DISK);
      }
    } catch (IOException e) {
      LOG.log(System.Logger.Level.WARNING, "cannot close the outbox: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
