package dev.starling.core.overlay;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.mapping.RecordForm;
import dev.starling.core.message.Feature;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.message.Message;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.overlay.counter.Counters;
import dev.starling.core.overlay.counter.ShareIndex;
import dev.starling.core.overlay.peer.OverlayMembers;
import dev.starling.core.overlay.peer.OverlayOutput;
import dev.starling.core.overlay.peer.SyncPeers;
import dev.starling.core.overlay.store.Expiry;
import dev.starling.core.overlay.store.LeaderWriters;
import dev.starling.core.overlay.store.OverlayReplica;
import dev.starling.core.overlay.store.StoreLimits;
import dev.starling.core.overlay.store.WriteGuard;
import dev.starling.core.overlay.store.WriteGuards;
import dev.starling.core.port.Ending;
import dev.starling.core.port.Greeting;
import dev.starling.core.port.Now;
import dev.starling.core.port.Protocol;
import dev.starling.core.port.StateJournal;
import dev.starling.core.time.SwarmTime;
import dev.starling.core.value.Owner;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * The shared state: this node's replica, and its synchronization with the other members. See {@code
 * docs/internals/protocols/overlay.md}.
 *
 * <p>Not thread-safe.
 */
public final class TacticalOverlay implements Protocol {
  private static final Value ID = Value.of("id");

  /** The same field as Elixir programs write it. */
  private static final Value ATOM_ID = Value.atom("id");

  /** So many entries of a lease share one entry of the journal. */
  private static final int REMOVAL_KEYS = 512;

  private final StoreLimits limits;
  private final RandomGenerator random;
  private final Durability durability;
  private final Expiry expiry;
  private final OverlayReplica replica;
  private final SyncPeers peers;
  private final Synchronizer synchronizer;
  private final Counters counters;
  private final AwaitedAcks acks;
  private final Copies copies;
  private final StampedWrites stamped;
  private final ProposedWrites proposed;
  private final ShareIndex shares;
  private final OverlayMembers members;
  private final Majority majority;

  /** What other members must have before this node leaves; null until it begins to leave. */
  private @Nullable VersionVector handover;

  /** What this node had after the last write of a user. */
  private VersionVector accepted = VersionVector.EMPTY;

  /** Whether this input has found nothing to remove. */
  private boolean removedNothing;

  /** The leases of the writes within {@link #under}. */
  private List<WriteGuard> writeGuards = List.of();

  private boolean presumed;

  private BooleanSupplier held = () -> false;
  private BiFunction<OverlayKey, Value.@Nullable Dictionary, WriteCallback> noteWatcher =
      (key, note) -> WriteCallback.IGNORED;
  private boolean wasHeld;

  /** Null unless this node is a restricted leaf, whose store is no replica. */
  private @Nullable Upstream upstream;

  /** Whether the expiry of stored entries is known. */
  private boolean started;

  /**
   * Creates a replica with the state that an earlier process has stored.
   *
   * @param self the replica under which this node writes. It must not have written into {@code
   *     kept} if that may be outdated
   * @param kept the stored state
   * @param durability stores changes
   */
  public TacticalOverlay(
      OverlayConfig config,
      Replica self,
      CausalStore<OverlayKey, Value.Dictionary> kept,
      Durability durability,
      RandomGenerator random,
      SwarmTime time,
      OverlayOutput output,
      OverlayMembers members,
      Majority majority) {
    this.limits = new StoreLimits(config);
    this.random = random;
    this.durability = durability;
    this.expiry = new Expiry(random);
    this.shares = new ShareIndex(kept);
    this.replica =
        new OverlayReplica(
            config, limits, self, kept, durability, expiry, time, shares, output::emit);
    this.peers = new SyncPeers(replica, members);
    this.synchronizer =
        new Synchronizer(
            config, replica, durability, peers, random, output, members, this::writeNote);
    this.counters =
        new Counters(
            replica,
            shares,
            durability,
            members,
            peers,
            (now, values) -> write(now, values, true, WriteCallback.IGNORED));
    StoredChanges onDisk = new StoredChanges(replica, durability);
    this.acks = new AwaitedAcks(replica, peers, synchronizer, members, majority, onDisk);
    this.copies =
        new Copies(
            replica,
            peers,
            synchronizer,
            members,
            majority,
            onDisk,
            new WriteGuards(this::restamp));
    this.stamped = new StampedWrites(replica, durability, synchronizer, acks, members);
    this.proposed = new ProposedWrites(replica, durability, synchronizer);
    this.members = members;
    this.majority = majority;
  }

