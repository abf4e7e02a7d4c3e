package dev.starling.server.http.endpoint;

import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpMethod;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.server.http.transport.Query;
import dev.starling.server.json.JsonValueWriter;
import dev.starling.server.json.PathId;
import dev.starling.swarm.SharedCounter;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SharedSet;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.AtomicMap;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads and changes named maps, sets and counters. */
record SharedEndpoint(HttpMethod method, String path, NodeHandle node, Action action)
    implements Endpoint {
  private static final String MAPS = "/api/v1/maps";
  private static final String SETS = "/api/v1/sets";
  private static final String COUNTERS = "/api/v1/counters";
  private static final String NAME = "/{name}";
  private static final String ENTRY = "/{name}/{key}";
  static final String TTL = "ttlMs";

  /** The position of the name in the path, when it is split at slashes. The key follows. */
  private static final int NAME_SEGMENT = 4;

  private static final Value ADD = Value.of("add");

  /** Performs a request and sets the response. */
  private interface Action {
    void run(Exchange exchange, Swarm swarm) throws IOException;
  }

  /** Returns all endpoints for named maps, sets and counters. */
  static List<Endpoint> all(NodeHandle node, LocksEndpoint locks) {
    return List.of(
        new SharedEndpoint(HttpMethod.GET, MAPS, node, names(SharedKind.MAP)),
        new SharedEndpoint(HttpMethod.GET, MAPS + NAME, node, SharedEndpoint::entries),
        new SharedEndpoint(HttpMethod.POST, MAPS + NAME, node, SharedEndpoint::removeEntries),
        new SharedEndpoint(HttpMethod.GET, MAPS + ENTRY, node, SharedEndpoint::value),
        new SharedEndpoint(
            HttpMethod.PUT, MAPS + ENTRY, node, (exchange, swarm) -> put(exchange, swarm, locks)),
        new SharedEndpoint(
            HttpMethod.DELETE,
            MAPS + ENTRY,
            node,
            (exchange, swarm) -> removeEntry(exchange, swarm, locks)),
        new SharedEndpoint(HttpMethod.GET, SETS, node, names(SharedKind.SET)),
        new SharedEndpoint(
            HttpMethod.GET,
            SETS + NAME,
            node,
            (exchange, swarm) ->
                CollectionLists.entries(
                    exchange, swarm, Listing.Kind.SET, set(exchange, swarm).name())),
        new SharedEndpoint(HttpMethod.POST, SETS + NAME, node, SharedEndpoint::removeElements),
        new SharedEndpoint(HttpMethod.PUT, SETS + ENTRY, node, SharedEndpoint::add),
        new SharedEndpoint(HttpMethod.DELETE, SETS + ENTRY, node, SharedEndpoint::removeElement),
        new SharedEndpoint(HttpMethod.GET, COUNTERS, node, SharedEndpoint::counters),
        new SharedEndpoint(HttpMethod.GET, COUNTERS + NAME, node, SharedEndpoint::total),
        new SharedEndpoint(HttpMethod.POST, COUNTERS + NAME, node, SharedEndpoint::count),
        new SharedEndpoint(
            HttpMethod.DELETE, COUNTERS + NAME, node, SharedEndpoint::removeCounter));
  }

  @Override
  public List<String> parameters() {
    List<String> ofWrites =
        takesConditions() ? with(WriteAck.PARAMETERS, LeasedWrite.OWNED_BY) : WriteAck.PARAMETERS;
    return switch (method) {
      case GET ->
          switch (path) {
            case MAPS + ENTRY, COUNTERS + NAME -> List.of(Latest.PARAMETER);
            case MAPS + NAME -> with(Paging.PARAMETERS, Latest.PARAMETER, CollectionLists.OWNERS);
            default -> with(Paging.PARAMETERS, Latest.PARAMETER);
          };
      case PUT -> with(ofWrites, TTL, KeepLocal.PARAMETER);
      case POST, DELETE -> ofWrites;
    };
  }

  private static List<String> with(List<String> names, String... more) {
    return Stream.concat(Stream.of(more), names.stream()).toList();
  }

  /** Programs rely on this. */
  @Override
  public boolean ignoresTrailingSlash() {
    return true;
  }

  @Override
  public boolean takesConditions() {
    return path.equals(MAPS + ENTRY);
  }

  @Override
  public void handle(Exchange exchange) throws IOException {
    action.run(exchange, node.swarm());
  }

  private static Action names(SharedKind kind) {
    return (exchange, swarm) -> CollectionLists.names(exchange, swarm, kind);
  }

  private static SharedMap<String, Value> map(Exchange exchange, Swarm swarm) {
    return WriteRequests.checked(
        () -> swarm.map(segment(exchange, NAME_SEGMENT), String.class, Value.class));
  }

  private static SharedSet<String> set(Exchange exchange, Swarm swarm) {
    return WriteRequests.checked(() -> swarm.set(segment(exchange, NAME_SEGMENT), String.class));
  }

  private static SharedCounter counter(Exchange exchange, Swarm swarm) {
    return WriteRequests.checked(() -> swarm.counter(segment(exchange, NAME_SEGMENT)));
  }

  private static String key(Exchange exchange) {
    return segment(exchange, NAME_SEGMENT + 1);
  }

  private static String segment(Exchange exchange, int index) {
    return PathId.decode(exchange.path().split("/", -1)[index]);
  }

  private static void entries(Exchange exchange, Swarm swarm) {
    CollectionLists.entries(exchange, swarm, Listing.Kind.MAP, map(exchange, swarm).name());
  }

  private static void value(Exchange exchange, Swarm swarm) {
    SharedMap<String, Value> map = map(exchange, swarm);
    String key = WriteRequests.checked(() -> key(exchange));
    Conditions conditions = Conditions.of(exchange);
    // Some clients add If-Match to each PUT of what they have cached, without being asked to. A
    // proxy that compresses changes the tag.
    exchange.header("Cache-Control", "no-store, no-transform");
    Consumer<Optional<SharedEntry>> answer =
        found -> show(exchange, conditions, found.orElseThrow(() -> absent(map.name(), key, MAPS)));
    if (new Query(exchange).flag(Latest.PARAMETER)) {
      new AtomicEntry(exchange, map, key)
          .read(found ->
              answer.accept(
                  found.map(value -> new SharedEntry(value, 0, Owners.of(map, key, value)))));
    } else {
      answer.accept(Optional.ofNullable(AtomicMap.of(map).entry(key)));
    }
  }

  private static void show(Exchange exchange, Conditions conditions, SharedEntry entry) {
    Value value = entry.value();
    String mismatch = conditions.mismatch(value);
    if (mismatch != null) {
      throw new ApiError(HttpStatus.PRECONDITION_FAILED, mismatch);
    }
    exchange.header("ETag", EntityTag.of(value));
    Owners.show(exchange, entry.owner());
    if (conditions.excludes(value)) {
      exchange.status(HttpStatus.NOT_MODIFIED);
    } else {
      exchange.contentType(JSON).result(JsonValueWriter.write(value));
    }
  }

  private static void put(Exchange exchange, Swarm swarm, LocksEndpoint locks) {
    Value value = WriteRequests.value(exchange);
    SharedMap<String, Value> map = locks.owning(exchange).apply(map(exchange, swarm));
    Duration ttl = ttl(exchange);
    WriteAck ack = WriteAck.of(exchange);
    KeepLocal keep = KeepLocal.of(exchange, swarm);
    if (keep != null) {
      putUnlessPresent(exchange, keep, SharedKind.MAP, map.name(), value);
    } else if (exchange.isAtomicChange()) {
      String key = WriteRequests.checked(() -> key(exchange));
      SharedMap<String, Value> view =
          ttl == null ? map : WriteRequests.checked(() -> map.expireAfterWrite(ttl));
      new AtomicEntry(exchange, ack.view(view, view::withAck), key)
          .put(Conditions.of(exchange), value, old -> ack.confirm());
    } else {
      ack.write(
          map,
          map::withAck,
          it -> ttl == null ? it.put(key(exchange), value) : it.put(key(exchange), value, ttl));
    }
    exchange.status(HttpStatus.NO_CONTENT);
  }

  private static void putUnlessPresent(
      Exchange exchange, KeepLocal keep, SharedKind kind, String name, Value value) {
    Duration ttl = ttl(exchange);
    keep.write(
        WriteRequests.checked(() -> new SharedKey(kind, name, key(exchange)).toOverlayKey()),
        WriteRequests.checked(
                () -> ttl == null ? new SharedEntry(value, 0) : SharedEntry.expiring(value, ttl))
            .toStored());
  }

  private static void removeEntry(Exchange exchange, Swarm swarm, LocksEndpoint locks) {
    SharedMap<String, Value> map = locks.owning(exchange).apply(map(exchange, swarm));
    String key = WriteRequests.checked(() -> key(exchange));
    WriteAck ack = WriteAck.of(exchange);
    if (exchange.isAtomicChange()) {
      removeAtomically(exchange, ack.view(map, map::withAck), key, ack);
    } else if (ack.write(map, map::withAck, it -> it.remove(key))) {
      exchange.status(HttpStatus.NO_CONTENT);
    } else {
      throw absent(map.name(), key, MAPS);
    }
  }

  private static void removeAtomically(
      Exchange exchange, SharedMap<String, Value> map, String key, WriteAck ack) {
    Conditions conditions = Conditions.of(exchange);
    Consumer<Optional<Value>> answer =
        old -> {
          Value taken = old.orElseThrow(() -> absent(map.name(), key, MAPS));
          ack.confirm();
          if (conditions.matchesAny()) {
            exchange.contentType(JSON).result(JsonValueWriter.write(taken));
          } else {
            exchange.status(HttpStatus.NO_CONTENT);
          }
        };
    new AtomicEntry(exchange, map, key).remove(conditions, answer);
  }

  private static void removeEntries(Exchange exchange, Swarm swarm) {
    SharedMap<String, Value> map = map(exchange, swarm);
    RemovalList keys = RemovalList.read(exchange, SharedKind.MAP, map.name());
    exchange.json(WriteAck.of(exchange).write(map, map::withAck, it -> keys.remove(it::remove)));
  }

  private static void removeElements(Exchange exchange, Swarm swarm) {
    SharedSet<String> set = set(exchange, swarm);
    RemovalList keys = RemovalList.read(exchange, SharedKind.SET, set.name());
    exchange.json(WriteAck.of(exchange).write(set, set::withAck, it -> keys.remove(it::remove)));
  }

  private static void add(Exchange exchange, Swarm swarm) {
    WriteRequests.ignoreBody(exchange);
    SharedSet<String> set = set(exchange, swarm);
    Duration ttl = ttl(exchange);
    KeepLocal keep = KeepLocal.of(exchange, swarm);
    if (keep != null) {
      putUnlessPresent(exchange, keep, SharedKind.SET, set.name(), Value.TRUE);
    } else {
      WriteAck.of(exchange)
          .write(
              set,
              set::withAck,
              it -> ttl == null ? it.add(key(exchange)) : it.add(key(exchange), ttl));
    }
    exchange.status(HttpStatus.NO_CONTENT);
  }

  private static void removeElement(Exchange exchange, Swarm swarm) {
    SharedSet<String> set = set(exchange, swarm);
    String element = WriteRequests.checked(() -> key(exchange));
    if (!WriteAck.of(exchange).write(set, set::withAck, it -> it.remove(element))) {
      throw absent(set.name(), element, SETS);
    }
    exchange.status(HttpStatus.NO_CONTENT);
  }

  private static ApiError absent(String name, String key, String path) {
    return new ApiError(
        HttpStatus.NOT_FOUND,
        "There is no \"%s\" in \"%s\"; GET %s/%s lists what there is."
            .formatted(key, name, path, PathId.encode(name)));
  }

  private static void counters(Exchange exchange, Swarm swarm) {
    CollectionLists.entries(exchange, swarm, Listing.Kind.COUNTER, "");
  }

  private static void total(Exchange exchange, Swarm swarm) {
    SharedCounter counter = counter(exchange, swarm);
    Latest.await(exchange, swarm);
    exchange.json(WriteRequests.checked(counter::value));
  }

  private static void count(Exchange exchange, Swarm swarm) {
    SharedCounter counter = counter(exchange, swarm);
    Value given = WriteRequests.fields(exchange, "add").entries().get(ADD);
    Long amount = WriteRequests.whole(given, Long.MIN_VALUE, Long.MAX_VALUE);
    if (amount == null) {
      throw new ApiError(
          HttpStatus.UNPROCESSABLE_CONTENT,
          "The body needs a 64-bit integer \"add\"; a negative one is subtracted."
              + " Write one of more than 15 digits without a point or an exponent.");
    }
    WriteAck.of(exchange).write(counter, counter::withAck, it -> it.add(amount));
    exchange.json(counter.value());
  }

  private static void removeCounter(Exchange exchange, Swarm swarm) {
    SharedCounter counter = counter(exchange, swarm);
    if (!WriteAck.of(exchange).write(counter, counter::withAck, SharedCounter::remove)) {
      throw new ApiError(
          HttpStatus.NOT_FOUND,
          "There is no counter \"%s\"; GET %s lists all.".formatted(counter.name(), COUNTERS));
    }
    exchange.status(HttpStatus.NO_CONTENT);
  }

  static @Nullable Duration ttl(Exchange exchange) {
    // The map or set checks the range.
    Long millis = new Query(exchange).whole(TTL, Long.MIN_VALUE, Long.MAX_VALUE);
    return millis == null ? null : Duration.ofMillis(millis);
  }
}
