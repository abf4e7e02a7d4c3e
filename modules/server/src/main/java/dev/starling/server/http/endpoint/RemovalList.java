package dev.starling.server.http.endpoint;

import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.value.OverlayLimits;
import dev.starling.core.value.SharedKey;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.server.json.JsonValueReader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The keys that one request removes from a map or set. */
record RemovalList(List<String> keys) {
  private static final int MAX_KEYS = 1_000;
  private static final String FIELD = "remove";

  /** The list may be larger than a stored value. */
  private static final JsonValueReader READER =
      new JsonValueReader(
          new OverlayLimits(JsonValueReader.MAX_BYTES, OverlayLimits.DEFAULT.maxDepth(), 0));

  /**
   * Reads the body, and checks all keys before any is removed.
   *
   * @throws ApiError if the body or a key is not usable
   */
  static RemovalList read(Exchange exchange, SharedKind kind, String collection) {
    Value given =
        WriteRequests.fields(exchange, READER, RemovalList::checkCount, FIELD)
            .entries()
            .get(Value.of(FIELD));
    if (!(given instanceof Value.Sequence list)) {
      throw notAList();
    }
    if (list.elements().size() > MAX_KEYS) {
      throw tooMany(list.elements().size());
    }
    List<String> keys = new ArrayList<>();
    for (Value element : list.elements()) {
      if (!(element instanceof Value.Text key)) {
        throw notAList();
      }
      WriteRequests.check(new SharedKey(kind, collection, key.value())::toOverlayKey);
      keys.add(key.value());
    }
    return new RemovalList(keys);
  }

  /** Leaves room for other fields, which only cause a warning. */
  private static void checkCount(int values) {
    if (values > 2 * MAX_KEYS) {
      throw tooMany("more");
    }
  }

  private static ApiError tooMany(Object count) {
    return new ApiError(
        HttpStatus.CONTENT_TOO_LARGE,
        "A request removes at most %s keys; this one has %s. Nothing was removed."
            .formatted(MAX_KEYS, count));
  }

  private static ApiError notAList() {
    return new ApiError(
        HttpStatus.UNPROCESSABLE_CONTENT,
        "The body needs a list of strings, as in {\"remove\":[\"a\",\"b\"]}. Nothing was removed.");
  }

  /** Removes each key. Completes with the number of those that existed, once all are done. */
  CompletionStage<Long> remove(Function<String, CompletionStage<Boolean>> removal) {
    List<CompletableFuture<Boolean>> removals =
        keys.stream().map(key -> removal.apply(key).toCompletableFuture()).toList();
    return CompletableFuture.allOf(removals.toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> removals.stream().filter(CompletableFuture::join).count());
  }
}
