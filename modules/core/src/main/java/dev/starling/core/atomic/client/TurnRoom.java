package dev.starling.core.atomic.client;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.message.AtomicMessage;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Lets a transaction take its first turn only when this node has places for all its turns.
 * Otherwise transactions that each lack a further one could have all places, and none would go on.
 * Those of one key share its place, so a busy key leaves the others to other keys.
 */
final class TurnRoom {
  /** The others remain for calls of one key. */
  private static final int PLACES = AtomicMessage.MAX_PLACES / 2;

  private final Map<AtomicCall, List<OverlayKey>> reserved = new HashMap<>();
  private final SequencedMap<AtomicCall, List<OverlayKey>> waiting = new LinkedHashMap<>();

  /** How many calls have reserved each place. */
  private final Map<OverlayKey, Integer> users = new HashMap<>();

  /** The call is {@linkplain AtomicCall#granted granted} when each key has a place. */
  void request(AtomicCall call, List<OverlayKey> keys) {
    waiting.put(call, keys);
    grant();
  }

  void release(AtomicCall call) {
    waiting.remove(call);
    for (OverlayKey key : reserved.getOrDefault(call, List.of())) {
      users.computeIfPresent(key, (_, count) -> count == 1 ? null : count - 1);
    }
    reserved.remove(call);
    grant();
  }

  private void grant() {
    while (!waiting.isEmpty() && users.size() + waiting.firstEntry().getValue().size() <= PLACES) {
      var next = waiting.pollFirstEntry();
      next.getValue().forEach(key -> users.merge(key, 1, Integer::sum));
      reserved.put(next.getKey(), next.getValue());
      next.getKey().granted(null);
    }
  }
}