  /**
   * Same as {@link #put(Now, OverlayKind, String, Value.Dictionary, WriteCallback)}, without a
   * callback.
   */
  public void put(Now now, OverlayKind kind, String id, Value.Dictionary value) {
    put(now, kind, id, value, WriteCallback.IGNORED);
  }

  /**
   * Writes an entry.
   *
   * @throws OverlayException if a value is not accepted; nothing is changed then
   */
  public void put(
      Now now, OverlayKind kind, String id, Value.Dictionary value, WriteCallback outcome) {
    putAll(now, Collections.singletonMap(new OverlayKey(kind, id), value), outcome);
  }

  /**
   * Writes several entries, all or none.
   *
   * @throws OverlayException if a value is not accepted; nothing is changed then
   */
  public void putAll(Now now, Map<OverlayKey, Value.Dictionary> values, WriteCallback outcome) {
    checkAdmitted();
    limits.checkOrdinary(now, values, replica.staged());
    accept(now, values, false, outcome);
  }

  /** Same as {@link #putAll} for the values of a restore, which may fill the whole store. */
  public void restoreAll(Now now, Map<OverlayKey, Value.Dictionary> values, WriteCallback outcome) {
    checkAdmitted();
    limits.check(values, replica.staged());
    accept(now, values, false, outcome);
  }

  /**
   * Writes a waypoint. Its id is the text or atom in its field {@code id}; without one, a random id
   * is added.
   *
   * @return the id
   * @throws OverlayException if a value is not accepted; nothing is changed then
   */
  public String addWaypoint(Now now, Value.Dictionary waypoint, WriteCallback outcome) {
    Value given = waypoint.entries().getOrDefault(ID, waypoint.entries().get(ATOM_ID));
    if (given == null) {
      String id = HexFormat.of().toHexDigits(random.nextLong());
      Map<Value, Value> entries = new LinkedHashMap<>();
      entries.put(ID, Value.of(id));
      entries.putAll(waypoint.entries());
      put(now, OverlayKind.WAYPOINT, id, new Value.Dictionary(entries), outcome);
      return id;
    }
    String id = idOf(given);
    put(now, OverlayKind.WAYPOINT, id, waypoint, outcome);
    return id;
  }

  private static String idOf(Value given) {
    if (given instanceof Value.Text text) {
      return text.value();
    } else if (given instanceof Value.Symbol atom) {
      return atom.name();
    }
    throw new OverlayException(
        OverlayException.Reason.BAD_ID,
        "the id of a waypoint is text or an atom, got " + RecordForm.of(given));
  }

  /** Same as {@link #remove(Now, OverlayKind, String, WriteCallback)}, without a callback. */
  public boolean remove(Now now, OverlayKind kind, String id) {
    return remove(now, kind, id, WriteCallback.IGNORED);
  }

  /**
   * Removes an entry.
   *
   * @return false if there is none, taking pending writes into account
   * @throws OverlayException if the removal cannot be stored; nothing is changed then
   */
  public boolean remove(Now now, OverlayKind kind, String id, WriteCallback outcome) {
    checkAdmitted();
    Map<OverlayKey, Value.@Nullable Dictionary> removal = new HashMap<>();
    removal.put(new OverlayKey(kind, id), null);
    if (!writeGuards.isEmpty()) {
      synchronizer.tellTimeToSilent(now);
    }
    return noteRemoval(accept(now, removal, true, outcome));
  }

  private boolean noteRemoval(boolean existed) {
    removedNothing |= !existed;
    return existed;
  }

  /**
   * Adds to a counter, or subtracts from it.
   *
   * @throws OverlayException if the change is not accepted; nothing is changed then
   */
  public void count(Now now, String counter, long amount, WriteCallback outcome) {
    checkReplica("change counters");
    checkAdmitted();
    Map<OverlayKey, Value.Dictionary> share = counters.add(counter, amount);
    boolean counted =
        share.keySet().stream().allMatch(key -> replica.staged().get(key) != null)
            || counters.exists(counter);
    limits.check(share, replica.staged());
    // An existing counter grows only by one share for each process.
    accept(now, share, counted, outcome);
    counters.added(counter);
  }

