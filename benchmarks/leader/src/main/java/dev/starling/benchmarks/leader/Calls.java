package dev.starling.benchmarks.leader;

import dev.starling.swarm.Lease;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.Transaction;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The same atomic calls on maps of texts, through each interface of a node. */
interface Calls {
  AtomicLong TEXTS = new AtomicLong();

  /** Reads a value, and replaces it with a new one. */
  void update(String map, String key, int bytes) throws Exception;

  /** Exchanges two values in a transaction. */
  void swap(String map, String one, String other) throws Exception;

  /** Writes an owned entry. */
  void own(String map, String key, int bytes) throws Exception;

  /** Lists a prefix after a sync, and throws unless it has so many entries. */
  void list(String map, String prefix, int size) throws Exception;

  static String newText(int bytes) {
    String number = Long.toString(TEXTS.incrementAndGet());
    return number + "x".repeat(bytes - number.length());
  }

  static SharedMap<String, String> texts(Swarm swarm, String map) {
    return swarm.map(map, String.class, String.class);
  }

  private static void checkSize(int listed, int size) {
    if (listed != size) {
      throw new IllegalStateException("a listing has " + listed + " of " + size + " entries");
    }
  }

  private static boolean swap(
      Transaction tx, SharedMap<String, String> map, String one, String other) {
    String first = tx.get(map, one).orElseThrow();
    tx.put(map, one, tx.get(map, other).orElseThrow());
    tx.put(map, other, first);
    return true;
  }

  static Lease session(Swarm swarm, String name) throws InterruptedException {
    return swarm.lock(name).withoutSharedData().acquire(Duration.ofMinutes(1));
  }

  record Blocking(Swarm swarm, Lease session) implements Calls {
    @Override
    public void update(String map, String key, int bytes) {
      texts(swarm, map).update(key, _ -> newText(bytes));
    }

    @Override
    public void swap(String map, String one, String other) {
      swarm.transact(tx -> Calls.swap(tx, texts(swarm, map), one, other));
    }

    @Override
    public void own(String map, String key, int bytes) {
      texts(swarm, map).ownedBy(session).asMap().put(key, newText(bytes));
    }

    @Override
    public void list(String map, String prefix, int size) {
      swarm.sync();
      checkSize(texts(swarm, map).entries(prefix).size(), size);
    }
  }

  record Async(Swarm swarm, Lease session) implements Calls {
    @Override
    public void update(String map, String key, int bytes) {
      texts(swarm, map).async().update(key, _ -> newText(bytes)).toCompletableFuture().join();
    }

    @Override
    public void swap(String map, String one, String other) {
      swarm
          .transactAsync(tx -> Calls.swap(tx, texts(swarm, map), one, other))
          .toCompletableFuture()
          .join();
    }

    @Override
    public void own(String map, String key, int bytes) {
      texts(swarm, map).ownedBy(session).put(key, newText(bytes)).toCompletableFuture().join();
    }

    @Override
    public void list(String map, String prefix, int size) {
      var listed = swarm.syncAsync().thenApply(_ -> texts(swarm, map).entries(prefix));
      checkSize(listed.toCompletableFuture().join().size(), size);
    }
  }

  /** Its functions read the own copy first, and repeat a write whose condition fails. */
  record Http(String api, String session) implements Calls {
    static Http at(String address) throws IOException {
      String api = "http://" + address + "/api/v1/";
      String grant = HttpCall.post(api + "locks/http?data=none&ttlMs=3600000", "").body();
      return new Http(api, JsonMapper.shared().readTree(grant).required("lease").asString());
    }

    private String url(String map, String key) {
      return api + "maps/" + map + "/" + key;
    }

    private static String quoted(String text) {
      return '"' + text + '"';
    }

    @Override
    public void update(String map, String key, int bytes) throws IOException {
      Map<String, String> unchanged;
      do {
        unchanged = Map.of("If-Match", HttpCall.get(url(map, key)).tag());
      } while (HttpCall.of("PUT", url(map, key), unchanged, quoted(newText(bytes))).isRefused());
    }

    @Override
    public void swap(String map, String one, String other) throws IOException {
      String transaction;
      do {
        HttpCall first = HttpCall.get(url(map, one));
        HttpCall second = HttpCall.get(url(map, other));
        transaction =
            "{\"if\":[%s,%s],\"put\":[%s,%s]}"
                .formatted(
                    part(map, one, "etag", first.tag()),
                    part(map, other, "etag", second.tag()),
                    part(map, one, "value", second.body()),
                    part(map, other, "value", first.body()));
      } while (HttpCall.post(api + "transactions", transaction).isRefused());
    }

    private static String part(String map, String key, String field, String json) {
      return "{\"map\":\"" + map + "\",\"key\":\"" + key + "\",\"" + field + "\":" + json + "}";
    }

    @Override
    public void own(String map, String key, int bytes) throws IOException {
      HttpCall.of("PUT", url(map, key) + "?ownedBy=" + session, Map.of(), quoted(newText(bytes)));
    }

    @Override
    public void list(String map, String prefix, int size) throws IOException {
      String page = HttpCall.get(api + "maps/" + map + "?latest=true&prefix=" + prefix).body();
      JsonNode entries = JsonMapper.shared().readTree(page);
      checkSize(entries.size(), size);
    }
  }

  record Elixir(ElixirCallers callers) implements Calls {
    @Override
    public void update(String map, String key, int bytes) throws IOException {
      callers.call("update", map, key, "" + bytes);
    }

    @Override
    public void swap(String map, String one, String other) throws IOException {
      callers.call("swap", map, one, other);
    }

    @Override
    public void own(String map, String key, int bytes) throws IOException {
      callers.call("own", map, key, "" + bytes);
    }

    @Override
    public void list(String map, String prefix, int size) throws IOException {
      callers.call("list", map, prefix, "" + size);
    }
  }
}
