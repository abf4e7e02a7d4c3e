package dev.starling.testkit.check;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.message.Message;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.overlay.WriteCallback;
import dev.starling.core.port.Now;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.Write;
import dev.starling.swarm.internal.text.ReadableText;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.Observer;
import dev.starling.testkit.world.SimulatedProcess;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks the overlay of one simulated process.
 *
 * <ul>
 *   <li>The overlay holds at each key what the {@link OperationLog} computes from its version
 *       vector.
 *   <li>The version vector never goes back, and each write has the next counter of its replica.
 *   <li>The timestamps of writes are plausible: see {@link TimestampCheck}.
 *   <li>No message contains only changes that came from its receiver.
 *   <li>The size of the store is the sum of its entries, and a write is refused for its size only
 *       at the limit.
 *   <li>The events agree with the values: see {@link EventReplay}.
 * </ul>
 */
public final class OverlayChecker implements Observer {
  private static final int MANY_NODES = 20;
  private static final int SECONDS_BETWEEN = 10;
  private static final int MANY_OPERATIONS = 500;

  /** More than the memory of an entry without its value. */
  private static final int MAX_ENTRY_BYTES = 300;

  private final WriteLog writeLog;
  private final SimulatedProcess self;
  private final EventReplay replay;
  private final TimestampCheck timestamps;

  /** The highest counters of each replica that each peer has sent on the current connection. */
  private final Map<String, Map<String, Long>> receivedFrom = new HashMap<>();

  private OverlaySnapshot snapshot;
  private KnownOperations vector;
  private long incarnation;
  private long repetitions;

  /** The replicas of this process since it has last repeated its operations. */
  private final Set<String> unrepeated = new LinkedHashSet<>();

  /** Like {@link #vector}, but updated after each operation of this node during an input. */
  private KnownOperations known;

  /**
   * Whether the current input reports a failed disk. The node then takes a new incarnation without
   * repeating its operations.
   */
  private boolean renaming;

  /**
   * The operations of this node that must be on its disk, as the highest counter of each replica.
   */
  private final Map<String, Long> stored = new HashMap<>();

  /** The replicas under which this process has completed operations. */
  private final Set<String> ownReplicas = new TreeSet<>();

  OverlayChecker(WriteLog writeLog, SimulatedProcess self) {
    this.writeLog = writeLog;
    this.self = self;
    this.snapshot = self.core().overlay().snapshot();
    this.vector = writeLog.known(snapshot);
    this.incarnation = self.core().incarnation();
    this.replay = new EventReplay(snapshot, this::violation);
    this.timestamps = new TimestampCheck(self, snapshot, this::violation);
    this.known = vector;
    checkDisk();
    self.core().overlay().watchNotes(this::beginNote);
  }

  /** The overlay writes by itself, in the middle of an input. */
  private WriteCallback beginNote(OverlayKey key, Value.@Nullable Dictionary note) {
    afterInput();
    known = vector;
    Pending pending = new Pending();
    pending.add(key, note);
    return pending;
  }

  String node() {
    return self.node();
  }

  /** Returns the operations that the node knew at the last check. */
  KnownOperations vector() {
    return vector;
  }

  Map<String, Long> stored() {
    return stored;
  }

  /** Returns the name of the replica under which the node writes. */
  String replicaName() {
    return self.node() + "#" + self.core().incarnation();
  }

  OverlaySnapshot currentSnapshot() {
    return self.core().overlay().snapshot();
  }

  /**
   * Writes a value, or removes it if {@code value} is null, and logs the operation. Must be called
   * during an input.
   */
  public void write(Now now, OverlayKind kind, String id, Value.@Nullable Dictionary value) {
    OverlayKey key = new OverlayKey(kind, id);
    if (value != null) {
      writeAll(now, Map.of(key, value));
      return;
    }
    timestamps.readClocks(now);
    Pending pending = new Pending();
    pending.add(key, null);
    try {
      if (!self.core().overlay().remove(now, kind, id, pending)) {
        pending.withdraw();
      }
    } catch (OverlayException e) {
      pending.withdraw();
      check(isDiskFailure(e), "refused: " + e);
    }
  }

  /** Same as {@link #write} for several values, which the node applies in one step. */
  public void writeAll(Now now, Map<OverlayKey, Value.Dictionary> values) {
    timestamps.readClocks(now);
    Pending pending = new Pending();
    values.forEach(pending::add);
    try {
      self.core().overlay().putAll(now, values, pending);
    } catch (OverlayException e) {
      pending.withdraw();
      check(
          e.reason() == OverlayException.Reason.FULL ? isNearlyFull(values) : isDiskFailure(e),
          "refused: " + e);
    }
  }