  /**
   * Removes a counter. What other members add concurrently is kept.
   *
   * @return false if there is none, taking pending writes into account
   * @throws OverlayException if the removal cannot be stored; nothing is changed then
   */
  public boolean removeCounter(Now now, String counter, WriteCallback outcome) {
    checkReplica("change counters");
    checkAdmitted();
    boolean existed = counters.exists(counter);
    accept(now, counters.remove(counter), true, outcome);
    return noteRemoval(existed);
  }

  /**
   * Waits until enough nodes have all writes that this node has made so far, including those that
   * are not on its disk yet. These writes are sent without the usual pause.
   */
  public void awaitAck(Now now, Ack ack, Duration timeout, AckCallback outcome) {
    if (upstream == null) {
      AckCallback told = replica.isLastChangeGuarded() ? afterConfirmation(outcome) : outcome;
      acks.add(now, ack, timeout, replica.lastOwnChanges(), removedNothing, told);
    } else {
      upstream.awaitAck(now, ack, timeout, outcome);
    }
  }

  /** The next process could withdraw a guarded write unless the journal has its confirmation. */
  private AckCallback afterConfirmation(AckCallback outcome) {
    return new AckCallback() {
      @Override
      public void acknowledged() {
        durability.afterConfirmations(outcome::acknowledged);
      }

      @Override
      public void unknown(OutcomeUnknownException why) {
        outcome.unknown(why);
      }
    };
  }

  /** See {@link StateJournal.Image#unconfirmed}. */
  public Map<Dot, Dot> unconfirmed() {
    return replica.unconfirmed();
  }

  /** Takes over those of earlier processes. Call this before the first input. */
  public void inherit(Map<Dot, Dot> unconfirmed) {
    replica.inherit(unconfirmed);
  }

  /** Removes the entries of a lease that this node has. Needs no leader. */
  public void removeOwnedBy(Now now, Owner owner) {
    List<OverlayKey> keys = new ArrayList<>();
    OverlayKey key = replica.ownedEntries().next(owner, null);
    while (key != null) {
      keys.add(key);
      key = replica.ownedEntries().next(owner, key);
    }
    keys.stream().gather(Gatherers.windowFixed(REMOVAL_KEYS)).forEach(some -> remove(now, some));
  }

  /**
   * Returns whether a write waits for more than one other node, so that all should be connected.
   */
  public boolean awaitsManyAcks() {
    return acks.needsManyMembers();
  }

  /**
   * Writes a value of a backup under an earlier timestamp, unless the key has a later value. A time
   * to live begins again.
   *
   * @throws OverlayException if the value is not accepted; nothing is changed then
   */
  public void putSaved(
      Now now, OverlayKey key, Value.Dictionary value, long stamp, WriteCallback outcome) {
    checkReplica("restore a backup");
    checkAdmitted();
    String refusal = durability.refusal(now);
    if (refusal != null) {
      throw notKept(refusal);
    }
    var present = replica.staged().write(key);
    if (present != null && present.stamp() > stamp) {
      outcome.done();
    } else {
      long lifeMillis = SharedKey.isShared(key) ? SharedEntry.ttlMillis(value) : 0;
      stamped.write(now, new Item(key, stamp, value, lifeMillis, null), true, outcome);
    }
  }

  /**
   * Merges a store from a backup, like the store of a member. Changes that this node already knows
   * have no effect, so merging twice is the same as merging once. The result is visible at once,
   * and {@code outcome} is called when it is on disk.
   *
   * @throws OverlayException if the store is not accepted; nothing is changed then
   */
  public void merge(
      Now now, CausalStore<OverlayKey, Value.Dictionary> saved, WriteCallback outcome) {
    checkReplica("restore a backup");
    checkAdmitted();
    String refusal = durability.refusal(now);
    if (refusal != null) {
      throw notKept(refusal);
    }
    replica.mergeSaved(now, saved);
    synchronizer.handleMerged(now);
    durability.store(now, new StateJournal.Changes(List.of()), new Write(List.of(), outcome));
  }

  /**
   * Returns whether this node has everything that a connected member had when it connected. The
   * result stays true until the connection ends.
   */
  public boolean hasDataOf(String member) {
    return upstream == null ? peers.hasDataOf(member) : upstream.hasData();
  }

  /** Returns when the transfer of a state that takes several messages last advanced; 0 before. */
  public long catchUpProgressNanos() {
    return synchronizer.catchUpProgressNanos();
  }

