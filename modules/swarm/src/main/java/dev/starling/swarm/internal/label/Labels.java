package dev.starling.swarm.internal.label;

import dev.starling.core.SwarmCore;
import dev.starling.core.grant.Grants;
import dev.starling.core.label.LabelExchange;
import dev.starling.core.label.LabelSnapshot;
import dev.starling.core.label.RestrictedLabels;
import dev.starling.core.message.LabelKind;
import dev.starling.core.message.LabelRecord;
import dev.starling.core.port.Now;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.internal.host.NotGrantedException;
import dev.starling.swarm.internal.host.TagHold;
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
  private final LabelExchange exchange;
  private final AtomicReference<LabelSnapshot> snapshot;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  /** Whether an input is on its way that announces the newest labels of this process. */
  private final AtomicBoolean announcing = new AtomicBoolean();

  /** Has the tags of this process while it does not announce them. Written with the lock. */
  private volatile @Nullable LabelRecord withdrawn;

  /** Set until the first tags are announced, or withdrawn for good. Written with the lock. */
  private volatile @Nullable TagHold hold;

  /** The grants under which the labels of this restricted leaf were last announced. */
  private @Nullable List<String> granted;

  /**
   * Call before the core gets its first input.
   *
   * @param tags the tags with which the process starts
   * @param hold null to announce them at once
   */
  public Labels(
      CoreAccess access,
      LabelExchange exchange,
      Map<String, String> tags,
      @Nullable TagHold hold,
      Now now) {
    LabelRecord bare = exchange.snapshot().own();
    LabelRecord tagged = withTags(bare, tags);
    exchange.announce(now, hold == null ? tagged : bare);
    this.withdrawn = hold == null ? null : tagged;
    this.hold = hold;
    this.access = access;
    this.exchange = exchange;
    this.snapshot = new AtomicReference<>(exchange.snapshot());
    exchange.listen(this::handleChanged);
  }

  private static LabelRecord withTags(LabelRecord record, Map<String, String> tags) {
    LabelRecord own = record;
    for (Map.Entry<String, String> tag : tags.entrySet()) {
      own = own.with(LabelKind.TAG, tag.getKey(), tag.getValue());
    }
    return own;
  }

  /** Call once the core takes inputs. */
  public void start() {
    TagHold until = hold;
    if (until != null) {
      until.onRelease(this::announceHeldTags);
    }
  }

  /** Call this periodically. */
  public void checkHold() {
    TagHold until = hold;
    if (until != null && !tagsOf(snapshot().own().node()).isEmpty()) {
      until.releaseIfStalled();
    }
  }

  /** The program uses tags, perhaps to await a node that awaits this one. */
  public void endHold() {
    TagHold until = hold;
    if (until != null) {
      announceHeldTags(); // Another thread may be in the middle of the release.
      until.release();
    }
  }

  private void announceHeldTags() {
    synchronized (this) {
      if (hold == null) {
        return;
      }
      // In one step, so that nobody sees a part of them.
      Map<String, String> tags = Objects.requireNonNull(withdrawn).of(LabelKind.TAG);
      snapshot.updateAndGet(
          current -> new LabelSnapshot(withTags(current.own(), tags), current.others()));
      withdrawn = null;
      hold = null;
    }
    announce();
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
    Grants grants = ownGrants();
    if (grants != null) {
      if (kind == LabelKind.TAG && !grants.mayTag(name)) {
        throw new NotGrantedException("tag: " + Grants.lacking("tag:" + name));
      }
      LabelRecord next = snapshot().own().with(kind, name, value);
      if (!RestrictedLabels.bounded(next).of(kind).equals(next.of(kind))) {
        throw new IllegalArgumentException(name + ": " + RestrictedLabels.LIMITS);
      }
    }
    change(kind, name, Objects.requireNonNull(value));
  }

  /** Returns the grants of this node; null unless it is a restricted leaf. */
  public @Nullable Grants ownGrants() {
    return exchange.ownGrants();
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

  /** Returns the tags of a node. This process can still read those that it does not announce. */
  Map<String, String> tagsOf(String node) {
    LabelRecord record = snapshot().of(node);
    if (isSelf(node)) {
      synchronized (this) {
        record = withdrawn != null ? withdrawn : snapshot().own();
      }
    }
    return record == null ? Map.of() : record.of(LabelKind.TAG);
  }

  boolean isSelf(String node) {
    return snapshot().own().node().equals(node);
  }

  /** Announces no tags from now on. Returns whether there were any. Call it once. */
  public synchronized boolean withdrawTags() {
    LabelRecord own = snapshot().own();
    withdrawn = hold == null ? own : withdrawn;
    hold = null;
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
    if (kind == LabelKind.TAG) {
      endHold();
    }
    announce();
  }

  private void update(LabelKind kind, String name, @Nullable String value) {
    snapshot.updateAndGet(current -> {
      LabelRecord own = current.own().with(kind, name, value);
      return own.equals(current.own()) ? current : new LabelSnapshot(own, current.others());
    });
  }

  private void announce() {
    if (announcing.compareAndSet(false, true)) {
      access.input((core, now) -> {
        announcing.set(false);
        announceNow(core, now);
      });
    }
  }

  /** Passes the newest labels of this process to the core. Only for the event loop. */
  public synchronized void announceNow(SwarmCore core, Now now) {
    core.labels().announce(now, snapshot().own());
  }

  private void handleChanged(LabelSnapshot next) {
    snapshot.updateAndGet(current ->
        current.own().version() > next.own().version()
            ? new LabelSnapshot(current.own(), next.others())
            : next);
    listeners.forEach(access::afterInput);
    Grants grants = ownGrants();
    if (grants != null && !grants.words().equals(granted)) {
      granted = grants.words();
      access.afterInput(this::renew);
    }
  }

  /** Only a new version carries the effect of new grants to nodes that have no rights file. */
  private void renew() {
    snapshot.updateAndGet(current -> {
      LabelRecord own = current.own();
      return own.labels().isEmpty()
          ? current
          : new LabelSnapshot(
              new LabelRecord(own.node(), own.creation(), own.version() + 1, own.labels()),
              current.others());
    });
    announce();
  }
}