  private boolean isDiskFailure(OverlayException refusal) {
    return self.hasJournal() && refusal.reason() == OverlayException.Reason.NOT_KEPT;
  }

  private boolean isNearlyFull(Map<OverlayKey, Value.Dictionary> values) {
    TacticalOverlay overlay = self.core().overlay();
    long bytes = values.values().stream().mapToLong(v -> v.heapBytes() + MAX_ENTRY_BYTES).sum();
    return overlay.staged().heapBytes() + bytes > 0.9 * overlay.memory().limits().limitBytes();
  }

  /** An operation that has not completed, and the timestamp of the write that it replaces. */
  private record Started(WriteLog.Attempt attempt, long replacedStamp) {}

  /** The operations of one call, which may still wait for the disk. */
  private final class Pending implements WriteCallback {
    private final List<WriteLog.Attempt> attempts = writeLog.attempts(replicaName());
    private final List<Started> operations = new ArrayList<>();

    void add(OverlayKey key, Value.@Nullable Dictionary value) {
      WriteLog.Attempt attempt =
          new WriteLog.Attempt(WriteLog.name(key), WriteLog.number(value), vector);
      attempts.add(attempt);
      operations.add(new Started(attempt, stampOfSeen(self.core().overlay(), key)));
    }

    /** Removes the attempts, since the operations cannot be in the store. */
    void withdraw() {
      operations.forEach(operation -> attempts.remove(operation.attempt()));
    }

    /**
     * The operations were the only changes since the last ones, or the call removed a key that did
     * not exist.
     */
    @Override
    public void done() {
      KnownOperations before = known;
      known = writeLog.known(currentSnapshot());
      String replica = changedReplica(before, known, operations.size());
      if (replica == null) {
        withdraw();
        check(operations.get(0).attempt().value() == null, "a write changed nothing");
        return;
      }
      ownReplicas.add(replica);
      for (Started operation : operations) {
        log(operation, replica, before);
        before = before.with(replica, before.count(replica) + 1);
      }
    }

    private void log(Started operation, String replica, KnownOperations before) {
      WriteLog.Attempt attempt = operation.attempt();
      writeLog.attempts(replica).remove(attempt);
      long counter = before.count(replica) + 1;
      stored.put(replica, counter);
      long stamp = stamp(currentSnapshot(), key(attempt.key()), replica, counter);
      if (attempt.value() != null) {
        timestamps.check(stamp, operation.replacedStamp());
      }
      KnownOperations seen = attempt.seen();
      for (Map.Entry<String, Long> each : before.counters().entrySet()) {
        // Writes of earlier processes may have arrived while this one waited for the disk.
        seen =
            ownReplicas.contains(each.getKey()) ? seen.with(each.getKey(), each.getValue()) : seen;
      }
      writeLog
          .log()
          .add(
              new OperationLog.Operation(replica, counter, stamp, attempt.key(), attempt.value()),
              seen);
    }

    /** The operations failed, but they may be on disk nevertheless. */
    @Override
    public void refused(OverlayException why) {
      check(self.hasJournal(), "refused: " + why);
      check(currentSnapshot() == snapshot, "a refused write changed the store");
    }
  }

  private boolean isOwn(String replica) {
    return replica.startsWith(self.node() + "#");
  }

  /** Returns the replica that has that many more operations; null if none has changed. */
  private @Nullable String changedReplica(
      KnownOperations before, KnownOperations after, int operations) {
    String replica = null;
    for (Map.Entry<String, Long> entry : after.counters().entrySet()) {
      long number = before.count(entry.getKey());
      if (entry.getValue() != number) {
        check(
            replica == null && entry.getValue() == number + operations && isOwn(entry.getKey()),
            operations + " operations led from " + before + " to " + after);
        replica = entry.getKey();
      }
    }
    return replica;
  }

  /** Returns the timestamp of a write; 0 if it is a removal or was replaced. */
  private long stamp(OverlaySnapshot in, OverlayKey key, String replica, long counter) {
    for (Write<OverlayKey, Value.Dictionary> write : in.store().writes(key)) {
      if (writeLog.name(write.dot().replica()).equals(replica)
          && write.dot().counter() == counter) {
        return write.stamp();
      }
    }
    return 0;
  }