  /**
   * This node begins to leave. Marks what it has now, and sends it to every member that lacks a
   * part of it. The shares of this process in counters pass to an heir. A later call moves the
   * mark.
   */
  public void markForHandover(Now now) {
    if (upstream != null) {
      upstream.handleLastWrite(now);
      return;
    }
    counters.bequeath(now, true);
    handover = replica.staged().vector();
    settle(now);
  }

  /**
   * Returns whether a connected member has confirmed everything up to the {@linkplain
   * #markForHandover mark}, or everything that this node has. False for a leaf, and for a member
   * without the right to write, from which no other node would accept the data.
   */
  public boolean isDataHeldBy(String member) {
    VersionVector all = replica.staged().vector();
    return members.mayWrite(member)
        && !members.isLeaf(member)
        && ((handover != null && all.covers(handover))
            ? peers.keeps(member, handover)
            : peers.hasConfirmed(member, all));
  }

  /** Serves those who wait for other nodes. Must be called at the end of each input. */
  @Override
  public void settle(Now now) {
    removedNothing = false;
    withdrawOvertaken(now);
    acks.settle(now);
    synchronizer.settle(now);
    if (handover != null) {
      if (counters.bequeath(now, false)) {
        handover = handover.with(replica.self(), replica.staged().vector().get(replica.self()));
      }
      synchronizer.hurryAll(now, handover);
    }
  }

  /**
   * Reports each change of a map or set from now on, just before its event. Unlike the event, it
   * passes the objects of the store, so an index needs no copies.
   *
   * @param watcher gets the key, and its value; null if it is removed
   */
  public void watchEntries(BiConsumer<OverlayKey, Value.@Nullable Dictionary> watcher) {
    replica.watchEntries(watcher);
  }

  /** See {@link OverlayReplica#showTogether}. */
  public void showTogether(Consumer<Runnable> atOnce) {
    replica.showTogether(atOnce);
  }

  /**
   * Reports the keys that readers must no longer see, or see again, although they have not changed.
   * Their life has ended by wall clocks, which may yet be corrected.
   *
   * @param shown gets the key, and its value; null if it is hidden or removed
   */
  public void takeHidden(BiConsumer<OverlayKey, Value.@Nullable Dictionary> shown) {
    Set<OverlayKey> toggled = expiry.takeToggled();
    if (toggled.isEmpty()) {
      return;
    }
    for (OverlayKey key : toggled) {
      shown.accept(key, expiry.isHidden(key) ? null : replica.store().get(key));
    }
  }

  /** Removes what has expired. */
  private void removeExpired(Now now) {
    if (!started) {
      started = true;
      if (hasOtherWriters()) {
        expiry.noteShared();
      }
      replica
          .store()
          .forEach(write -> expiry.changed(now, write.key(), write, replica.self(), time()));
    }
    expiry.followTime(now, replica.store(), time());
    if (expiry.untilNextNanos(now) <= 0) {
      remove(now, expiry.due(now, replica.staged(), time()));
    }
    replica.emitEnds(now);
  }

  private boolean hasOtherWriters() {
    return replica.vector().toMap().keySet().stream()
        .anyMatch(writer -> !LeaderWriters.homeOf(writer).equals(replica.node()));
  }

  private void remove(Now now, List<OverlayKey> keys) {
    Map<OverlayKey, Value.@Nullable Dictionary> removals = new LinkedHashMap<>();
    keys.forEach(key -> removals.put(key, null));
    if (!keys.isEmpty() && durability.refusal(now) == null) {
      var _ = write(now, removals, true, WriteCallback.IGNORED);
    }
  }

  /**
   * Writes and removes entries.
   *
   * @param unlimited whether the store may grow beyond the limit for its memory
   * @return false if there is nothing to do
   */
  private boolean write(
      Now now,
      Map<OverlayKey, ? extends Value.@Nullable Dictionary> values,
      boolean unlimited,
      WriteCallback outcome) {
    String refusal = durability.refusal(now);
    if (refusal != null) {
      throw notKept(refusal);
    }
    List<Delta<OverlayKey, Value.Dictionary>> deltas =
        replica.stage(now, values, unlimited, writeGuards, presumed);
    Durability.Callback waiter = new Write(deltas, outcome);
    if (deltas.isEmpty()) {
      durability.afterAll(now, waiter);
      return false;
    }
    StateJournal.Changes entry =
        writeGuards.isEmpty() ? new StateJournal.Changes(deltas) : replica.guardedChanges(deltas);
    durability.store(now, entry, waiter);
    return true;
  }

