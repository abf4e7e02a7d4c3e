package dev.starling.testkit;

import dev.starling.erldist.callback.OffloadedFuture;
import dev.starling.erldist.support.Delays;
import dev.starling.testkit.world.SimulatedProcess;
import dev.starling.testkit.world.World;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Runs the dependent functions of a simulated node's stages, and lets virtual time pass while the
 * thread of the simulation waits for one. A wait that time cannot end fails, and says why.
 */
final class VirtualWaits implements OffloadedFuture.Driver {
  private static final Duration LONGEST = Duration.ofMinutes(10);
  private static final long STEP_NANOS = 1_000_000;

  /** A thread that is found in the same wait this often, a second apart, will stay there. */
  private static final int HANGING_SAMPLES = 3;

  private static final int MAX_WATCHED = 64;

  private final SimulatedProcess process;

  /** The latest stages that the program may have combined with {@code allOf} or the like. */
  private final List<CompletableFuture<?>> watched = new ArrayList<>();

  /** The thread that has last made the simulation work. */
  private volatile Thread simulation = Thread.currentThread();

  private volatile long inputs;
  private boolean sampling;

  VirtualWaits(SimulatedProcess process) {
    this.process = process;
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // Only the thread whose turn it is writes.
  void handleInput() {
    inputs++;
    if (!(Thread.currentThread() instanceof TaskThread)) {
      simulation = Thread.currentThread();
    }
  }

  @Override
  public void execute(Runnable function) {
    function.run();
  }

  @Override
  public boolean drive(CompletableFuture<?> stage, long timeoutNanos) {
    World world = process.world();
    long startNanos = world.eventQueue().nowNanos();
    long limitNanos = Math.min(timeoutNanos, LONGEST.toNanos());
    if (Thread.currentThread() instanceof TaskThread task) {
      task.sleepUntil(
          () -> stage.isDone() || world.eventQueue().nowNanos() - startNanos >= limitNanos);
    } else if (!Thread.currentThread().equals(simulation)) {
      return false;
    } else if (process.isHandling() || world.eventQueue().isRunning()) {
      throw new IllegalStateException(
          "a listener waits for a stage of %s, so virtual time cannot advance. Attach a function to the stage instead"
              .formatted(process.node()));
    } else {
      while (!stage.isDone() && world.eventQueue().nowNanos() - startNanos < limitNanos) {
        world.advance(Duration.ofNanos(STEP_NANOS));
      }
    }
    if (!stage.isDone() && limitNanos < timeoutNanos) {
      throw new IllegalStateException(
          "a stage of %s has not completed in %s minutes of virtual time%s"
              .formatted(
                  process.node(),
                  LONGEST.toMinutes(),
                  process.isPaused() ? "; resume the node first" : ""));
    }
    return true;
  }

  @Override
  public synchronized void handOut(CompletableFuture<?> stage) {
    watched.removeIf(CompletableFuture::isDone);
    if (watched.size() < MAX_WATCHED) {
      watched.add(stage);
    }
    if (!sampling) {
      sampling = true;
      sampleLater(new WeakReference<>(this), null, inputs, 0);
    }
  }

  /** Static, so that a swarm whose test has ended can be collected. */
  private static void sampleLater(
      WeakReference<VirtualWaits> self, @Nullable Object wait, long inputs, int samples) {
    var _ =
        Delays.after(
            Duration.ofSeconds(1),
            () -> {
              VirtualWaits waits = self.get();
              if (waits != null) {
                waits.sample(self, wait, inputs, samples);
              }
            });
  }

  /** The JDK's own combinations of stages tell nobody that a thread waits for them. */
  private void sample(
      WeakReference<VirtualWaits> self, @Nullable Object last, long lastInputs, int samples) {
    List<CompletableFuture<?>> open;
    synchronized (this) {
      watched.removeIf(CompletableFuture::isDone);
      open = List.copyOf(watched);
      sampling = !open.isEmpty();
    }
    if (open.isEmpty()) {
      return;
    }
    Object wait = LockSupport.getBlocker(simulation);
    boolean hangs =
        wait != null
            && wait.equals(last)
            && inputs == lastInputs
            && wait.getClass().getEnclosingClass() == CompletableFuture.class;
    if (hangs && samples + 2 >= HANGING_SAMPLES) {
      IllegalStateException why =
          new IllegalStateException(
              "the thread of the simulation waits for a combination of stages of %s, so virtual time cannot advance. Join each stage by itself, or call advanceUntil(future::isDone, limit) first"
                  .formatted(process.node()));
      open.forEach(stage -> stage.completeExceptionally(why));
    }
    sampleLater(self, wait, inputs, hangs ? samples + 1 : 0);
  }
}