  /**
   * Checks the state that the node found on its disk. Completed operations of earlier processes
   * must be there. Unfinished ones may be there; those are logged now, in the order in which they
   * were started.
   */
  private void checkDisk() {
    writeLog
        .takeFromDisk(self.node())
        .forEach((replica, counter) ->
            check(
                vector.count(replica) >= counter || writeLog.isAbandoned(replica),
                "its disk has lost acknowledged operations: of " + replica + " up to " + counter));
    vector
        .counters()
        .forEach((replica, counter) -> {
          if (isOwn(replica)) {
            stored.put(replica, counter);
            adopt(replica, counter);
          }
        });
  }

  private void adopt(String replica, long upTo) {
    List<WriteLog.Attempt> attempts = writeLog.attempts(replica);
    for (long number = writeLog.log().operationsOf(replica).size() + 1L; number <= upTo; number++) {
      check(!attempts.isEmpty(), "its disk has " + upTo + " operations of " + replica);
      WriteLog.Attempt found = attempts.remove(0);
      KnownOperations seen = found.seen().with(replica, number - 1);
      long stamp = stamp(snapshot, key(found.key()), replica, number);
      writeLog
          .log()
          .add(
              new OperationLog.Operation(replica, number, stamp, found.key(), found.value()), seen);
    }
  }

  /**
   * Returns the timestamp of the write that a new one replaces, including writes that wait for the
   * disk; 0 if there is none.
   */
  private static long stampOfSeen(TacticalOverlay overlay, OverlayKey key) {
    Write<OverlayKey, Value.Dictionary> write = overlay.staged().write(key);
    return write == null ? 0 : write.stamp();
  }

  @Override
  public void beforeInput(CoreInput input) {
    known = vector;
    renaming = input.kind() == CoreInput.Kind.NOT_KEPT;
  }

  @Override
  public void connected(String peer, boolean visible) {
    receivedFrom.remove(peer);
  }

  @Override
  public void messageReceived(String from, Message message) {
    if (message instanceof OverlayMessage.Changes changes) {
      Map<String, Long> received = receivedFrom.computeIfAbsent(from, peer -> new HashMap<>());
      changes
          .delta()
          .spans()
          .forEach(span -> received.merge(writeLog.name(span.replica()), span.upTo(), Math::max));
    }
  }

  /** The receiver may know some of the changes already, but not all of them. */
  @Override
  public void messageSent(String to, Message message) {
    if (message instanceof OverlayMessage.Changes changes
        && changes.delta().spans().stream().anyMatch(span -> span.upTo() > span.after())) {
      Map<String, Long> received = receivedFrom.getOrDefault(to, Map.of());
      if (changes.delta().spans().stream()
          .allMatch(
              span -> received.getOrDefault(writeLog.name(span.replica()), 0L) >= span.upTo())) {
        throw violation(
            "it sends " + to + " only changes that came from there: " + ReadableText.of(message));
      }
    }
  }

  @Override
  public void eventEmitted(SwarmEvent event) {
    if (event instanceof SwarmEvent.OverlayChanged change) {
      replay.add(change);
    }
  }

  @Override
  public void afterInput() {
    timestamps.readClocks(self.now());
    if (renaming && incarnation != self.core().incarnation()) {
      unrepeated.clear();
    } else if (incarnation != self.core().incarnation()) {
      unrepeated.add(self.node() + "#" + incarnation);
    }
    incarnation = self.core().incarnation();
    OverlaySnapshot now = self.core().overlay().snapshot();
    if (now == snapshot && repetitions == self.core().overlay().repetitions()) {
      replay.checkNoEvent();
      return;
    }
    KnownOperations before = vector;
    vector = writeLog.known(now);
    snapshot = now;
    checkIncarnation(before);
    writeLog.checkRetired(this, before, vector.retired());

    writeLog
        .changedKeys(before, vector, () -> checkNothingForgotten(before))
        .forEach(this::checkKey);
    replay.checkChanged(now);
  }

  private void checkNothingForgotten(KnownOperations before) {
    for (Map.Entry<String, Long> known : before.counters().entrySet()) {
      if (vector.count(known.getKey()) < known.getValue()
          && !(writeLog.isAbandoned(known.getKey()) && vector.hasRetired(known.getKey()))) {
        throw violation("it knew the operations " + before + ", now only " + vector);
      }
    }
    before
        .retired()
        .forEach((node, through) ->
            check(
                vector.retired().getOrDefault(node, Long.MIN_VALUE) >= through,
                "it had retired incarnations of " + node + ", but has lost this information"));
  }

