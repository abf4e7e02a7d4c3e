package dev.starling.server.http.endpoint;

import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.value.OverlayLimits;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.server.json.JsonValueReader;
import dev.starling.server.json.JsonValueWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the body of a transaction. It refuses each unknown field, since a misspelled one would drop
 * a condition. It checks the limits itself, because the node tells of them only through a leader.
 */
final class TransactionBody {
  private static final int MAX_KEYS = 64;
  private static final int MAX_BYTES = 256 << 10;
  private static final Pattern TAG = Pattern.compile("(\"?)([0-9a-f]{32})\\1");

  /** The body may be larger than a stored value. */
  private static final JsonValueReader READER =
      new JsonValueReader(
          new OverlayLimits(JsonValueReader.MAX_BYTES, OverlayLimits.DEFAULT.maxDepth(), 0));

  record Check(SharedKey place, Conditions conditions) {}

  /**
   * A write.
   *
   * @param isOwned false to leave the entry without an owner; otherwise that of the request applies
   */
  record Put(SharedKey place, Value value, @Nullable Duration ttl, boolean isOwned) {}

  private record Element(SharedKey place, Map<Value, Value> fields) {
    /** Generated clients send null for a field that is not set. */
    @Nullable Value optional(String name) {
      Value given = fields.get(Value.of(name));
      return given instanceof Value.Null ? null : given;
    }
  }

  final List<Check> checks;
  final List<SharedKey> gets;
  final List<Put> puts;
  final List<SharedKey> removals;
  final Set<SharedKey> keys = new HashSet<>();

  private final Map<Value, Value> body;

  /** Throws an {@link ApiError} if the body is not usable. */
  TransactionBody(Exchange exchange) {
    body = fields(WriteRequests.value(exchange, READER), "The body", "if", "get", "put", "remove");
    checks =
        list("if", "map", "key", "etag", "absent").stream().map(TransactionBody::check).toList();
    gets = list("get", "map", "key").stream().map(Element::place).toList();
    puts =
        list("put", "map", "key", "value", "ttlMs", "owned").stream()
            .map(it -> put(it, exchange.queryParam(LeasedWrite.OWNED_BY) != null))
            .toList();
    removals = list("remove", "map", "key").stream().map(Element::place).toList();
    if (keys.isEmpty()) {
      throw unusable("The transaction is empty; name a key in if, get, put or remove.");
    } else if (puts.stream().mapToLong(it -> OverlayLimits.size(it.value)).sum() > MAX_BYTES) {
      throw tooLarge((MAX_BYTES >> 10) + " KiB in its new values");
    }
  }

  private List<Element> list(String name, String... accepted) {
    List<Value> given =
        switch (body.getOrDefault(Value.of(name), Value.NULL)) {
          case Value.Null _ -> List.of();
          case Value.Sequence list -> list.elements();
          default -> throw unusable("The field \"%s\" must be a list.".formatted(name));
        };
    List<Element> elements = new ArrayList<>();
    Set<SharedKey> seen = new HashSet<>();
    for (Value each : given) {
      String where = "An element of \"" + name + "\"";
      Map<Value, Value> fields = fields(each, where, accepted);
      if (!(fields.get(Value.of("map")) instanceof Value.Text map
          && fields.get(Value.of("key")) instanceof Value.Text key)) {
        throw unusable(where + " needs the strings \"map\" and \"key\".");
      }
      SharedKey place = new SharedKey(SharedKind.MAP, map.value(), key.value());
      WriteRequests.check(() -> SharedKey.checkName(map.value()));
      WriteRequests.check(place::toOverlayKey);
      if (!seen.add(place)) {
        throw unusable("%s occurs twice in \"%s\".".formatted(describe(place), name));
      } else if (keys.add(place) && keys.size() > MAX_KEYS) {
        throw tooLarge(MAX_KEYS + " keys");
      }
      elements.add(new Element(place, fields));
    }
    return elements;
  }

  private static Map<Value, Value> fields(Value given, String what, String... accepted) {
    String names = String.join(", ", accepted);
    if (!(given instanceof Value.Dictionary object)) {
      throw unusable("%s must be an object with some of %s.".formatted(what, names));
    }
    for (Value name : object.entries().keySet()) {
      if (!(name instanceof Value.Text text && List.of(accepted).contains(text.value()))) {
        throw unusable(
            "%s has the unknown field %.40s; it takes %s."
                .formatted(what, JsonValueWriter.write(name), names));
      }
    }
    return object.entries();
  }

  private static Check check(Element given) {
    Value etag = given.optional("etag");
    Value absent = given.optional("absent");
    Set<String> any = Set.of("*");
    if (etag == null && absent instanceof Value.Bool(boolean wanted)) {
      return new Check(
          given.place, wanted ? new Conditions(Set.of(), any) : new Conditions(any, Set.of()));
    } else if (etag instanceof Value.Text(String text)
        && (absent == null || absent.equals(Value.of(false)))) {
      Matcher tag = TAG.matcher(text);
      if (tag.matches() || any.contains(text)) {
        Set<String> match = any.contains(text) ? any : Set.of('"' + tag.group(2) + '"');
        return new Check(given.place, new Conditions(match, Set.of()));
      }
    }
    throw unusable(
        describe(given.place)
            + " needs either \"etag\", with the 32 digits of an ETag or *, or \"absent\":true.");
  }

  private static Put put(Element given, boolean hasOwner) {
    Value value = given.fields.get(Value.of("value"));
    Value ttl = given.optional("ttlMs");
    Long millis = WriteRequests.whole(ttl, Long.MIN_VALUE, Long.MAX_VALUE);
    Value owned = given.optional("owned");
    if (value == null
        || (ttl != null && millis == null)
        || (owned != null && !(owned instanceof Value.Bool))) {
      throw unusable(
          describe(given.place)
              + " needs a \"value\", and may have an integer \"ttlMs\" and a boolean \"owned\".");
    } else if (Value.TRUE.equals(owned) && !hasOwner) {
      throw unusable(describe(given.place) + " is to be owned, which needs the parameter ownedBy.");
    }
    WriteRequests.check(
        () -> OverlayLimits.DEFAULT.checkValue(new SharedEntry(value, 0).toStored()));
    return new Put(
        given.place,
        value,
        millis == null ? null : Duration.ofMillis(millis),
        !Value.of(false).equals(owned));
  }

  /** Names a key at the start of a sentence. */
  static String describe(SharedKey place) {
    return "The key \"%s\" of \"%s\"".formatted(place.key(), place.collection());
  }

  private static ApiError unusable(String why) {
    return new ApiError(HttpStatus.UNPROCESSABLE_CONTENT, why + AtomicEntry.NOTHING_WRITTEN);
  }

  private static ApiError tooLarge(String limit) {
    return new ApiError(
        HttpStatus.CONTENT_TOO_LARGE,
        "A transaction has at most " + limit + "." + AtomicEntry.NOTHING_WRITTEN);
  }
}
