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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes a transaction through its runs. Each run ends in one write, which the leader makes if all
 * keys have the values that were read. If this node knows better already, the transaction takes the
 * turns of its keys here, and runs on the results of those before it. After a conflict, it takes
 * them at the leader, so that it is not starved. It does so in their order, against deadlocks.
 *
 * <p><b>Invariant: a run sees one state of this node, or the value of a single key.</b> It never
 * combines the values of turns, since the leader can take one away without a word. If they differ
 * from that state, this node first {@linkplain #catchUp catches up}.
 */
public final class OpenTransaction {
  /**
   * What a run reads.
   *
   * @param only the one key that it may read; null for all
   */
  public record State(
      Function<OverlayKey, Value.@Nullable Dictionary> entries, @Nullable OverlayKey only) {}

  private final AtomicClient client;
  private final AtomicCall call;
  private final Map<OverlayKey, Turn> turns = new LinkedHashMap<>();
  private final Consumer<State> states;

  /** The parts of the last run, and the keys of the one before it. */
  private List<Step> parts = List.of();

  private List<OverlayKey> earlier = List.of();

  /** The keys whose turns it takes, in their order, and those for which it asks the leader. */
  private List<OverlayKey> keys = List.of();

  private List<OverlayKey> contested = List.of();

  /** The keys that the last run has read from open writes of this node. */
  private List<OverlayKey> followed = List.of();

  private int conflicts;
  private @Nullable Write unanswered;
  private @Nullable Places places;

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
   * @param states gets what the next run reads, just before the grant
   */
  public OpenTransaction(
      Now now, AtomicClient client, AtomicCall call, long waitNanos, Consumer<State> states) {
    this.client = client;
    this.call = call;
    this.states = states;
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
   * @param parts one for each key that it has used, in the order of their use
   */
  public void commit(Now now, List<Step> parts) {
    if (!isOpen()) {
      return;
    }
    earlier = this.parts.stream().map(Step::key).toList();
    this.parts = parts;
    if (parts.stream().anyMatch(part -> !turns.containsKey(part.key()) && isBlocked(part))) {
      takeTurns(now);
      return;
    }
    followed = parts.stream().map(Step::key).filter(client.own::changes).toList();
    // A turn from the leader has brought the survey, and only a swap is ahead of that turn's end.
    Ask ask = turnsFromLeader().isEmpty() ? Ask.TRY : Ask.SWAP;
    send(
        now,
        new Write(false),
        parts.stream().sorted(Comparator.comparing(Step::key)).toList(),
        ask);
    client.own.add(this, parts);
    for (Step part : parts) {
      Turn turn = turns.get(part.key());
      if (turn != null) {
        turn.value = new Decision(part.read(), part.value(), true).after();
      }
    }
    giveTurnsBack(now); // They follow the write, so the next holder need not wait for a majority.
  }

  private boolean isBlocked(Step part) {
    return client.isBusy(part.key()) || !client.own.holds(part);
  }

  /**
   * A key can follow from one that was used before it, as an entry does from a counter. To hold the
   * entry while waiting for the counter would fail the holder of that, who needs the same entry. So
   * it takes the keys that two runs have in common, or else those that it has used in their order.
   * A key that all only read, such as a setting, stays free unless it seems to be the obstacle.
   */
  private List<OverlayKey> chooseKeys() {
    boolean takesAll = conflicts > 1 || parts.stream().noneMatch(Step::changes);
    List<OverlayKey> common = new ArrayList<>();
    List<OverlayKey> ascending = new ArrayList<>();
    for (Step part : parts) {
      OverlayKey key = part.key();
      if (takesAll || part.changes() || keys.contains(key) || isBlocked(part)) {
        if (earlier.contains(key)) {
          common.add(key);
        } else if (ascending.isEmpty() || key.compareTo(ascending.getLast()) > 0) {
          ascending.add(key);
        }
      }
    }
    return common.isEmpty() ? ascending : common.stream().sorted().toList();
  }

  /**
   * Each turn from the leader costs a round trip, so after its first conflict it asks only for the
   * likely cause. Those that have followed one write, and failed together, then share that turn.
   */
  private List<OverlayKey> chooseContested() {
    Stream<OverlayKey> written = parts.stream().filter(Step::changes).map(Step::key);
    return keys.stream()
        .filter(followed::contains)
        .findFirst()
        .or(() -> written.filter(client.own::wasBehind).findFirst())
        .map(List::of)
        .orElse(keys);
  }

  private List<Turn> turnsFromLeader() {
    return turns.values().stream().filter(turn -> turn.isFromLeader).toList();
  }

  /**
   * This node lacks what a turn has brought. After any confirmed read, it has all earlier calls. A
   * read of the held keys also removes the expired entries that it would still show.
   */
  public void catchUp(Now now) {
    if (isOpen()) {
      List<Step> held =
          turnsFromLeader().stream().map(it -> Step.part(it.key, it.value, null)).toList();
      send(now, new Write(true), held, Ask.SWAP);
    }
  }

  private void send(Now now, Write next, List<Step> parts, Ask ask) {
    unanswered = next;
    long graceNanos = Math.min(call.waitNanos, AtomicClient.MOMENT_NANOS);
    long waitNanos =
        Math.max(call.waitEndNanos - now.nanos(), Math.max(1, call.limitWait(now, graceNanos)));
    client.writeWithoutTurn(now, next, waitNanos, new Decision(null, null, true, parts), ask);
  }

  private void takeTurns(Now now) {
    unanswered = null;
    giveTurnsBack(now);
    keys = chooseKeys();
    if (conflicts == 0) {
      takeNextTurn(now);
    } else if (hasTime(now)) {
      contested = conflicts > 1 ? keys : chooseContested();
      keys = Stream.concat(keys.stream(), contested.stream()).distinct().sorted().toList();
      places = new Places();
      if (client.park(now, places, call.waitEndNanos - now.nanos())) {
        client.room.request(places, contested);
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

  private void runInTurns(Now now) {
    var entries = client.own.state();
    List<Turn> held = turnsFromLeader();
    if (held.stream().allMatch(turn -> Objects.equals(turn.value, entries.apply(turn.key)))) {
      runAgain(new State(entries, null));
    } else if (parts.size() == 1) {
      Value.Dictionary value = held.getFirst().value;
      runAgain(new State(_ -> value, keys.getFirst()));
    } else {
      catchUp(now);
    }
  }

  private void runAgain(State state) {
    unanswered = null;
    states.accept(state);
    call.granted(null);
  }

  private void giveTurnsBack(Now now) {
    List<Turn> all = List.copyOf(turns.values());
    turns.clear();
    all.forEach(turn -> client.giveBack(now, turn, turn.value));
    if (places != null) {
      client.giveBack(now, places, null);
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
    client.own.remove(this);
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
        contested = client.room.keysOf(this);
        client.giveBack(now, this, null);
        takeNextTurn(now);
      });
    }
  }

  /** Holds the turn of one key, and never writes. */
  private final class Turn extends Part {
    Value.@Nullable Dictionary value;
    boolean wasGranted;
    boolean isFromLeader;

    Turn(OverlayKey key) {
      super(key);
    }

    @Override
    boolean isWanted() {
      return equals(turns.get(key));
    }

    @Override
    boolean isOfTransaction() {
      return true;
    }

    @Override
    boolean needsLeader() {
      return contested.contains(key);
    }

    @Override
    protected void granted(Value.@Nullable Dictionary present) {
      value = present;
      wasGranted = true;
      isFromLeader = client.isPlaced(this);
      if (isFromLeader) {
        client.own.noteTurn(key, present);
      }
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
      conflicts++;
      client.own.remove(OpenTransaction.this);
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
          runAgain(new State(client.own.state(), null));
        } else {
          end(later);
          call.done(later, written);
        }
      });
    }
  }
}
