package dev.starling.core.session;

import dev.starling.core.outbox.EarlierMessages;
import dev.starling.core.overlay.Durability;
import dev.starling.core.overlay.EarlierData;
import dev.starling.core.port.Home;
import dev.starling.core.port.Now;
import dev.starling.core.port.StateJournal;
import dev.starling.core.port.Timed;
import dev.starling.core.port.UnsentMessage;
import dev.starling.core.problem.Plural;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sets aside what a leaf has from an earlier swarm. Each step begins when the one before is on
 * disk. Only the last one changes the remembered swarm, together with the store, so after a power
 * cut the leaf either has moved completely or decides again.
 */
final class SettingAside implements Timed {
  /** Long, because each attempt on a full disk makes the journal refuse writes for a moment. */
  private static final long RETRY_NANOS = 30_000_000_000L;

  private final EarlierData data;
  private final EarlierMessages messages;
  private final Durability durability;
  private final Supplier<Home> changeHome;

  /** The next step; null while the disk works, and at the end. */
  private @Nullable Consumer<Now> next = this::saveMessages;

  private @Nullable Long failedNanos;
  private int savedValues;
  private int savedMessages;
  private boolean done;

  /**
   * Begins with the next call of {@link #advance}.
   *
   * @param changeHome puts the new swarm into all further images of the journal, and returns it
   */
  SettingAside(
      EarlierData data,
      EarlierMessages messages,
      Durability durability,
      Supplier<Home> changeHome) {
    this.data = data;
    this.messages = messages;
    this.durability = durability;
    this.changeHome = changeHome;
  }

  private void saveMessages(Now now) {
    if (messages.isEmpty()) {
      messages.sync(
          refusal -> next = refusal == null ? this::saveData : at -> retry(at, this::saveMessages));
    } else {
      messages.readBatch(batch -> next = at -> saveBatch(at, batch));
    }
  }

  private void saveBatch(Now now, List<UnsentMessage> batch) {
    store(
        now,
        new StateJournal.LeftMessages(batch),
        at -> {
          savedMessages += batch.size();
          messages.cancelBatch(at);
          saveMessages(at);
        });
  }

  private void saveData(Now now) {
    var writes = data.writes();
    savedValues = writes.size();
    if (savedValues == 0) {
      replaceStore(now);
    } else {
      store(now, new StateJournal.LeftValues(writes), this::replaceStore);
    }
  }

  private void replaceStore(Now now) {
    data.drop(now);
    Home home = changeHome.get();
    durability.storeEverything();
    // An image has no callback, but the entry behind it has.
    store(now, new StateJournal.HomeChanged(home), at -> done = true);
  }

  private void store(Now now, StateJournal.Entry entry, Consumer<Now> then) {
    durability.store(
        now,
        entry,
        new Durability.Callback() {
          @Override
          public void stored(Now at) {
            next = then;
          }

          @Override
          public void refused(Now at, String why) {
            retry(at, later -> store(later, entry, then));
          }
        });
  }

  private void retry(Now now, Consumer<Now> step) {
    failedNanos = now.nanos();
    next = step;
  }

  boolean isDone() {
    return done;
  }

  String summary() {
    return Plural.of(savedValues, "value") + " and " + Plural.of(savedMessages, "pending message");
  }

  @Override
  public void advance(Now now) {
    Consumer<Now> step = next;
    if (step != null && untilNextNanos(now) <= 0) {
      next = null;
      failedNanos = null;
      step.accept(now);
    }
  }

  @Override
  public long untilNextNanos(Now now) {
    if (next == null) {
      return Long.MAX_VALUE;
    }
    return failedNanos == null ? 0 : failedNanos + RETRY_NANOS - now.nanos();
  }
}
