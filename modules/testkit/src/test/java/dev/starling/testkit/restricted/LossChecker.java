package dev.starling.testkit.restricted;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Judges a {@link LossScenario}: no removed key returns while its removal survives, and no vehicle
 * loses a value that nobody has removed.
 *
 * <p>It knows the calls of the programs, the values that cross each link, and the faults. It reads
 * no problem, mark or round of a node. The protocol page documents its two exceptions:
 *
 * <ul>
 *   <li>A vehicle has got a value from a base, or has delivered it there, in a time whose data the
 *       scenario has then destroyed. That vehicle may write the key, and has not seen its removal.
 *   <li>A fault has taken the confirmation of a write, and the vehicle has repeated it at a base
 *       that could not know the first delivery.
 * </ul>
 *
 * <p>If the scenario destroys the removal of a vehicle, other vehicles may show the key again until
 * that one has repeated it. It must be gone when the fleet is at rest.
 */
final class LossChecker {
  /** A vehicle stores a confirmation within a minute. */
  private static final long UNSTORED_MILLIS = 65_000;

  private static final long IN_FLIGHT_MILLIS = 2_000;

  private record Crossing(FleetKey key, String base, String truck, long millis, boolean up) {}

  private record Copy(FleetKey key, String truck) {}

  private final LongSupplier clock;
  private final Consumer<String> seen;
  private final Map<String, FleetKey> byId = new LinkedHashMap<>();
  private final Set<Crossing> crossings = new HashSet<>();
  private final Map<String, Set<String>> shown = new HashMap<>();
  private final Set<FleetKey> removed = new HashSet<>();

  /** The keys that a vehicle has removed, or that were absent when the fleet was at rest. */
  private final Set<FleetKey> surelyRemoved = new HashSet<>();

  // These describe the time since the fleet was last at rest.
  private final Map<String, FleetKey> byRecord = new HashMap<>();
  private final Set<Crossing> removals = new HashSet<>();
  private final Set<Copy> lostRemovals = new HashSet<>();
  private final Set<Copy> inLostHistory = new HashSet<>();
  private final Set<Copy> seenRemoved = new HashSet<>();
  private final Set<Copy> shownAgain = new HashSet<>();
  private final Set<FleetKey> delayed = new HashSet<>();
  private final Set<FleetKey> unconfirmed = new HashSet<>();
  private final Set<FleetKey> repeated = new HashSet<>();

  /** Whether the bases are apart, or one has begun empty. */
  boolean basesDiffer;

  /** Whether lost history may still return, so that a vehicle must keep all values. */
  boolean historyMayReturn;

  LossChecker(LongSupplier clock, Consumer<String> seen) {
    this.clock = clock;
    this.seen = seen;
  }

  void add(FleetKey key) {
    byId.put(key.id(), key);
  }

  int keyCount() {
    return byId.size();
  }

  List<FleetKey> among(Set<String> ids) {
    return byId.values().stream().filter(key -> ids.contains(key.id())).toList();
  }

  /** Returns the name under which the office records this removal. */
  String handleRemoved(FleetKey key, boolean byTruck) {
    removed.add(key);
    if (byTruck) {
      surelyRemoved.add(key);
    }
    // A vehicle that shows a restored key has yet to see this further removal.
    seenRemoved.removeIf(copy -> copy.key().equals(key) && shownAgain.contains(copy));
    shownAgain.removeIf(copy -> copy.key().equals(key));
    String name = key.id() + clock.getAsLong();
    byRecord.put(name, key);
    return name;
  }

  /** A message with the value of a key has left a node. */
  void handleSent(String id, String base, String truck, boolean up, boolean isCut) {
    FleetKey key = byId.get(id);
    if (key != null) {
      crossings.add(new Crossing(key, base, truck, clock.getAsLong(), up));
      if (up && basesDiffer && unconfirmed.contains(key)) {
        repeated.add(key);
      } else if (up && isCut) {
        unconfirmed.add(key);
      }
    }
  }

  /** A vehicle has sent the removal of a key. */
  void handleRemovalSent(String id, String base, String truck) {
    FleetKey key = byId.get(id);
    if (key != null) {
      removals.add(new Crossing(key, base, truck, clock.getAsLong(), true));
    }
  }

  void handlePowerCut(String truck) {
    loseConfirmations(it -> it.truck().equals(truck), UNSTORED_MILLIS);
  }

  void handleCut(String base, String truck) {
    loseConfirmations(it -> it.base().equals(base) && it.truck().equals(truck), IN_FLIGHT_MILLIS);
  }

  private void loseConfirmations(Predicate<Crossing> which, long millis) {
    crossings.stream()
        .filter(it -> it.up() && which.test(it) && it.millis() >= clock.getAsLong() - millis)
        .forEach(it -> unconfirmed.add(it.key()));
  }

  /** No disk and no backup has what a base has done since some time. */
  void handleDestroyed(String base, long sinceMillis) {
    crossedSince(crossings, base, sinceMillis)
        .forEach(it -> inLostHistory.add(new Copy(it.key(), it.truck())));
    crossedSince(removals, base, sinceMillis)
        .forEach(it -> lostRemovals.add(new Copy(it.key(), it.truck())));
  }

