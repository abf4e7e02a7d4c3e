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
 * turns, lets this node {@linkplain #catchUp catch up}, and reads a snapshot again. So it does if
 * one of the turns may have been lost while it waited for the others.
 */
public final class OpenTransaction {
  private final AtomicClient client;
  private final AtomicCall call;
  private final Map<OverlayKey, Turn> turns = new LinkedHashMap<>();
  private final Consumer<@Nullable Map<OverlayKey, Optional<Value.Dictionary>>> values;

  /** The keys of the last run, in their order. */
  private List<OverlayKey> keys = List.of();

  private @Nullable Write unanswered;
  private @Nullable Places places;

  /** When it asked for the first of its turns. */
  private long askedNanos;

  /** For how long it keeps turns while it waits for a further one. */
  private long patienceNanos;

  /** Whether others have had a key for a whole such wait. The leader does not tell each one. */
  private boolean wasTaken;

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
    this.patienceNanos = client.leaseNanos() / 5;
    if (isOpen()) {
      call.begin(now, waitNanos == 0 ? AtomicClient.MOMENT_NANOS : waitNanos);
      client.transactions.put(call, this);
    }
  }

  private boolean isOpen() {
    return call.phase() != AtomicCall.Phase.ENDED;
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
    if (!inTurns && keys.stream().anyMatch(client.plainWrites()::isOpen)) {
      takeTurns(now); // They come after the plain writes that this node has made before.
      return;
    }
    List<Step> asked =
        parts.stream()
            .map(part -> turns.containsKey(part.key()) ? part.asking(Ask.SWAP) : part)
            .toList();
    send(now, new Write(false), asked, inTurns ? Ask.SWAP : Ask.TRY);
    if (inTurns) {
      giveTurnsBack(now); // They follow the write, so the next holder need not wait for a majority.
    }
  }

  /**
   * A run in turns needs a further key. After any confirmed read, this node has all earlier calls.
   * A read of the held keys also removes the expired entries that a snapshot would still show.
   */
  public void catchUp(Now now) {
    if (isOpen()) {
      List<Step> held =
          turns.values().stream()
              .map(turn -> Step.part(turn.key, turn.value, null).asking(Ask.SWAP))
              .toList();
      send(now, new Write(true), held, Ask.SWAP);
    }
  }

  private void send(Now now, Write next, List<Step> parts, Ask ask) {
    unanswered = next;
    long graceNanos = Math.min(call.waitNanos, AtomicClient.MOMENT_NANOS);
    long waitNanos = Math.max(call.waitEndNanos - now.nanos(), Math.max(1, call.limitWait(now, graceNanos)));
    client.writeWithoutTurn(now, next, waitNanos, new Decision(null, null, true, parts), ask);
  }

  private void takeTurns(Now now) {
    unanswered = null;
    giveTurnsBack(now);
    if (hasTime(now)) {
      places = new Places();
      if (client.park(now, places, call.waitEndNanos - now.nanos())) {
        client.room.request(places, keys.size());
      }
    }
  }

  private boolean hasTime(Now now) {
    if (call.waitEndNanos - now.nanos() <= 0) {
      String why = "other calls have changed its keys for the whole wait";
      fail(now, new LockException(LockException.Reason.TAKEN, why));
    }
    return isOpen();
  }

  private void takeNextTurn(Now now) {
    if (turns.size() == keys.size()) {
      runInTurns(now);
    } else if (hasTime(now)) {
      long leftNanos = call.waitEndNanos - now.nanos();
      long waitNanos = turns.isEmpty() ? leftNanos : Math.min(leftNanos, patienceNanos);
      Turn next = new Turn(keys.get(turns.size()));
      turns.put(next.key, next);
      client.request(now, next, waitNanos, true);
    }
  }

  /** A leader takes a turn from a silent holder after two fifths of the lease, without a word. */
  private void runInTurns(Now now) {
    boolean heldAtOnce =
        now.nanos() - askedNanos < client.leaseNanos() / 3
            && turns.values().stream().allMatch(client::trustsTurn);
    if (heldAtOnce || turns.size() == 1) {
      Map<OverlayKey, Optional<Value.Dictionary>> read = new HashMap<>();
      turns.forEach((key, turn) -> read.put(key, Optional.ofNullable(turn.value)));
      runAgain(read);
    } else {
      catchUp(now);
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
    if (places != null) {
      client.giveBack(now, places);
      client.room.release(places);
      places = null;
    }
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
    call.finish();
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
    protected void done(Now now, VersionVector written) {
      throw new AssertionError("it has made no write");
    }

    @Override
    protected void failed(RuntimeException why) {
      then(now -> fail(now, why));
    }
  }

  /** Waits for the {@link TurnRoom}. */
  private final class Places extends Part {
    Places() {
      super(AtomicMessage.NO_KEY);
    }

    @Override
    boolean isWanted() {
      return equals(places);
    }

    @Override
    protected void granted(Value.@Nullable Dictionary none) {
      then(now -> {
        client.giveBack(now, this);
        askedNanos = now.nanos();
        takeNextTurn(now);
      });
    }
  }

  /** Holds the turn of one key, and never writes. */
  private final class Turn extends Part {
    Value.@Nullable Dictionary value;
    boolean wasGranted;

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
      wasGranted = true;
      then(OpenTransaction.this::takeNextTurn);
    }

    /** The function of an update may have this key, and wait to read one of the earlier ones. */
    @Override
    protected void failed(RuntimeException why) {
      then(now -> {
        wasTaken |= why instanceof LockException e && e.reason() == LockException.Reason.TAKEN;
        boolean hasWaited = !wasGranted && now.nanos() - waitEndNanos >= 0;
        if (hasWaited && (waitEndNanos - call.waitEndNanos < 0 || wasTaken)) {
          patienceNanos *= 2;
          takeTurns(now);
        } else {
          fail(now, why);
        }
      });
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
