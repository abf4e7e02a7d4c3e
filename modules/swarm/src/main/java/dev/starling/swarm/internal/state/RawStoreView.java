package dev.starling.swarm.internal.state;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.Value;
import dev.starling.core.overlay.counter.CounterShare;
import dev.starling.swarm.RawStore;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/** Implements {@link RawStore}. */
record RawStoreView(OverlayWrites writes) implements RawStore {

  @Override
  public CompletionStage<Void> put(OverlayKey key, Value.Dictionary value) {
    return writes.put(key, value);
  }

  @Override
  public CompletionStage<Void> merge(OverlaySnapshot saved) {
    return writes.write(
        0,
        (overlay, now, outcome) -> {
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
