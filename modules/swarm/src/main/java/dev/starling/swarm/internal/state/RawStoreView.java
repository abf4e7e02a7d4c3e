package dev.starling.swarm.internal.state;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlaySnapshot;
import dev.starling.core.api.SharedKey;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.overlay.CounterShare;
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
    snapshot
        .store()
        .forEach(
            write -> {
              SharedKey place = SharedKey.of(write.key());
              if (place != null && place.kind() == SharedKind.COUNTER) {
                CounterShare share = CounterShare.of(snapshot.store().writes(write.key()));
                if (!share.isRemoved()) {
                  values.merge(place.collection(), share.total(), Long::sum);
                }
              }
            });
    return values;
  }
}
