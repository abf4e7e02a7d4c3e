package dev.starling.core.atomic.client;

import dev.starling.core.api.LockException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.AtomicMessage;
import dev.starling.core.message.AtomicMessage.Ask;
import dev.starling.core.message.AtomicMessage.Step;
import dev.starling.core.message.LeaseId;
import dev.starling.core.port.Now;
import dev.starling.crdt.VersionVector;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes a transaction through its runs. Each run ends in one write, which the leader makes if all
 * keys have the values that were read. After a conflict, the transaction takes the turns of these
 * keys, so that it is not starved, and in their order, so that there is no deadlock.
 *
 * <p><b>Invariant: a run sees only a state that has existed.</b> It reads either a snapshot of this
 * node, or values whose turns it has all at once. If it then needs a further key, it keeps the
 * turns, lets this node {@linkplain #catchUp catch up}, and reads a snapshot again.
 */
public final class OpenTransaction {
  private final AtomicClient client;
  private final AtomicCall call;
  private final long graceNanos;
  private final long endNanos;
  private final Map<OverlayKey, Turn> turns = new LinkedHashMap<>();
  private final Consumer<@Nullable Map<OverlayKey, Optional<Value.Dictionary>>> values;

  /** The keys of the last run, in their order. */
  private List<OverlayKey> keys = List.of();

  private @Nullable Write unanswered;

  /** Whether a node that leaves waits for it. */
  boolean marked;

  /**
   * Begins after the first run. The call is {@linkplain AtomicCall#granted granted} for each
   * further one, and is otherwise used as any other.
   *
   * @param values gets what the next run reads, just before the grant; null for a snapshot
   */
  public OpenTransaction(
      Now now,
      AtomicClient client,
      AtomicCall call,
      long waitNanos,
      Consumer<@Nullable Map<OverlayKey, Optional<Value.Dictionary>>> values) {
    this.client = client;
    this.call = call;
    this.values = values;
    call.briefEndNanos = now.nanos() + AtomicClient.MOMENT_NANOS;
    long mostNanos = call.limitWait(now, waitNanos == 0 ? AtomicClient.MOMENT_NANOS : waitNanos);
    this.graceNanos = Math.min(mostNanos, AtomicClient.MOMENT_NANOS);
    this.endNanos = now.nanos() + mostNanos;
    if (isOpen()) {
      client.transactions.put(call, this);
    }
  }

  private boolean isOpen() {
    return call.phase != AtomicCall.Phase.ENDED;
  }

  /**
   * A run has ended.
   *
   * @param parts one for each key that it has used, in the order of the keys
   */
  public void commit(Now now, List<Step> parts) {
    if (!isOpen()) {
      return;
    }
    keys = parts.stream().map(Step::key).toList();
    boolean inTurns = !turns.isEmpty() && turns.keySet().containsAll(keys);
    List<Step> asked =
        parts.stream()
            .map(part -> turns.containsKey(part.key()) ? part.asking(Ask.SWAP) : part)
            .toList();
    send(now, new Write(false), asked, inTurns ? Ask.SWAP : Ask.TRY);
    if (inTurns) {
      giveTurnsBack(now); // They follow the write, so the next holder need not wait for a majority.
    }
  }

  /** A run in turns needs a further key. After any confirmed read, this node has all calls. */
  public void catchUp(Now now) {
    if (isOpen()) {
      send(now, new Write(true), List.of(), Ask.TRY);
    }
  }

  private void send(Now now, Write next, List<Step> parts, Ask ask) {
    unanswered = next;
    long waitNanos = Math.max(endNanos - now.nanos(), graceNanos);
    client.writeWithoutTurn(now, next, waitNanos, new Decision(null, null, true, parts), ask);
  }

  private void takeTurns(Now now) {
    unanswered = null;
    giveTurnsBack(now);
    takeNextTurn(now);
  }

  private void takeNextTurn(Now now) {
    long leftNanos = endNanos - now.nanos();
    if (turns.size() < keys.size() && leftNanos <= 0) {
      fail(
          now,
          new LockException(
              LockException.Reason.TAKEN, "other calls have changed its keys for the whole wait"));
    } else if (turns.size() < keys.size()) {
      Turn next = new Turn(keys.get(turns.size()));
      turns.put(next.key, next);
      client.request(now, next, leftNanos, true);
    } else if (turns.values().stream().allMatch(client::trustsTurn)) {
      Map<OverlayKey, Optional<Value.Dictionary>> read = new HashMap<>();
      turns.forEach((key, turn) -> read.put(key, Optional.ofNullable(turn.value)));
      runAgain(read);
    } else {
      takeTurns(now); // The first keys may have changed under another leader.
    }
  }

  private void runAgain(@Nullable Map<OverlayKey, Optional<Value.Dictionary>> read) {
    unanswered = null;
    values.accept(read);
    call.granted(null);
  }

  private void giveTurnsBack(Now now) {
    List<Turn> all = List.copyOf(turns.values());
    turns.clear();
    all.forEach(turn -> client.giveBack(now, turn));
  }

  /** Ends it, unless its write was sent. It does not run again in any case. */
  void cancel(Now now, RuntimeException why) {
    if (unanswered == null || unanswered.catchesUp) {
      fail(now, why);
    } else {
      client.cancel(now, unanswered, why);
    }
  }

  private void fail(Now now, RuntimeException why) {
    end(now);
    call.failed(why);
  }

  private void end(Now now) {
    call.phase = AtomicCall.Phase.ENDED;
    client.transactions.remove(call);
    giveTurnsBack(now);
  }

  /** A call that the transaction makes. Its news wait until the client is between two steps. */
  private abstract class Part extends AtomicCall {
    Part(OverlayKey key) {
      super(key, Mode.USUAL);
    }

    abstract boolean isWanted();

    final void then(Consumer<Now> step) {
      client.later(now -> {
        if (isOpen() && isWanted()) {
          step.accept(now);
        }
      });
    }

    @Override
    protected final @Nullable RuntimeException refusal(Now now) {
      return call.refusal(now);
    }

    @Override
    protected final List<LeaseId> leases(Now now) {
      return call.leases(now);
    }

    @Override
    protected final boolean takeTurnBack() {
      return call.takeTurnBack();
    }

    @Override
    protected final void failed(RuntimeException why) {
      then(now -> fail(now, why));
    }
  }

  /** Holds the turn of one key, and never writes. */
  private final class Turn extends Part {
    Value.@Nullable Dictionary value;

    Turn(OverlayKey key) {
      super(key);
    }

    @Override
    boolean isWanted() {
      return equals(turns.get(key));
    }

    @Override
    protected void granted(Value.@Nullable Dictionary present) {
      value = present;
      then(OpenTransaction.this::takeNextTurn);
    }

    @Override
    protected void done(Now now, VersionVector written) {
      throw new AssertionError("it has made no write");
    }
  }

  /** The write of a run, or the read by which this node catches up. */
  private final class Write extends Part {
    final boolean catchesUp;

    Write(boolean catchesUp) {
      super(AtomicMessage.NO_KEY);
      this.catchesUp = catchesUp;
    }

    @Override
    boolean isWanted() {
      return equals(unanswered);
    }

    @Override
    boolean handlesConflict() {
      then(OpenTransaction.this::takeTurns);
      return true;
    }

    @Override
    protected void granted(Value.@Nullable Dictionary present) {
      throw new AssertionError("it has asked for no turn");
    }

    @Override
    protected void done(Now now, VersionVector written) {
      then(later -> {
        if (catchesUp) {
          runAgain(null);
        } else {
          end(later);
          call.done(later, written);
        }
      });
    }
  }
}