  /** Makes a {@link #write} for a user. */
  private boolean accept(
      Now now,
      Map<OverlayKey, ? extends Value.@Nullable Dictionary> values,
      boolean unlimited,
      WriteCallback outcome) {
    if (upstream != null) {
      return upstream.write(now, values, outcome);
    }
    boolean changed = write(now, values, unlimited, outcome);
    if (changed) {
      accepted = replica.staged().vector();
    }
    return changed;
  }

  /** Waits while the disk refuses writes. */
  private void withdrawOvertaken(Now now) {
    if (replica.hasContestedWrites() && durability.refusal(now) == null) {
      List<Delta<OverlayKey, Value.Dictionary>> deltas = replica.withdrawOvertaken(now);
      if (!deltas.isEmpty()) {
        durability.store(
            now, new StateJournal.Changes(deltas), new Write(deltas, WriteCallback.IGNORED));
      }
    }
  }

  private void restamp(
      Now now,
      List<dev.starling.crdt.Write<OverlayKey, Value.Dictionary>> writes,
      Runnable refused) {
    if (durability.refusal(now) != null) {
      refused.run();
      return;
    }
    WriteCallback outcome =
        new WriteCallback() {
          @Override
          public void done() {}

          @Override
          public void refused(OverlayException why) {
            refused.run();
          }
        };
    List<Delta<OverlayKey, Value.Dictionary>> deltas = replica.restamp(writes);
    durability.store(now, new StateJournal.Changes(deltas), new Write(deltas, outcome));
  }

  private void writeNote(
      Now now, OverlayKey key, Value.@Nullable Dictionary note, Runnable refused) {
    if (durability.refusal(now) != null) {
      refused.run();
      return;
    }
    WriteCallback watcher = noteWatcher.apply(key, note);
    write(
        now,
        Collections.singletonMap(key, note),
        true,
        new WriteCallback() {
          @Override
          public void done() {
            watcher.done();
          }

          @Override
          public void refused(OverlayException why) {
            watcher.refused(why);
            refused.run();
          }
        });
  }

  /** Announces each note of a gap before it is written, for a checker that logs all writes. */
  public void watchNotes(
      BiFunction<OverlayKey, Value.@Nullable Dictionary, WriteCallback> watcher) {
    noteWatcher = watcher;
  }

  private void checkAdmitted() {
    String refusal = members.writeRefusal();
    if (refusal != null) {
      throw notKept(refusal);
    }
  }

  private void checkReplica(String what) {
    if (upstream != null) {
      throw new OverlayException(
          OverlayException.Reason.NOT_ALLOWED,
          "a restricted leaf cannot " + what + ", because it is no replica; do that on a base");
    }
  }

  /** Returns the failure of a write that this node cannot store. */
  public static OverlayException notKept(String why) {
    return new OverlayException(
        OverlayException.Reason.NOT_KEPT, "the write cannot be kept: " + why);
  }

  /** A local write that waits until it is on disk. */
  private final class Write implements Durability.Callback {
    private final List<Delta<OverlayKey, Value.Dictionary>> deltas;
    private final WriteCallback outcome;

    Write(List<Delta<OverlayKey, Value.Dictionary>> deltas, WriteCallback outcome) {
      this.deltas = deltas;
      this.outcome = outcome;
    }

    @Override
    public void stored(Now now) {
      if (!deltas.isEmpty()) {
        synchronizer.handleWritten(now, replica.commit(now));
      }
      outcome.done();
    }

    @Override
    public void refused(Now now, String why) {
      replica.unstage();
      outcome.refused(notKept(why));
      acks.handleUnstaged();
    }
  }

  /**
   * Makes the writes of an action under leases of this node.
   *
   * @param onlyPresumed whether their thread only seems to work for those
   */
  public void under(List<WriteGuard> leases, boolean onlyPresumed, Runnable writes) {
    writeGuards = leases;
    presumed = onlyPresumed;
    try {
      writes.run();
    } finally {
      writeGuards = List.of();
    }
  }

  /** Returns what is known of the changes that this node and its members have. */
  public Copies copies() {
    return copies;
  }

