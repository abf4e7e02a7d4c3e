package dev.starling.core.atomic.client;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.message.AtomicMessage;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;

/**
 * Lets a transaction take its first turn only when this node has places for all its turns.
 * Otherwise transactions that each lack a further one could have all places, and none would go on.
 * Those of one key share its place, so a busy key leaves the others to other keys.
 */
final class TurnRoom {
  /** The others remain for calls of one key. */
  private static final int PLACES = AtomicMessage.MAX_PLACES / 2;

  private static final int BUSY_USERS = 8;

  private final Map<AtomicCall, List<OverlayKey>> reserved = new HashMap<>();
  private final SequencedMap<AtomicCall, List<OverlayKey>> waiting = new LinkedHashMap<>();

  /** How many calls have reserved each place. */
  private final Map<OverlayKey, Integer> users = new HashMap<>();

  /** The call is {@linkplain AtomicCall#granted granted} when it has its places. */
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

  /** Returns the keys for which a call that was granted has places. */
  List<OverlayKey> keysOf(AtomicCall call) {
    return Objects.requireNonNull(reserved.get(call));
  }

  private void grant() {
    while (!waiting.isEmpty()) {
      List<OverlayKey> keys = narrow(waiting.firstEntry().getValue());
      if (users.size() + keys.size() > PLACES) {
        return;
      }
      AtomicCall next = waiting.pollFirstEntry().getKey();
      keys.forEach(key -> users.merge(key, 1, Integer::sum));
      reserved.put(next, keys);
      next.granted(null);
    }
  }

  /** The further keys of those that wait for a busy one must not take the last half. */
  private List<OverlayKey> narrow(List<OverlayKey> keys) {
    List<OverlayKey> busy =
        keys.stream().filter(key -> users.getOrDefault(key, 0) >= BUSY_USERS).toList();
    return busy.isEmpty() || users.size() < PLACES / 2 ? keys : busy;
  }
}
