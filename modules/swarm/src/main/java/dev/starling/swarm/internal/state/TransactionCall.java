package dev.starling.swarm.internal.state;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.atomic.client.AtomicClient;
import dev.starling.core.atomic.client.OpenTransaction;
import dev.starling.core.atomic.client.OpenTransaction.State;
import dev.starling.core.message.AtomicMessage;
import dev.starling.core.message.AtomicMessage.Step;
import dev.starling.core.port.Now;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Has the function of a transaction run as often as its {@link OpenTransaction} asks. */
abstract class TransactionCall<R extends @Nullable Object> extends ResultCall<R> {
  /** Ends a run that has read the value of its turn, and needs a further key. */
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

  /** What the next run reads. It keeps an old store, so it goes when that run begins. */
  private volatile @Nullable State next;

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
      begin(new Run(new State(data.index().snapshot().store()::get, null), true));
    }
  }

  @Override
  final void turn(Value.@Nullable Dictionary present) {
    State state = Objects.requireNonNull(next);
    next = null;
    begin(new Run(state, false));
  }

  final OpenTransaction open(AtomicClient client, Now now) {
    if (open == null) {
      open = new OpenTransaction(now, client, this, waitNanos, state -> next = state);
    }
    return open;
  }

  /** One run, and the state that it sees. */
  final class Run implements TransactionRun.Reads {
    final TransactionRun transaction = new TransactionRun(this);
    private final State state;
    private final boolean isFirst;
    private volatile @Nullable Thread runner = Thread.currentThread();
    private boolean needsSnapshot;

    private Run(State state, boolean isFirst) {
      this.state = state;
      this.isFirst = isFirst;
      thrown = null;
    }

    /** Sends what the run has read, and its writes unless it has set {@link #thrown}. */
    void end() {
      runner = null;
      List<Step> parts = transaction.parts(thrown == null);
      List<OverlayKey> written = parts.stream().filter(Step::changes).map(Step::key).toList();
      if (needsSnapshot) {
        submit((client, now) -> open(client, now).catchUp(now));
      } else if (isFirst && parts.isEmpty()) {
        TransactionCall.this.end(null);
      } else if (mayCommit(AtomicMessage.bytesOf(parts), written)) {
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
      if (state.only() != null && !id.equals(state.only())) {
        needsSnapshot = true;
        throw new NeedsSnapshot();
      }
      guardAlso(view, id, isFirst || executor instanceof WaitingThread);
      if (view.writes().ack().compareTo(acks.ack()) > 0) {
        acks = view.writes();
      }
      Value.Dictionary entry = state.entries().apply(id);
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
