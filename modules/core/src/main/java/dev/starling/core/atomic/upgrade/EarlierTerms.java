package dev.starling.core.atomic.upgrade;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.atomic.leader.Batches;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.overlay.Copies;
import dev.starling.core.overlay.StampedWrites;
import dev.starling.core.overlay.Survey;
import dev.starling.core.overlay.store.AtomicEntries;
import dev.starling.core.port.Now;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the late writes of earlier leaders from reviving a key.
 *
 * <p>While an earlier term is open, a write of it can still arrive. A removal then leaves a
 * <i>marker</i>, whose timestamp is the epoch. It voids the atomic writes of its key from earlier
 * terms. It compares writers, since a plain write after the removal can have a lower timestamp than
 * they.
 */
final class EarlierTerms {
  private static final Value.Dictionary MARK = new Value.Dictionary(Map.of());

  /** The markers that one input looks at. */
  private static final int SLICE = 256;

  private final Copies copies;
  private final StampedWrites store;
  private final AtomicEntries entries;
  private final Batches batches;
  private final long doubtNanos;
  private final Deque<OverlayKey> sweep = new ArrayDeque<>();

  /** The markers since the last sweep, which the store lists only once they are on the disk. */
  private final Set<OverlayKey> fresh = new LinkedHashSet<>();

  private List<TermEntry> terms = List.of();
  private long termChanges = -1;
  private @Nullable OverlayKey own;
  private boolean anyOpen;
  private long sinceNanos;

  /** The {@link #changes} for which the markers were last looked at; null before. */
  private @Nullable VersionVector swept;

  /** The terms that go with the markers of this sweep; null unless it removes them. */
  private @Nullable List<TermEntry> ending;

  private @Nullable Survey survey;

  /** Whether a sweep or the result of the survey is on its way to a majority. */
  private boolean confirming;

  /** Whether a majority has all that will ever arrive of the open terms. */
  private boolean settled;

  /** Creates the view of a leader, which waits for an open term for at most {@code doubtNanos}. */
  EarlierTerms(Copies copies, StampedWrites store, Batches batches, long doubtNanos) {
    this.copies = copies;
    this.store = store;
    this.entries = store.atomicEntries();
    this.batches = batches;
    this.doubtNanos = doubtNanos;
  }

  private List<TermEntry> terms() {
    if (termChanges != entries.termChanges()) {
      termChanges = entries.termChanges();
      terms =
          entries.terms().stream()
              .filter(key -> !key.equals(own))
              .flatMap(key -> store.staged().writes(key).stream())
              .map(TermEntry::of)
              .toList();
      anyOpen = terms.stream().anyMatch(TermEntry::open);
    }
    return terms;
  }

  /** Begins a term above all that this node knows. Called right after a survey. */
  OwnTerm begin(Now now, long leaseNanos) {
    TermEntry latest =
        terms().stream().max(Comparator.comparingLong(TermEntry::epoch)).orElse(null);
    long first = terms.stream().mapToLong(TermEntry::reservation).max().orElse(0);
    long waitedMillis = latest == null || latest.open() ? 0 : latest.waitedMillis();
    sinceNanos = now.nanos() - Math.min(waitedMillis, doubtNanos / 1_000_000) * 1_000_000;
    long epoch = latest == null ? 1 : latest.epoch() + 1;
    OwnTerm term =
        new OwnTerm(epoch, first, store.self(), copies.vector(), seenBefore(epoch), leaseNanos);
    own = term.key;
    return term;
  }

  /** The own term has ended. Returns for how long leaders have waited for an open one. */
  long end(Now now) {
    long waitedMillis = isInDoubt() ? (now.nanos() - sinceNanos) / 1_000_000 : 0;
    own = null;
    termChanges = -1;
    sweep.clear();
    fresh.clear();
    swept = null;
    ending = null;
    confirming = false;
    settled = false;
    endSurvey();
    return waitedMillis;
  }

