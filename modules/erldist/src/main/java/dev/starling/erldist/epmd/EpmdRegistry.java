package dev.starling.erldist.epmd;

import dev.starling.erldist.bytes.BoundedMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The table of an EPMD: registered nodes and their creations. Thread-safe.
 *
 * <p>A creation distinguishes the incarnations of nodes with the same name. The long form counts
 * the registrations of all names from a given start, so it differs for each registration. The short
 * form, for nodes before OTP 23, has only three values and is counted separately for each name. The
 * last short creation is kept for {@value #MAX_REMEMBERED_NAMES} names; the least recently used one
 * is dropped first.
 */
final class EpmdRegistry implements EpmdDirectory {
  static final int MAX_REMEMBERED_NAMES = 1_024;

  private static final int SHORT_CREATIONS = 3;

  private final int capacity;
  private final Map<String, NodeEntry> entries = new LinkedHashMap<>();
  private final Map<String, Integer> lastShortCreation =
      new BoundedMap<>(MAX_REMEMBERED_NAMES, true);

  private int lastLongCreation;

  /**
   * @param capacity maximum number of registrations
   * @param startOfCreations should differ each time an EPMD is started
   */
  EpmdRegistry(int capacity, int startOfCreations) {
    this.capacity = capacity;
    this.lastLongCreation = startOfCreations;
  }

  @Override
  public synchronized OptionalLong register(NodeEntry entry, boolean longCreation) {
    if (entries.size() >= capacity || entries.containsKey(entry.name())) {
      return OptionalLong.empty();
    }
    entries.put(entry.name(), entry);
    return OptionalLong.of(longCreation ? nextLongCreation() : nextShortCreation(entry.name()));
  }

  private long nextLongCreation() {
    lastLongCreation++;
    // 0 means unknown, and 1 to 3 could be a short creation of the same name.
    if (Integer.compareUnsigned(lastLongCreation, SHORT_CREATIONS) <= 0) {
      lastLongCreation = SHORT_CREATIONS + 1;
    }
    return Integer.toUnsignedLong(lastLongCreation);
  }

  private long nextShortCreation(String name) {
    return lastShortCreation.merge(name, 1, (last, one) -> last % SHORT_CREATIONS + one);
  }

  @Override
  public synchronized void unregister(String name) {
    entries.remove(name);
  }

  @Override
  public synchronized CompletionStage<Optional<NodeEntry>> find(String name) {
    return CompletableFuture.completedFuture(Optional.ofNullable(entries.get(name)));
  }

  synchronized OptionalInt port(String name) {
    NodeEntry entry = entries.get(name);
    return entry == null ? OptionalInt.empty() : OptionalInt.of(entry.port());
  }

  @Override
  public synchronized CompletionStage<List<RegisteredName>> names() {
    return CompletableFuture.completedFuture(
        entries.values().stream().map(e -> new RegisteredName(e.name(), e.port())).toList());
  }
}
