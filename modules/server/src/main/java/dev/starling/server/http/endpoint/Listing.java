package dev.starling.server.http.endpoint;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.value.OverlayLimits;
import dev.starling.core.value.Owner;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Query;
import dev.starling.server.internal.JsonNames;
import dev.starling.server.json.JsonValueWriter;
import dev.starling.server.json.PathId;
import dev.starling.swarm.Page;
import dev.starling.swarm.PageQuery;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.AtomicMap;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Collects one page of shared data, ordered by kind, collection and key. Its work is bounded
 * whatever the size of the store, so a search may return a short or empty page that has a next one.
 */
public final class Listing {
  public static final int MAX_EXAMINED = 20_000;
  private static final long MAX_EXAMINED_BYTES = 16 << 20;
  private static final long MAX_PAGE_BYTES = 4 << 20;
  private static final int BATCH = 1_000;

  enum Kind {
    ENTITY,
    WAYPOINT,
    ANNOTATION,
    MAP,
    SET,
    COUNTER;

    /** Returns whether the entries belong to named collections. */
    boolean isNamed() {
      return this == MAP || this == SET;
    }
  }

  /**
   * An entry.
   *
   * @param name of the map or set; empty for other kinds
   * @param key the key, element or id, or the name of a counter
   * @param owner null unless it is an entry of a map that ends with a lease
   */
  record Item(Kind kind, String name, String key, Value value, @Nullable Owner owner) {
    Item(Kind kind, String name, String key, Value value) {
      this(kind, name, key, value, null);
    }
  }

  /** The place after which a page begins. A null key stands for the end of the collection. */
  record Position(Kind kind, String name, @Nullable String key) {

    String text() {
      String collection = JsonNames.of(kind) + "/" + PathId.encode(name);
      return key == null ? collection : collection + "/" + PathId.encode(key);
    }

    /** Reads the result of {@link #text}; throws {@link ApiError} for anything else. */
    static Position parse(String text) {
      String[] parts = text.split("/", -1);
      try {
        if (parts.length == 2 || parts.length == 3) {
          return new Position(
              Kind.valueOf(parts[0].toUpperCase(Locale.ROOT)),
              PathId.decode(parts[1]),
              parts.length == 2 ? null : PathId.decode(parts[2]));
        }
      } catch (IllegalArgumentException e) {
        // Refused below.
      }
      throw Query.unusable("after", "the value that the previous page has named");
    }
  }

  private final Swarm swarm;
  private final Paging paging;
  private final List<Item> items = new ArrayList<>();
  private @Nullable Position last;
  private boolean hasMore;
  private int examined;
  private long examinedBytes;
  private long pageBytes;

  private Listing(Swarm swarm, Paging paging) {
    this.swarm = swarm;
    this.paging = paging;
  }

  /** Lists one map or set, or all counters, after the key that the request names. */
  static Listing ofCollection(Swarm swarm, Paging paging, Kind kind, String name) {
    Listing listing = new Listing(swarm, paging);
    listing.addCollection(kind, name, paging.after());
    return listing;
  }

  /** Lists all entries of some kinds, after the {@link Position} that the request names. */
  static Listing ofKinds(Swarm swarm, Paging paging, EnumSet<Kind> kinds) {
    Listing listing = new Listing(swarm, paging);
    Position after = paging.after() == null ? null : Position.parse(paging.after());
    for (Kind kind : kinds) {
      if (!listing.hasMore && (after == null || kind.compareTo(after.kind()) >= 0)) {
        listing.addKind(kind, after != null && after.kind() == kind ? after : null);
      }
    }
    return listing;
  }

  List<Item> items() {
    return items;
  }

  /** Returns the position after which the next page begins; null on the last page. */
  @Nullable Position next() {
    return hasMore ? last : null;
  }

  private void addKind(Kind kind, @Nullable Position after) {
    if (after != null && after.key() != null) {
      addCollection(kind, after.name(), after.key());
    } else if (after == null && !kind.isNamed()) {
      addCollection(kind, "", null);
    }
    PageQuery query = PageQuery.first(BATCH);
    Optional<PageQuery> names = Optional.of(after == null ? query : query.after(after.name()));
    while (kind.isNamed() && names.isPresent() && !hasMore) {
      Page<String> page = swarm.names(SharedKind.valueOf(kind.name()), names.get());
      for (String name : page.items()) {
        hasMore |= examined >= MAX_EXAMINED;
        if (hasMore) {
          return;
        }
        addCollection(kind, name, null);
      }
      names = page.next();
    }
  }

  private void addCollection(Kind kind, String name, @Nullable String after) {
    // One read for a page of a map shows each transaction whole.
    int most = kind == Kind.MAP ? PageQuery.MAX_LIMIT : BATCH;
    int batch = paging.search().isEmpty() ? Math.min(most, paging.limit() + 1) : BATCH;
    PageQuery first = PageQuery.first(batch).startingWith(paging.prefix());
    Optional<PageQuery> query = Optional.of(after == null ? first : first.after(after));
    while (query.isPresent()) {
      Page<Item> page = read(kind, name, query.get());
      for (Item item : page.items()) {
        hasMore = isFull();
        if (hasMore) {
          return;
        }
        examine(item);
      }
      query = page.next();
    }
    examined++;
    last = new Position(kind, name, null);
  }

  private boolean isFull() {
    return items.size() >= paging.limit()
        || pageBytes >= MAX_PAGE_BYTES
        || examined >= MAX_EXAMINED
        || examinedBytes >= MAX_EXAMINED_BYTES;
  }

  private void examine(Item item) {
    long bytes = OverlayLimits.size(item.value());
    examined++;
    examinedBytes += bytes;
    last = new Position(item.kind(), item.name(), item.key());
    if (paging.search().isEmpty()
        || paging.matches(item.name().isEmpty() ? item.key() : item.name() + ": " + item.key())
        || (item.kind() != Kind.SET && matches(item.value()))) {
      items.add(item);
      pageBytes += bytes;
    }
  }

  private boolean matches(Value value) {
    return paging.matches(JsonValueWriter.write(value)) || paging.matches(Wording.of(value));
  }

  private Page<Item> read(Kind kind, String name, PageQuery query) {
    try {
      return switch (kind) {
        case ENTITY, WAYPOINT, ANNOTATION ->
            convert(
                swarm.overlay().page(OverlayKind.valueOf(kind.name()), query),
                entry -> new Item(kind, "", entry.getKey(), entry.getValue()));
        case MAP ->
            convert(
                AtomicMap.of(swarm.map(name, String.class, Value.class)).entries(query),
                it ->
                    new Item(
                        kind, name, it.getKey(), it.getValue().value(), it.getValue().owner()));
        case SET ->
            convert(
                swarm.set(name, String.class).page(query),
                element -> new Item(kind, name, element, Value.TRUE));
        case COUNTER ->
            convert(
                swarm.names(SharedKind.COUNTER, query),
                counter -> new Item(kind, "", counter, Value.of(swarm.counter(counter).value())));
      };
    } catch (OverlayException e) {
      // A peer has written under a name that no program can open. It must not hide the others.
      return new Page<>(List.of(), Optional.empty());
    }
  }

  private static <T> Page<Item> convert(Page<T> page, Function<T, Item> item) {
    return new Page<>(page.items().stream().map(item).toList(), page.next());
  }
}