  /** Returns whether another leader has begun a term since the survey for this one. */
  boolean hasRival(OwnTerm term) {
    for (TermEntry other : terms()) {
      if (other.epoch() >= term.epoch) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether a write of an earlier term can still arrive. */
  boolean isInDoubt() {
    return !terms().isEmpty() && anyOpen && !settled;
  }

  /**
   * Returns whether an open term has begun without some of what this node has of earlier ones. Its
   * late write of an absent key need not be a creation then: it may have changed a removed value.
   */
  boolean mayHaveMissedARemoval() {
    return isInDoubt() && terms.stream().anyMatch(term -> term.open() && hasMissed(term));
  }

  private boolean hasMissed(TermEntry term) {
    Value.Sequence seen = seenBefore(term.epoch());
    return !seen.elements().isEmpty() && !seen.equals(term.seen());
  }

  /** Returns the last change that this node has of each earlier term. */
  private Value.Sequence seenBefore(long epoch) {
    return new Value.Sequence(
        terms.stream()
            .filter(term -> term.epoch() < epoch)
            .map(term -> term.open() ? copies.vector().get(term.writer()) : term.dot().counter())
            .<Value>map(Value::of)
            .toList());
  }

  /** Returns whether markers wait for a sweep, or an open term for its end. */
  boolean needsCare() {
    return isInDoubt() || !entries.markers().isEmpty();
  }

  /** Returns what this node has of these terms. An absent key can be due to any of it. */
  VersionVector changes() {
    VersionVector all = VersionVector.EMPTY;
    for (TermEntry term : terms()) {
      long had = copies.vector().get(term.writer());
      if (had != VersionVector.ALL && !term.writer().equals(store.self())) {
        long counter = term.open() ? had : term.dot().counter();
        all = all.with(term.writer(), Math.max(counter, all.get(term.writer())));
      }
    }
    return all;
  }

  /** Returns the write that a key has for atomic calls; null if it is absent. */
  @Nullable Write<OverlayKey, Value.Dictionary> present(OverlayKey key) {
    Write<OverlayKey, Value.Dictionary> latest = store.latest(key);
    if (latest == null || terms().isEmpty() || !isVoid(latest)) {
      return latest;
    }
    return valid(key);
  }

  private @Nullable Write<OverlayKey, Value.Dictionary> valid(OverlayKey key) {
    return store.staged().writes(key).stream()
        .filter(write -> !isVoid(write))
        .max(Comparator.comparingLong(Write::stamp))
        .orElse(null);
  }

  private boolean isVoid(Write<OverlayKey, Value.Dictionary> write) {
    long epoch = epochOf(AtomicEntries.markerOf(write.key()));
    return epoch > 0
        && write.stamp() == OwnTerm.marked(write.stamp())
        && terms().stream().anyMatch(term -> term.epoch() < epoch && term.mayInclude(write.dot()));
  }

  private long epochOf(OverlayKey marker) {
    Write<OverlayKey, Value.Dictionary> write = store.staged().write(marker);
    return write == null ? 0 : write.stamp();
  }

  /**
   * Returns the marker for a key; null if it needs none.
   *
   * @throws OverlayException if markers take a quarter of the store
   */
  @Nullable Item marker(OwnTerm term, OverlayKey key) {
    OverlayKey marker = AtomicEntries.markerOf(key);
    if (!isInDoubt() || epochOf(marker) >= term.epoch) {
      return null;
    }
    if (entries.markerBytes() >= store.limitBytes() / 4) {
      throw new OverlayException(
          OverlayException.Reason.FULL,
          "an earlier leader has failed, and the markers that keep its last writes from bringing"
              + " removed keys back take a quarter of the store. They go when it runs again under"
              + " its name, or after forget-after. Until then, give the nodes more store-memory");
    }
    fresh.add(marker);
    return new Item(marker, term.epoch, MARK, 0, null);
  }

  /** Returns whether there is room for markers that calls can do without. */
  boolean hasSpareMarkers() {
    return entries.markerBytes() < store.limitBytes() / 8;
  }

  /** Removes void writes, and all hidden entries of these terms once none can arrive. */
  void update(Now now) {
    if (confirming || (terms().isEmpty() && entries.markers().isEmpty())) {
      return;
    }
    if (sweep.isEmpty()) {
      VersionVector arrived = changes();
      if (isInDoubt() && Objects.equals(arrived, swept)) {
        return;
      }
      swept = arrived;
      ending = isInDoubt() ? null : terms();
      fresh.removeIf(entries.markers()::contains);
      sweep.addAll(entries.markers());
      sweep.addAll(fresh);
      fresh.clear();
    }
    List<Item> items = new ArrayList<>();
    for (int i = 0; i < SLICE && !sweep.isEmpty(); i++) {
      sweep(now, sweep.remove(), items);
    }
    if (sweep.isEmpty() && ending != null) {
      ending.stream()
          .map(TermEntry::key)
          .distinct()
          .forEach(key -> items.add(Item.removal(key, 0)));
    }
    if (!items.isEmpty()) {
      store.stage(now, items, false);
      boolean last = sweep.isEmpty() && ending != null;
      confirm(now, () -> settled &= !last);
    }
  }

  private void sweep(Now now, OverlayKey marker, List<Item> items) {
    OverlayKey key = AtomicEntries.markedBy(marker);
    if (store.staged().writes(key).stream().anyMatch(this::isVoid)) {
      Write<OverlayKey, Value.Dictionary> valid = valid(key);
      items.add(
          valid == null
              ? Item.removal(key, 0)
              : store.toItem(now, valid, OwnTerm.marked(valid.stamp())));
    }
    if (ending != null) {
      items.add(Item.removal(marker, 0));
    }
  }

  boolean isSweeping() {
    return !confirming && !sweep.isEmpty();
  }

  private void confirm(Now now, Runnable then) {
    OverlayKey term = own;
    confirming = true;
    batches.commit(
        now,
        changes(),
        (at, outcome, written) -> {
          if (Objects.equals(term, own)) {
            confirming = false;
            if (outcome == Batches.Outcome.CONFIRMED) {
              then.run();
            }
          }
        });
  }

  /**
   * Finds out whether the open terms are over. A process that has ended writes no more, so the
   * members together have all that it wrote. Called from time to time.
   */
  void settle(Now now) {
    boolean due =
        isInDoubt()
            && !confirming
            && (now.nanos() - sinceNanos >= doubtNanos
                || terms().stream()
                    .allMatch(term -> !term.open() || copies.isOutlived(now, term.writer())));
    if (!due) {
      endSurvey();
      return;
    }
    Survey asking = survey == null ? copies.beginSurvey(false) : survey;
    survey = asking;
    List<String> members = copies.members().stream().filter(copies::isSource).toList();
    members.forEach(member -> asking.ask(now, member, asking.copyOf(member) == null));
    if (members.stream().allMatch(asking::isCaughtUpWith)) {
      endSurvey();
      confirm(now, () -> settled = true);
    }
  }

  private void endSurvey() {
    if (survey != null) {
      copies.endSurvey(survey);
      survey = null;
    }
  }
}
