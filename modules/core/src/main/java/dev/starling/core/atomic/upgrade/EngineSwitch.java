package dev.starling.core.atomic.upgrade;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.atomic.leader.Ballot;
import dev.starling.core.atomic.leader.Batches;
import dev.starling.core.atomic.leader.Engine;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.message.MessageCheck;
import dev.starling.core.overlay.Copies;
import dev.starling.core.overlay.StampedWrites;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.overlay.store.AtomicEntries;
import dev.starling.core.overlay.store.Head;
import dev.starling.core.port.Now;
import dev.starling.core.port.PeerView;
import dev.starling.core.topology.Mandate;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Chooses between a {@link Ballot} and the engine of protocol 2. That one runs while an older node
 * that may lead is connected, or a late write of protocol 2 can arrive. It begins only under a
 * closed head, so an open one first gets a ballot that adopts its proposals and closes.
 */
public final class EngineSwitch implements Engine.Source {
  private final Function<Now, Mandate> mandates;
  private final Copies copies;
  private final StampedWrites store;
  private final AtomicEntries entries;
  private final ToLongFunction<Mandate> memoryNanos;

  /** The connected nodes of protocol 2, apart from leaves. */
  private final Set<String> older = new TreeSet<>();

  private List<TermEntry> terms = List.of();
  private long termChanges = -1;
  private long lastBallot;

  /** The last engine of protocol 2, which may still have to close its term. */
  private @Nullable TermEngine last;

  /**
   * Creates the switch of a process.
   *
   * @param memoryNanos gives for how long a leader waits for the late writes of an open term
   */
  public EngineSwitch(
      Function<Now, Mandate> mandates,
      TacticalOverlay overlay,
      ToLongFunction<Mandate> memoryNanos) {
    this.mandates = mandates;
    this.copies = overlay.copies();
    this.store = overlay.stamped();
    this.entries = store.atomicEntries();
    this.memoryNanos = memoryNanos;
  }

  public void handleGreeted(String node, PeerView peers) {
    if (peers.protocolOf(node) == 2 && !peers.isLeaf(node)) {
      older.add(node);
    }
  }

  public void handleDisconnected(String node) {
    older.remove(node);
  }

  /**
   * Returns false for an older node that could follow an open head. A node that was rolled back can
   * be the only one here that has this head, so its data must have arrived.
   */
  public boolean mayLead(Now now, String node) {
    return !older.contains(node) || (!isHeadOpen(now) && older.stream().allMatch(this::hasDataOf));
  }

  private boolean hasDataOf(String node) {
    return !copies.isSource(node) || copies.hasDataOf(node);
  }

  private boolean isHeadOpen(Now now) {
    Head head = entries.head(now);
    return head != null && !head.closed();
  }

  private List<TermEntry> terms() {
    if (termChanges != entries.termChanges()) {
      termChanges = entries.termChanges();
      terms =
          entries.terms().stream()
              .flatMap(key -> store.staged().writes(key).stream())
              .map(TermEntry::of)
              .toList();
    }
    return terms;
  }

  /** No open term may be ignored, however low: its late write would bring a taken key back. */
  private boolean expectsLateWrites(@Nullable OverlayKey ownTerm) {
    for (TermEntry term : terms()) {
      if (term.open() && !term.key().equals(ownTerm)) {
        return true;
      }
    }
    return !entries.markers().isEmpty();
  }

  private boolean needsProtocol2(Now now, @Nullable OverlayKey ownTerm) {
    return (!older.isEmpty() && older.stream().anyMatch(mandates.apply(now)::mayCommand))
        || expectsLateWrites(ownTerm);
  }

  @Override
  public boolean needsLeader(Now now, Mandate mandate) {
    return Ballot.isNeeded(now, entries, mandate)
        || (!store.ownedEntries().isEmpty() && !needsProtocol2(now, null))
        || expectsLateWrites(null)
        || (isHeadOpen(now) && needsProtocol2(now, null));
  }

  /**
   * Returns whether this node denies its vote to an older one, which it cannot do once rolled back.
   */
  public boolean holdsOlderBack(Now now) {
    return older.stream().anyMatch(it -> mandates.apply(now).mayCommand(it) && !mayLead(now, it));
  }

  /** Called after each input, also on a node that leads no more. */
  public void storeRest(Now now) {
    isReady(now);
  }

  @Override
  public boolean isReady(Now now) {
    return last == null || last.close(now);
  }

  @Override
  public Engine begin(Now now, Engine.Parts parts) {
    if (!isHeadOpen(now) && needsProtocol2(now, null)) {
      last =
          new TermEngine(
              now,
              parts,
              memoryNanos.applyAsLong(parts.mandate()),
              (then, own) -> !isHeadOpen(then) && needsProtocol2(then, own));
      return last;
    }
    last = null;
    Ballot ballot = new Ballot(now, parts, lastBallot + 1, new Terms());
    lastBallot = ballot.number();
    return ballot;
  }

  private final class Terms implements Ballot.OlderLeaders {
    @Override
    public long epoch(Now now) {
      return terms().stream()
          .mapToLong(TermEntry::epoch)
          .filter(epoch -> MessageCheck.isPlausible(Replica.of("", epoch), now.epochMillis()))
          .max()
          .orElse(0);
    }

    @Override
    public long reservation() {
      return terms().stream().mapToLong(TermEntry::reservation).max().orElse(0);
    }

    @Override
    public VersionVector changes() {
      return Batches.vectorOf(terms().stream().map(TermEntry::dot).toList(), copies.vector());
    }

    /** The ballot is the epoch, as in its receipts. Markers need the entries of earlier terms. */
    @Override
    public List<Item> entriesFor(long ballot, long stamp) {
      OverlayKey key = AtomicEntries.termKey(ballot, store.self());
      List<Item> items = new ArrayList<>();
      if (!expectsLateWrites(null)) {
        entries.terms().stream()
            .filter(other -> !other.equals(key))
            .forEach(other -> items.add(Item.removal(other, 0)));
      }
      items.add(new Item(key, stamp, TermEntry.encode(ballot, false, 0, Value.list()), 0, null));
      return items;
    }

    @Override
    public boolean mayFollow(Now now) {
      return needsProtocol2(now, null);
    }
  }
}