  /** A node may repeat its operations under a higher incarnation, ordered by kind and id. */
  private void checkIncarnation(KnownOperations before) {
    if (repetitions == self.core().overlay().repetitions()) {
      return;
    }
    repetitions = self.core().overlay().repetitions();
    String present = replicaName();
    Set<OverlayKey> keys = new TreeSet<>(EventReplay.ORDER);
    for (String former : unrepeated) {
      // Waiting operations are written under the new incarnation, but may be on disk under the
      // former one, too.
      writeLog.attempts(present).addAll(writeLog.attempts(former));
      writeLog.log().operationsOf(former).forEach(operation -> keys.add(key(operation.key())));
    }
    writeLog.repeated(unrepeated, present, keys.stream().map(WriteLog::name).toList(), before);
    check(
        writeLog.log().operationsOf(present).size() == vector.count(present),
        "it has repeated " + vector.count(present) + " operations of " + unrepeated);
    unrepeated.clear();
  }

  /** Returns whether this process has written under a replica, and may still repeat that. */
  boolean mayRepeat(String replica) {
    return replicaName().equals(replica) || unrepeated.contains(replica);
  }

  @Override
  public void checkEachSecond() {
    long second = self.world().nowNanos() / 1_000_000_000;
    boolean many = self.world().nodes().size() > MANY_NODES;
    long between = (many ? SECONDS_BETWEEN : 1L) + writeLog.log().size() / MANY_OPERATIONS;
    if ((second + self.creation()) % between == 0) {
      checkAll();
    }
  }

  /** Checks all keys. Called each second; less often in large swarms. */
  void checkAll() {
    OverlaySnapshot now = self.core().overlay().snapshot();
    timestamps.readClocks(self.now());
    writeLog.log().checkCounters(vector);
    writeLog.log().keys().forEach(this::checkKey);
    replay.checkAll(now);
    long bytes = 0;
    for (Write<OverlayKey, Value.Dictionary> write : now.store().range(0, Integer.MAX_VALUE)) {
      bytes += write.key().heapBytes() + write.value().heapBytes();
    }
    check(
        now.store().heapBytes() == bytes,
        "the store reports " + now.store().heapBytes() + " bytes instead of " + bytes);
  }

  @Override
  public void died() {
    writeLog.processDied(this, self.hasJournal());
  }

  private void checkKey(String name) {
    writeLog.countComparison();
    List<OperationLog.Operation> expected = writeLog.log().currentWrites(name, vector);
    OverlayKey key = key(name);
    List<Write<OverlayKey, Value.Dictionary>> held = snapshot.store().writes(key);
    boolean same = held.size() == expected.size();
    for (Write<OverlayKey, Value.Dictionary> write : held) {
      same &= expected.stream().anyMatch(operation -> isOf(write, operation));
    }
    if (!same) {
      throw violation(name + " holds " + held + "; the log requires " + expected);
    }
    // Snapshots keep reserved keys, such as those of gap notes, from readers.
    Value.Dictionary value =
        SharedKey.isShared(key) ? snapshot.store().get(key) : snapshot.get(key.kind(), key.id());
    Long shown = WriteLog.number(value);
    Long newest = expected.isEmpty() ? null : expected.get(0).value();
    if (shown == null ? newest != null : !shown.equals(newest)) {
      throw violation(name + " shows " + shown + "; the log requires " + expected);
    }
  }

  private boolean isOf(
      Write<OverlayKey, Value.Dictionary> write, OperationLog.Operation operation) {
    Long number = WriteLog.number(write.value());
    return writeLog.name(write.dot().replica()).equals(operation.replica())
        && write.dot().counter() == operation.counter()
        && write.stamp() == operation.stamp()
        && number != null
        && number.equals(operation.value());
  }

  private static OverlayKey key(String name) {
    int slash = name.indexOf('/');
    return new OverlayKey(OverlayKind.valueOf(name.substring(0, slash)), name.substring(slash + 1));
  }

  private void check(boolean holds, String problem) {
    if (!holds) {
      throw violation(problem);
    }
  }

  private AssertionError violation(String problem) {
    return new AssertionError(
        String.format(
            Locale.ROOT,
            "at %.3f s, overlay of %s: %s",
            self.world().nowNanos() / 1e9,
            node(),
            problem));
  }
}
