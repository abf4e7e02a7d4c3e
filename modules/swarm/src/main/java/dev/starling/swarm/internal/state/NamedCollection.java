package dev.starling.swarm.internal.state;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.SwarmEvent.EventsMissed;
import dev.starling.core.api.SwarmEvent.SharedChanged;
import dev.starling.core.api.Value;
import dev.starling.core.api.ValueException;
import dev.starling.core.slice.NameMap;
import dev.starling.core.value.OverlayLimits;
import dev.starling.core.value.Owner;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.swarm.Lease;
import dev.starling.swarm.Page;
import dev.starling.swarm.PageQuery;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.internal.events.EventHub;
import dev.starling.swarm.internal.host.Verdict;
import dev.starling.swarm.internal.lock.Locks;
import dev.starling.swarm.internal.lock.Session;
import dev.starling.swarm.internal.loop.CoreAccess;
import dev.starling.swarm.internal.loop.SharedIndex;
import dev.starling.swarm.internal.state.OverlayWrites.Route;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A map, set or counter with keys as text and values that are not converted.
 *
 * @param session null unless the entries that it writes end with a lease
 */
record NamedCollection(
    SharedKind kind,
    String name,
    CoreAccess loop,
    SharedIndex index,
    EventHub events,
    Locks locks,
    OverlayWrites writes,
    @Nullable Session session) {

  static String describe(SharedKind kind, String name) {
    return switch (kind) {
      case MAP -> "map " + name;
      case SET -> "set " + name;
      case COUNTER -> "counter " + name;
    };
  }

  String describe() {
    return describe(kind, name);
  }

  NamedCollection withAck(Ack ack, Duration timeout) {
    return new NamedCollection(
        kind, name, loop, index, events, locks, writes.withAck(ack, timeout), session);
  }

  NamedCollection guardedBy(Object lease) {
    return new NamedCollection(
        kind, name, loop, index, events, locks, writes.guardedBy(lease), session);
  }

  NamedCollection ownedBy(Lease lease) {
    return new NamedCollection(
        kind, name, loop, index, events, locks, writes, new Session(lease, locks));
  }

  /**
   * Returns the entry that an atomic call makes. Without a session, it keeps its owner.
   *
   * @param ttlMillis 0 for a permanent entry; {@link Verdict#USUAL_TTL} for {@code putTtlMillis} if
   *     that is not 0, or else for the time of the old entry
   * @throws dev.starling.core.api.OverlayException if it is too large
   */
  Value.Dictionary toStored(
      @Nullable SharedEntry old, Value value, long ttlMillis, long putTtlMillis) {
    long usual = putTtlMillis > 0 || old == null ? putTtlMillis : old.ttlMillis();
    Owner kept = old == null ? null : old.owner();
    Value.Dictionary stored =
        new SharedEntry(
                value,
                ttlMillis == Verdict.USUAL_TTL ? usual : ttlMillis,
                session == null ? kept : session.owner())
            .toStored();
    OverlayLimits.DEFAULT.checkValue(stored);
    return stored;
  }

  /** Refuses a view whose methods could not tell the outcome that its writes wait for. */
  void checkLocal(String method) {
    if (writes.waitsForOthers()) {
      throw new IllegalStateException(
          method + " cannot wait for other nodes; call it on the collection without withAck");
    }
  }

  @Nullable Value get(String key) {
    Deciding.checkOutsideTransaction(index);
    return index.get(kind, name, key);
  }

  @Nullable Value getToReplace(String key) {
    return index.getToReplace(kind, name, key);
  }

  int size() {
    Deciding.checkOutsideTransaction(index);
    return index.size(kind, name);
  }

  NameMap<Boolean> keys() {
    Deciding.checkOutsideTransaction(index);
    return index.keys(kind, name);
  }

  <T> Page<T> page(PageQuery query, Function<String, @Nullable T> item) {
    Deciding.checkOutsideTransaction(index);
    return Pages.of(
        index.keys(kind, name, query.prefix()), query, (key, present) -> item.apply(key));
  }

  /** Returns a page of entries as they were at one instant. */
  Page<Map.Entry<String, Value>> entries(PageQuery query) {
    return index.atOneInstant(() -> page(query, this::entry));
  }

  private Map.@Nullable Entry<String, Value> entry(String key) {
    Value value = index.getListed(kind, name, key);
    return value == null ? null : Map.entry(key, value);
  }

  /** Returns all entries with a prefix as they are at one instant, in the order of their keys. */
  Stream<Map.Entry<String, SharedEntry>> list(String prefix) {
    Deciding.checkOutsideTransaction(index);
    return index
        .list(kind, name, prefix)
        .map(it -> Map.entry(it.getKey(), Objects.requireNonNull(SharedEntry.of(it.getValue()))));
  }

  /** Returns all keys with a prefix as they are at one instant, in their order. */
  Stream<String> listKeys(String prefix) {
    Deciding.checkOutsideTransaction(index);
    return index.list(kind, name, prefix).map(Map.Entry::getKey);
  }

  CompletionStage<Void> put(String key, SharedEntry entry) {
    SharedKey shared = new SharedKey(kind, name, key);
    OverlayKey place = shared.toOverlayKey();
    Deciding.handlePut(index, shared, entry.ttlMillis());
    Value.Dictionary stored = entry.toStored();
    return writes.put(place, stored, List.of(index.draft(place, stored)), Route.THROUGH_LEADER);
  }

  CompletionStage<Boolean> remove(String key) {
    return remove(key, Route.THROUGH_LEADER);
  }

  private CompletionStage<Boolean> remove(String key, Route route) {
    SharedKey shared = new SharedKey(kind, name, key);
    Deciding.checkRemoval(index, shared);
    OverlayKey place = shared.toOverlayKey();
    return writes.remove(place, List.of(index.draft(place, null)), route);
  }

  /** Removes all entries, also those that cannot be converted. */
  void clear() {
    keys().keySet().forEach(key -> remove(key, Route.IN_ORDER));
  }

  /** Reports an entry that cannot be converted, and returns an exception that names it. */
  ValueException unreadable(String key, RuntimeException cause) {
    ValueException why =
        cause instanceof ValueException known ? known : new ValueException(cause.toString(), cause);
    why = why.under(key).under(name);
    index.faults().entryUnreadable(loop, describe(), why);
    return why;
  }

  /** Converts an entry. Reports it and returns null if that fails. */
  <T> @Nullable T orReport(String key, Supplier<T> convert) {
    try {
      return convert.get();
    } catch (RuntimeException e) {
      var unused = unreadable(key, e);
      return null;
    }
  }

  private boolean isOwn(SwarmEvent event) {
    return event instanceof SharedChanged change
        && change.kind() == kind
        && change.collection().equals(name);
  }

  Subscription subscribe(Consumer<SharedChanged> listener) {
    return events.subscribeToLatest(
        this::isOwn,
        event -> listener.accept((SharedChanged) event),
        "a subscriber of " + describe());
  }

  Subscription subscribe(Consumer<SharedChanged> listener, Consumer<? super EventsMissed> missed) {
    return events.subscribe(
        this::isOwn,
        event -> {
          if (event instanceof SharedChanged change) {
            listener.accept(change);
          } else if (event instanceof EventsMissed gap) {
            missed.accept(gap);
          }
        },
        "a subscriber of "
            + describe()
            + (kind == SharedKind.COUNTER
                ? ""
                : ". To keep a copy or an index, use watch, which always ends with the latest values"));
  }
}
