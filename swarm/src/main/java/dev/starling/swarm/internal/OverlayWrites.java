package dev.starling.swarm.internal;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Right;
import dev.starling.core.api.Value;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.overlay.WriteCallback;
import dev.starling.core.port.Now;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes writes to the shared state to the core, and reports their outcome.
 *
 * <p>If several calls of {@link #put} wait for the event loop, the core applies them in one step
 * (group commit). They then share the work that does not depend on the number of values: the entry
 * in the journal, the delta, and the snapshot for readers. No write ever waits for a later one.
 */
final class OverlayWrites {
  /** Maximum number of writes in a group. Limits the duration of one step of the event loop. */
  static final int MAX_GROUP = 64;

  private final CoreAccess loop;
  private final PendingCalls calls;

  /**
   * Creates an instance for the core that {@code loop} runs.
   *
   * @param calls tracks writes until they are complete
   */
  OverlayWrites(CoreAccess loop, PendingCalls calls) {
    this.loop = loop;
    this.calls = calls;
  }

  /** A write on the core. Throws if it is invalid; otherwise reports its outcome. */
  interface Action<T> {
    @Nullable T perform(TacticalOverlay overlay, Now now, WriteCallback outcome);
  }

  /**
   * Completes once the write is visible to readers and stored in the journal, if there is one.
   *
   * @param bytes size of the written values
   */
  <T> CompletionStage<T> write(long bytes, Action<T> action) {
    return submit(new AnyWrite<>(bytes, action));
  }

  /** Same as {@link #write} for one value. The write may become part of a group. */
  CompletionStage<Void> put(OverlayKey key, Value.Dictionary value) {
    Objects.requireNonNull(key.id(), "an id must not be null");
    return submit(new Put(key, Objects.requireNonNull(value, "a value must not be null")));
  }

  private <T> CompletionStage<T> submit(PendingWrite<T> write) {
    if (write.written.isDone()) {
      return write.written; // The node is closing.
    }
    loop.backlog().enter(write.bytes);
    if (!loop.input(write)) {
      loop.backlog().leave(write.bytes);
      calls.fail(write.written);
    }
    return write.written;
  }

  private static boolean mayWrite(SwarmCore core) {
    return core.sessions().ownRights().contains(Right.WRITE);
  }

  /** A write that counts toward the backlog until it is stored or refused. Only for the loop. */
  private abstract class PendingWrite<T> implements BiConsumer<SwarmCore, Now>, WriteCallback {
    final long bytes;
    final CompletableFuture<T> written = calls.open();
    private @Nullable T result;
    private boolean released;

    PendingWrite(long bytes) {
      this.bytes = bytes;
    }

    /** See {@link Action}. */
    abstract @Nullable T perform(TacticalOverlay overlay, Now now);

    @Override
    public void accept(SwarmCore core, Now now) {
      try {
        if (written.isDone()) {
          release();
        } else if (mayWrite(core)) {
          result = perform(core.overlay(), now);
        } else {
          refused(
              new OverlayException(
                  OverlayException.Reason.NOT_ALLOWED,
                  "this node may not write: its own rights do not grant it \"write\""));
        }
      } catch (Throwable e) {
        failed(e);
      }
    }

    @Override
    public void done() {
      release();
      loop.afterInput(() -> written.complete(result));
    }

    @Override
    public void refused(OverlayException why) {
      failed(why);
    }

    void failed(Throwable why) {
      release();
      written.completeExceptionally(why);
    }

    private void release() {
      if (!released) {
        released = true;
        loop.backlog().leave(bytes);
      }
    }
  }

  private final class AnyWrite<T> extends PendingWrite<T> {
    private final Action<T> action;

    AnyWrite(long bytes, Action<T> action) {
      super(bytes);
      this.action = action;
    }

    @Override
    @Nullable T perform(TacticalOverlay overlay, Now now) {
      return action.perform(overlay, now, this);
    }
  }

  /** A write of one value. Takes the writes behind it in the queue into a group. */
  private final class Put extends PendingWrite<Void> implements InputQueue.Mergeable {
    private final OverlayKey key;
    private final Value.Dictionary value;
    private @Nullable Group group;

    Put(OverlayKey key, Value.Dictionary value) {
      super(value.heapBytes());
      this.key = key;
      this.value = value;
    }

    @Override
    public boolean merge(Object next) {
      if (!(next instanceof Put put)) {
        return false;
      }
      if (group == null) {
        group = new Group(this);
      }
      return group.add(put);
    }

    @Override
    public void accept(SwarmCore core, Now now) {
      Group all = group;
      group = null;
      if (all == null) {
        super.accept(core, now);
      } else if (!all.tryToWrite(core, now)) {
        all.puts.forEach(put -> put.accept(core, now));
      }
    }

    @Override
    @Nullable Void perform(TacticalOverlay overlay, Now now) {
      overlay.put(now, key.kind(), key.id(), value, this);
      return null;
    }
  }

  /** Consecutive writes with different keys, so that listeners still receive each value. */
  private static final class Group implements WriteCallback {
    private final List<Put> puts = new ArrayList<>();
    private final Map<OverlayKey, Value.Dictionary> values = new LinkedHashMap<>();

    Group(Put first) {
      add(first);
    }

    /** Returns false if the group is full or has that key already. */
    boolean add(Put put) {
      return puts.size() < MAX_GROUP
          && values.putIfAbsent(put.key, put.value) == null
          && puts.add(put);
    }

    /**
     * Applies all writes or none. Returns false if one of them was canceled or is not accepted. The
     * caller then applies them one by one, so that each gets its own outcome.
     */
    boolean tryToWrite(SwarmCore core, Now now) {
      for (Put put : puts) {
        if (put.written.isDone()) {
          return false;
        }
      }
      if (!mayWrite(core)) {
        return false;
      }
      try {
        core.overlay().putAll(now, values, this);
      } catch (OverlayException notAccepted) {
        return false;
      } catch (Throwable e) {
        puts.forEach(put -> put.failed(e));
      }
      return true;
    }

    @Override
    public void done() {
      for (Put put : puts) {
        put.done();
      }
    }

    @Override
    public void refused(OverlayException why) {
      puts.forEach(put -> put.failed(why));
    }
  }
}