  /** Only a base that is off has what it has done since some time. That excuses only a delay. */
  void handleAbsent(String base, long sinceMillis) {
    crossedSince(crossings, base, sinceMillis).forEach(it -> delayed.add(it.key()));
  }

  private static Stream<Crossing> crossedSince(Set<Crossing> all, String base, long sinceMillis) {
    return all.stream()
        .filter(it -> it.base().equals(base) && it.millis() >= sinceMillis - IN_FLIGHT_MILLIS);
  }

  boolean isInDoubt(FleetKey key) {
    return inLostHistory.stream().anyMatch(copy -> copy.key().equals(key))
        || delayed.contains(key)
        || unconfirmed.contains(key);
  }

  private boolean mayBeSentAgain(FleetKey key) {
    return inLostHistory.stream()
        .anyMatch(copy ->
            copy.key().equals(key)
                && key.isWritableBy(copy.truck())
                && !seenRemoved.contains(copy));
  }

  /** A replica begins without the values of its bases, and loads them. */
  void handleBecameReplica(String truck) {
    shown.remove(truck);
  }

  /**
   * Checks the keys of a vehicle against those that it has shown before.
   *
   * @param isSetAside whether the vehicle has a file with the value of a key
   */
  void checkShown(String truck, Set<String> ids, Predicate<FleetKey> isSetAside) {
    seenRemoved.stream()
        .filter(copy -> copy.truck().equals(truck) && ids.contains(copy.key().id()))
        .filter(copy -> !awaitsRepeatOfAnother(copy))
        .forEach(shownAgain::add);
    for (FleetKey key : among(shown.getOrDefault(truck, Set.of()))) {
      if (ids.contains(key.id()) || !key.isReadableBy(truck)) {
        continue;
      }
      if (removed.contains(key)) {
        seenRemoved.add(new Copy(key, truck));
      } else if (!hasExpired(key, -IN_FLIGHT_MILLIS)) {
        assertTrue(
            !historyMayReturn
                && inLostHistory.contains(new Copy(key, truck))
                && !key.isWritableBy(truck)
                && isSetAside.test(key),
            () -> truck + " has lost " + key + ", which nobody has removed");
        seen.accept("set aside");
      }
    }
    shown.put(truck, ids);
  }

  private boolean awaitsRepeatOfAnother(Copy copy) {
    return !lostRemovals.contains(copy)
        && lostRemovals.stream().anyMatch(lost -> lost.key().equals(copy.key()));
  }

  private boolean hasExpired(FleetKey key, long slackMillis) {
    return key.ttlMillis() > 0
        && clock.getAsLong() > key.madeMillis() + key.ttlMillis() + slackMillis;
  }

  /**
   * Checks a fleet that has come to rest.
   *
   * @param processed the records that the office has made after its removals, on the same base. So
   *     if the record has survived, the removal has
   */
  void checkRest(
      Set<String> onBases, Collection<String> processed, Map<String, Set<String>> trucks) {
    Set<FleetKey> gone = new HashSet<>(surelyRemoved);
    processed.stream().map(byRecord::get).filter(Objects::nonNull).forEach(gone::add);
    for (FleetKey key : byId.values()) {
      boolean hasReturned =
          onBases.contains(key.id()) || shownAgain.stream().anyMatch(it -> it.key().equals(key));
      if (gone.contains(key) && hasReturned) {
        assertTrue(
            mayBeSentAgain(key) || repeated.contains(key),
            () -> key + " has returned, although its removal has survived");
        seen.accept(repeated.contains(key) ? "repeated" : "returned from lost history");
      } else if (gone.contains(key)) {
        seen.accept("stayed removed");
      }
      assertFalse(onBases.contains(key.id()) && hasExpired(key, 60_000), key + " has not expired");
    }
    trucks.forEach((truck, ids) ->
        assertEquals(
            lasting(onBases, key -> key.isReadableBy(truck)), lasting(ids, key -> true), truck));
    forgetExcuses(onBases);
  }

  /** The faults of one episode excuse nothing in the next. */
  private void forgetExcuses(Set<String> onBases) {
    removed.removeIf(key -> onBases.contains(key.id()));
    surelyRemoved.clear();
    surelyRemoved.addAll(removed);
    byRecord.clear();
    List.of(
            removals,
            lostRemovals,
            inLostHistory,
            seenRemoved,
            shownAgain,
            delayed,
            unconfirmed,
            repeated)
        .forEach(Set::clear);
  }

  /** Leaves out the keys that expire about now, which they do not do on all nodes at once. */
  Set<String> lasting(Set<String> ids, Predicate<FleetKey> which) {
    return among(ids).stream()
        .filter(key -> which.test(key) && !hasExpired(key, -IN_FLIGHT_MILLIS))
        .map(FleetKey::id)
        .collect(Collectors.toSet());
  }
}