  /** Returns the way to write values that have their timestamps already. */
  public StampedWrites stamped() {
    return stamped;
  }

  /** Returns the way to apply the deltas of atomic calls. */
  public ProposedWrites proposed() {
    return proposed;
  }

  /** From now on, the store is shared with no member. Call this before the first input. */
  public void writeThrough(Upstream base) {
    upstream = base;
    replica.expiry().trustNoClock();
  }

  /** Other nodes may have copies of the entries, also from an earlier process of this one. */
  public void noteShared() {
    expiry.noteShared();
  }

  /** Returns what takes the writes of this node; null if it is a replica. */
  public @Nullable Upstream upstream() {
    return upstream;
  }

  /** Returns the current state. */
  public OverlaySnapshot snapshot() {
    return replica.snapshot();
  }

  /** Same as {@code CounterShare.totalsIn} for the current state, without reading all of it. */
  public Map<SharedKey, Long> counterTotals() {
    return shares.totals();
  }

  /** Returns the current state including writes that are not on disk yet. */
  public CausalStore<OverlayKey, Value.Dictionary> staged() {
    return replica.staged();
  }

  /** Returns the data from before an incarnation of this node. */
  public EarlierData before(long incarnation) {
    return new EarlierData(replica, shares, incarnation);
  }

  /** A member that greets while a condition holds is ignored until {@link #handleConnected}. */
  public void holdWhile(BooleanSupplier condition) {
    held = condition;
  }

  /** Returns whether a member had to wait, because the stored data may be of another swarm. */
  public boolean wasHeld() {
    return wasHeld;
  }

  @Override
  public void handleGreeted(Now now, Greeting greeting) {
    if (held.getAsBoolean()) {
      wasHeld = true;
    } else if (upstream == null && greeting.introduces(Feature.OVERLAY)) {
      handleConnected(now, greeting.node());
    }
  }

  /** A member that supports shared state is connected. */
  public void handleConnected(Now now, String node) {
    majority.memberConnected(now, node);
    synchronizer.handleConnected(now, node);
  }

  @Override
  public void handleMemberChanged(Now now, SwarmEvent event) {
    synchronizer.handleMemberChanged(now);
    if (event instanceof SwarmEvent.NodeForgotten forgotten) {
      time().handleLeft(now, forgotten.node());
    }
  }

  @Override
  public void handleEnded(Now now, String node, Ending ending) {
    if (ending == Ending.LEFT) {
      time().handleLeft(now, node);
    }
  }

  @Override
  public void handlePinging(String node, PeerKind kind, long sequence) {
    synchronizer.handlePinging(node);
  }

  /** A connection ended. */
  @Override
  public void handleDisconnected(Now now, String node) {
    synchronizer.handleDisconnected(now, node);
    copies.handleDisconnected(node);
    time().handleDisconnected(now, node);
  }

  /**
   * Returns the next message for a member, built from the current values; null if there is none.
   *
   * @param maxBytes the size that suits the link. The message may be larger
   */
  public @Nullable OverlayMessage poll(Now now, String node, int maxBytes) {
    return synchronizer.poll(now, node, maxBytes);
  }

  /** Sets the tree along which changes are forwarded; null in a full mesh. */
  public void setTree(@Nullable ForwardingTree tree) {
    synchronizer.setTree(tree);
  }

  /** Returns whether an old incarnation could be retired if all members were connected. */
  public boolean awaitsConfirmations() {
    return synchronizer.awaitsConfirmations();
  }

  /**
   * Returns the text of a problem if very many old incarnations are not retired; otherwise null.
   */
  public @Nullable String unretiredWarning() {
    return synchronizer.unretiredWarning();
  }

  /** A message of a connected member. */
  public void handleMessage(Now now, String from, OverlayMessage message) {
    OverlayMessage whole = synchronizer.restore(from, message);
    if (whole != null) {
      synchronizer.handleMessage(now, from, whole);
    }
    if (whole instanceof OverlayMessage.State state) {
      copies.handleState(from, state);
    }
  }

  /** Changes of a connected member were refused, because it may not write. */
  public void handleRefused(String from, OverlayMessage.Changes changes) {
    synchronizer.handleRefused(from, changes);
  }

  @Override
  public void handleRefused(String from, Message message) {
    if (message instanceof OverlayMessage.Changes changes) {
      handleRefused(from, changes);
    }
  }

