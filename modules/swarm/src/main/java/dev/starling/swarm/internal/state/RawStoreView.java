package dev.starling.swarm.internal.state;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.Value;
import dev.starling.core.overlay.counter.CounterShare;
import dev.starling.core.restricted.base.HistoryWait;
import dev.starling.core.restricted.leaf.Conversion;
import dev.starling.crdt.CausalStore;
import dev.starling.swarm.RawStore;
import dev.starling.swarm.internal.host.FirstData;
import dev.starling.swarm.internal.host.RestoredStore;
import dev.starling.swarm.internal.loop.CoreAccess;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/** Implements {@link RawStore}. */
record RawStoreView(OverlayWrites writes, CoreAccess loop) implements RestoredStore {

  @Override
  public FirstData firstData() {
    return loop.shared().firstData();
  }

  @Override
  public boolean canWait() {
    return loop.canWait();
  }

  @Override
  public CompletionStage<Void> put(OverlayKey key, Value.Dictionary value) {
    return writes.put(key, value);
  }

  @Override
  public CompletionStage<Boolean> mayAwaitHistory() {
    return ask(HistoryWait::mayWait);
  }

  @Override
  public CompletionStage<Boolean> awaitsNotedHistory() {
    return ask(HistoryWait::awaitsNotedHistory);
  }

  private interface Question {
    boolean answer(CausalStore<OverlayKey, Value.Dictionary> store, String base, long nowMillis);
  }

  private CompletionStage<Boolean> ask(Question question) {
    return writes.read((overlay, now, outcome) -> {
      var stamped = overlay.stamped();
      outcome.done();
      return question.answer(overlay.staged(), stamped.self().node(), stamped.clockMillis(now));
    });
  }

  @Override
  public CompletionStage<Integer> putAll(List<Put> puts) {
    return putAll(puts, true);
  }

  private CompletionStage<Integer> putAll(List<Put> puts, boolean restores) {
    return writes.write(
        puts.stream().mapToLong(put -> put.value().heapBytes()).sum(),
        (overlay, now, outcome) -> {
          Map<OverlayKey, Value.Dictionary> values = new LinkedHashMap<>();
          for (Put put : puts) {
            if (put.condition().test(overlay.staged().write(put.key()))) {
              values.put(put.key(), put.value());
            }
          }
          if (restores) {
            overlay.restoreAll(now, values, outcome);
          } else {
            overlay.putAll(now, values, outcome);
          }
          return values.size();
        });
  }

  @Override
  public CompletionStage<Integer> put(Put put) {
    return putAll(List.of(put), false);
  }

  @Override
  public CompletionStage<Integer> putSaved(Put put, long stamp) {
    return writes.write(
        put.value().heapBytes(),
        (overlay, now, outcome) -> {
          var present = overlay.staged().write(put.key());
          if (!put.condition().test(present) || (present != null && present.stamp() > stamp)) {
            outcome.done();
            return 0;
          }
          overlay.putSaved(now, put.key(), put.value(), stamp, outcome);
          return 1;
        });
  }

  @Override
  public CompletionStage<Void> merge(OverlaySnapshot saved) {
    return writes.write(
        0,
        (overlay, now, outcome) -> {
          if (Conversion.isRestricted(saved.store())) {
            throw new OverlayException(
                OverlayException.Reason.NOT_ALLOWED,
                "the snapshot is that of a restricted leaf, which is no replica; take one on a base");
          }
          overlay.merge(now, saved.store(), outcome);
          return null;
        });
  }

  @Override
  public SortedMap<String, Long> counters(OverlaySnapshot snapshot) {
    SortedMap<String, Long> values = new TreeMap<>();
    CounterShare.totalsIn(snapshot.store())
        .forEach((key, total) -> values.merge(key.collection(), total, Long::sum));
    return values;
  }
}
