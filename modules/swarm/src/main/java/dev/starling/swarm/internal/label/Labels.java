package dev.starling.swarm.internal.label;

import dev.starling.core.label.LabelExchange;
import dev.starling.core.label.LabelSnapshot;
import dev.starling.core.message.LabelKind;
import dev.starling.core.message.LabelRecord;
import dev.starling.core.port.Now;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.internal.loop.CoreAccess;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The labels of all live members, for any thread. A process has one instance, through which it
 * changes its own labels.
 */
public final class Labels {
  private final CoreAccess access;
  private final AtomicReference<LabelSnapshot> snapshot;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  /** Whether an input is on its way that announces the newest labels of this process. */
  private final AtomicBoolean announcing = new AtomicBoolean();

  /** Has the tags of this process once it no longer announces them. Written with the lock. */
  private volatile @Nullable LabelRecord withdrawn;

  /**
   * Call before the core gets its first input.
   *
   * @param tags the tags with which the process starts
   */
  public Labels(CoreAccess access, LabelExchange exchange, Map<String, String> tags, Now now) {
    LabelRecord own = exchange.snapshot().own();
    for (Map.Entry<String, String> tag : tags.entrySet()) {
      own = own.with(LabelKind.TAG, tag.getKey(), tag.getValue());
    }
    exchange.announce(now, own);
    this.access = access;
    this.snapshot = new AtomicReference<>(exchange.snapshot());
    exchange.listen(this::handleChanged);
  }

  /** Returns the current labels. Changes of this process are included when their call returns. */
  public LabelSnapshot snapshot() {
    return Objects.requireNonNull(snapshot.get());
  }

  /**
   * Adds or replaces a label of this process. Inputs that the caller submits afterwards find it in
   * the core, unless another thread changes labels at the same time.
   *
   * @throws IllegalArgumentException if it exceeds a limit of {@link LabelKind}; nothing changes
   */
  public void set(LabelKind kind, String name, String value) {
    change(kind, name, Objects.requireNonNull(value));
  }

  /** Removes a label of this process, if it exists. */
  public void remove(LabelKind kind, String name) {
    change(kind, name, null);
  }

  /**
   * Calls a listener after each input that has changed any label, also by making a member up or
   * down. It runs on the event loop, so it must be quick and must not run code of users.
   */
  public Subscription listen(Runnable listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  /** Returns the tags of a node. This process can still read those that it has withdrawn. */
  Map<String, String> tagsOf(String node) {
    LabelRecord record = snapshot().of(node);
    LabelRecord own = withdrawn;
    if (own != null && own.node().equals(node)) {
      record = own;
    }
    return record == null ? Map.of() : record.of(LabelKind.TAG);
  }

  /** Announces no tags from now on. Returns whether there were any. Call it once. */
  public synchronized boolean withdrawTags() {
    LabelRecord own = snapshot().own();
    withdrawn = own;
    own.of(LabelKind.TAG).keySet().forEach(key -> update(LabelKind.TAG, key, null));
    announce();
    return !own.of(LabelKind.TAG).isEmpty();
  }

  private void change(LabelKind kind, String name, @Nullable String value) {
    synchronized (this) {
      LabelRecord own = withdrawn;
      if (kind == LabelKind.TAG && own != null) {
        withdrawn = own.with(kind, name, value);
      } else {
        update(kind, name, value);
      }
    }
    announce();
  }

  private void update(LabelKind kind, String name, @Nullable String value) {
    snapshot.updateAndGet(
        current -> {
          LabelRecord own = current.own().with(kind, name, value);
          return own.equals(current.own()) ? current : new LabelSnapshot(own, current.others());
        });
  }

  private void announce() {
    if (announcing.compareAndSet(false, true)) {
      access.input(
          (core, now) -> {
            announcing.set(false);
            core.labels().announce(now, snapshot().own());
          });
    }
  }

  private void handleChanged(LabelSnapshot next) {
    snapshot.updateAndGet(
        current ->
            current.own().version() > next.own().version()
                ? new LabelSnapshot(current.own(), next.others())
                : next);
    listeners.forEach(access::afterInput);
  }
}