  /** A message from a connected member could not be decoded. It may have contained changes. */
  @Override
  public void handleLost(Now now, String from) {
    synchronizer.handleLost(now, from);
  }

  /**
   * Switches to another replica, because other members know a later incarnation of this node. If a
   * member would ignore what this process has written, writes all of it again, in one step.
   */
  public void handleIncarnationChanged(Now now, Replica self) {
    if (!synchronizer.areOwnChangesIgnored()) {
      replica.continueAs(now, self);
      counters.handleRenamed();
      return;
    }
    replica.repeatAs(now, self);
    counters.handleRenamed();
    counters.foldNow(now);
    acks.handleRepeated();
    synchronizer.handleWritten(now, 1);
  }

  /** Returns how often this process has repeated its writes under another incarnation. */
  public long repetitions() {
    return replica.repetitions();
  }

  /** Switches to another replica. Earlier writes stay as they are. */
  public void handleRenamed(Replica self) {
    replica.rename(self);
    counters.handleRenamed();
  }

  /**
   * Returns the latest incarnation of a node that has ever written anything; empty if there is
   * none.
   */
  public OptionalLong latestIncarnation(String node) {
    return replica.vector().latestIncarnation(node);
  }

  /** Returns whether there is a connected member that replicates the shared data. */
  public boolean hasMembers() {
    return upstream == null ? peers.size() > 0 : upstream.isConnected();
  }

  /**
   * Returns whether a connected member has received all writes of this node since its start; true
   * if there are none.
   */
  public boolean areOwnWritesReceived() {
    return areReceived(replica.lastOwnChanges());
  }

  /**
   * Returns the last writes that this process has made for its users. Later changes of its own,
   * such as removals of expired entries, can also be made by any other node.
   */
  public List<Dot> lastAcceptedWrites() {
    return replica.lastOwnChanges().stream()
        .filter(last -> accepted.get(last.replica()) > 0)
        .map(
            last -> new Dot(last.replica(), Math.min(last.counter(), accepted.get(last.replica()))))
        .toList();
  }

  /** Returns whether a connected member has received these writes; true if there are none. */
  public boolean areReceived(List<Dot> writes) {
    return synchronizer.areReceived(writes);
  }

  /** Sends all remaining changes to the members, since this node leaves. */
  @Override
  public void handleLeave(Now now) {
    counters.bequeath(now, true);
    synchronizer.handleLeave(now);
    acks.handleLeave(now);
  }

  @Override
  public void handleExit(Now now) {
    replica.sync();
  }

  @Override
  public void advance(Now now) {
    removeExpired(now);
    synchronizer.advance(now);
    counters.advance(now);
    acks.advance(now);
  }

  @Override
  public long untilNextNanos(Now now) {
    long untilRemoval = expiry.hasEndChanges() ? 0 : expiry.untilNextNanos(now);
    long until = Math.min(synchronizer.untilNextNanos(now), untilRemoval);
    return Math.min(until, Math.min(acks.untilNextNanos(now), counters.untilNextNanos(now)));
  }

  /** Returns the time of the swarm, which follows the clocks in the states of members. */
  public SwarmTime time() {
    return replica.time();
  }

  /** Returns how much memory the store takes. */
  public StoreMemory memory() {
    return new StoreMemory(
        replica.store().heapBytes(),
        limits.memory(),
        synchronizer.isOutOfMemory(),
        synchronizer.memoryRefusals());
  }

  long usedBytes() {
    return replica.store().heapBytes();
  }

  boolean isOutOfMemory() {
    return synchronizer.isOutOfMemory();
  }

  /** Timestamps of other nodes that were ignored because they were too far ahead. */
  public long stampsAhead() {
    return replica.stampsAhead();
  }

  /**
   * How often a member had an equal version vector and different contents. Such differences are
   * repaired.
   */
  public long divergences() {
    return synchronizer.divergences();
  }

  /** Writes of other nodes that were refused because too many ids have the same hash code. */
  public long crowdedWrites() {
    return limits.crowdedWrites();
  }

  /** Messages dropped because their content was inconsistent. */
  public long contradictions() {
    return synchronizer.contradictions();
  }

  /** Returns the number of connected members that are not known to be in sync with this node. */
  public int unsettledMembers() {
    return synchronizer.unsettled();
  }

  /** Deltas rejected because a causal predecessor was missing. */
  public long nacks() {
    return synchronizer.nacks();
  }
}
