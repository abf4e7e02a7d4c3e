package dev.starling.swarm.internal.state;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.atomic.client.AtomicClient;
import dev.starling.core.atomic.client.OpenTransaction;
import dev.starling.core.message.AtomicMessage;
import dev.starling.core.message.AtomicMessage.Step;
import dev.starling.core.port.Now;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.CausalStore;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Has the function of a transaction run as often as its {@link OpenTransaction} asks. */
abstract class TransactionCall<R extends @Nullable Object> extends ResultCall<R> {
  /** Ends a run that has read the values of turns, and needs a further key. */
  private static final class NeedsSnapshot extends Error {
    private static final long serialVersionUID = 1L;

    NeedsSnapshot() {
      super(
          "this run of the transaction ends here, and the function runs again", null, false, false);
    }
  }

  private long waitNanos;

  /** The settings of the view with the strongest acknowledgement. */
  private volatile OverlayWrites acks;

  /** What the next run reads; null for a snapshot. */
  private volatile @Nullable Map<OverlayKey, Optional<Value.Dictionary>> turns;

  /** Belongs to the event loop. */
  private @Nullable OpenTransaction open;

  TransactionCall(NamedCollection node, Executor executor, Mode mode) {
    super(node, NO_PLACE, executor, mode);
    this.acks = node.writes();
  }

  /** Begins a run of the function. {@link Run#end} must follow, unless the call is given up. */
  abstract void begin(Run run);

  @Override
  final void start(long waitNanos) {
    this.waitNanos = waitNanos;
    if (admit(this, 0) != null) {
      begin(new Run(true));
    }
  }

  @Override
  final void turn(Value.@Nullable Dictionary present) {
    begin(new Run(false));
  }

  final OpenTransaction open(AtomicClient client, Now now) {
    if (open == null) {
      open = new OpenTransaction(now, client, this, waitNanos, values -> turns = values);
    }
    return open;
  }

  /** One run, and the state that it sees. */
  final class Run implements TransactionRun.Reads {
    final TransactionRun transaction = new TransactionRun(this);
    private final @Nullable Map<OverlayKey, Optional<Value.Dictionary>> held = turns;
    private final CausalStore<OverlayKey, Value.Dictionary> snapshot =
        data.index().snapshot().store();

    private final boolean isFirst;
    private volatile @Nullable Thread runner = Thread.currentThread();
    private boolean needsSnapshot;

    private Run(boolean isFirst) {
      this.isFirst = isFirst;
      thrown = null;
    }

    /** Sends what the run has read, and its writes unless it has set {@link #thrown}. */
    void end() {
      runner = null;
      List<Step> parts = transaction.parts(thrown == null);
      if (needsSnapshot) {
        submit((client, now) -> open(client, now).catchUp(now));
      } else if (isFirst && parts.isEmpty()) {
        TransactionCall.this.end(null);
      } else if (mayCommit(AtomicMessage.bytesOf(parts), parts.stream().anyMatch(Step::changes))) {
        submit((client, now) -> open(client, now).commit(now, parts));
      }
    }

    @Override
    public Value.@Nullable Dictionary of(NamedCollection view, SharedKey place) {
      if (!Thread.currentThread().equals(runner)) {
        throw new IllegalStateException(
            "use a Transaction only within its function, and on the thread that runs it");
      } else if (!view.index().equals(data.index())) {
        throw new IllegalArgumentException(
            "the " + view.describe() + " is of another node than the transaction");
      }
      Deciding.checkKeyOfTransaction(data.index(), place);
      OverlayKey id = place.toOverlayKey();
      if (held != null && !held.containsKey(id)) {
        needsSnapshot = true;
        throw new NeedsSnapshot();
      }
      guardAlso(view, id, isFirst || executor instanceof WaitingThread);
      if (view.writes().ack().compareTo(acks.ack()) > 0) {
        acks = view.writes();
      }
      Value.Dictionary entry =
          held == null ? snapshot.get(id) : held.getOrDefault(id, Optional.empty()).orElse(null);
      return SharedEntry.of(entry) == null ? null : entry;
    }
  }

  @Override
  OverlayWrites acks() {
    return acks;
  }

  @Override
  String subject() {
    return "the transaction";
  }

  @Override
  String refused(@Nullable String why) {
    return "cannot make the transaction: " + why;
  }
}
