package dev.starling.core.atomic.client;

import dev.starling.core.message.AtomicMessage;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Lets a transaction take its first turn only when this node has places for all its turns.
 * Otherwise transactions that each lack a further one could have all places, and none would go on.
 */
final class TurnRoom {
  /** The others remain for calls of one key. */
  private static final int PLACES = AtomicMessage.MAX_PLACES / 2;

  private final Map<AtomicCall, Integer> reserved = new HashMap<>();
  private final SequencedMap<AtomicCall, Integer> waiting = new LinkedHashMap<>();
  private int free = PLACES;

  /** The call is {@linkplain AtomicCall#granted granted} when it has so many places. */
  void request(AtomicCall call, int places) {
    waiting.put(call, places);
    grant();
  }

  void release(AtomicCall call) {
    waiting.remove(call);
    free += reserved.getOrDefault(call, 0);
    reserved.remove(call);
    grant();
  }

  private void grant() {
    while (!waiting.isEmpty() && waiting.firstEntry().getValue() <= free) {
      var next = waiting.pollFirstEntry();
      free -= next.getValue();
      reserved.put(next.getKey(), next.getValue());
      next.getKey().granted(null);
    }
  }
}
