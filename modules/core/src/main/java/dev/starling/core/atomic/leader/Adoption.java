package dev.starling.core.atomic.leader;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.overlay.ProposedWrites;
import dev.starling.core.overlay.StampedWrites;
import dev.starling.core.overlay.store.AtomicEntries;
import dev.starling.core.overlay.store.Head;
import dev.starling.core.port.Now;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a new ballot takes over: the proposals that the highest head allows, up to the first gap. A
 * majority had each confirmed one with all that it needs, so the opening survey has left no gap
 * before it. One that was not confirmed may count or not, since nobody was told.
 */
final class Adoption {
  private record Found(Proposal proposal, Write<OverlayKey, Value.Dictionary> entry) {}

  private final List<Found> adopted = new ArrayList<>();

  /** The last change that counts; null if no ballot has made any. */
  final @Nullable Dot last;

  /** No earlier ballot has a higher timestamp. */
  final long stamp;

  /** What a majority needs to adopt the same. */
  final VersionVector needs;

  /** Adopts nothing if the head is null. */
  Adoption(StampedWrites store, @Nullable Head head) {
    CausalStore<OverlayKey, Value.Dictionary> before = store.staged();
    List<Found> allowed = new ArrayList<>();
    for (var entry : store.atomicEntries().proposals()) {
      Proposal proposal = Proposal.read(before, entry);
      if (proposal != null && head != null && head.allows(proposal.last())) {
        allowed.add(new Found(proposal, entry));
      }
    }
    allowed.sort(Comparator.comparing(found -> found.proposal().last(), AtomicEntries.IN_ORDER));
    List<Dot> needed = new ArrayList<>(tips(before).stream().map(Write::dot).toList());
    CausalStore<OverlayKey, Value.Dictionary> after = before;
    for (Found found : allowed) {
      Delta<OverlayKey, Value.Dictionary> delta = found.proposal().toDelta();
      if (!after.vector().contains(found.proposal().last()) && after.isReady(delta)) {
        after = after.apply(delta);
        adopted.add(found);
        delta.entries().forEach(entry -> needed.addAll(entry.replaced()));
      }
    }
    this.last = tips(after).stream().map(Write::dot).max(AtomicEntries.IN_ORDER).orElse(null);
    this.stamp = tips(after).stream().mapToLong(Write::stamp).max().orElse(0);
    this.needs = Batches.vectorOf(needed, before.vector());
  }

  private static List<Write<OverlayKey, Value.Dictionary>> tips(
      CausalStore<OverlayKey, Value.Dictionary> store) {
    return store.writes(AtomicEntries.TIP);
  }

  /** Applies the proposals, and returns their changes. Only after the new head is confirmed. */
  VersionVector apply(Now now, ProposedWrites store) {
    VersionVector applied = VersionVector.EMPTY;
    for (Found found : adopted) {
      Delta<OverlayKey, Value.Dictionary> delta = found.proposal().toDelta();
      store.apply(now, delta, store.ageMillis(now, found.entry()), Map.of());
      applied = applied.withAll(delta.spans());
    }
    return applied;
  }
}
