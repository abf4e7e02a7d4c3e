package dev.starling.app.cli.lock;

import dev.starling.app.client.ApiClient;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.server.json.PathId;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/** A lease that a node holds for this process. Thread-safe. */
final class RemoteLease {
  static final String PATH = "/api/v1/locks";
  static final int NOT_FOUND = 404;
  static final int TAKEN = 409;

  /** One request waits as long as it can, since the next one joins the end of the queue. */
  private static final long LONGEST_WAIT_MILLIS = Duration.ofDays(7).toMillis();

  /**
   * The longest life of a lease before its first renewal. A proxy may keep waiting for a process
   * that has ended, and then nobody releases the lease.
   */
  private static final long FIRST_TTL_MILLIS = 10_000;

  private static final long PAUSE_MILLIS = 200;
  private static final byte[] NO_BODY = {};

  private final ApiClient client;
  private final String path;
  private final String token;
  private final Duration ttl;

  private RemoteLease(ApiClient client, String path, String token, Duration ttl) {
    this.client = client;
    this.path = path;
    this.token = token;
    this.ttl = ttl;
  }

  /** What to ask for. */
  record Terms(String name, String owner, Duration ttl, Duration atLeast) {}

  /**
   * Takes a lock. Also waits while the node cannot decide.
   *
   * @throws ApiException with the status {@link #TAKEN} if another holder keeps it
   */
  static RemoteLease acquire(ApiClient client, Terms terms, Duration wait)
      throws NotReachableException, ApiException, InterruptedException {
    String lock = PATH + "/" + PathId.encode(terms.name);
    String query =
        "?owner="
            + PathId.encode(terms.owner)
            + "&ttlMs="
            + Math.min(terms.ttl.toMillis(), FIRST_TTL_MILLIS)
            + "&atLeastMs="
            + terms.atLeast.toMillis();
    long begin = System.nanoTime();
    for (long left = wait.toMillis(); ; ) {
      long millis = Math.min(left, LONGEST_WAIT_MILLIS);
      try {
        JsonNode lease =
            client
                .waiting(Duration.ofMillis(millis))
                .send("POST", lock + query + "&waitMs=" + millis, NO_BODY);
        return new RemoteLease(
            client,
            lock + "/" + PathId.encode(lease.path("lease").asString()),
            lease.path("token").asString(),
            terms.ttl);
      } catch (ApiException e) {
        if (e.isTemporary() && left > 0) {
          Thread.sleep(PAUSE_MILLIS);
        }
        left = wait.toMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
        if (left <= 0 || !(e.isTemporary() || e.status() == TAKEN)) {
          throw e;
        }
      }
    }
  }

  String token() {
    return token;
  }

  /**
   * Renews the lease, and returns its new end by {@link System#nanoTime}. That counts from the
   * request, so no delay makes it too late.
   *
   * @throws ApiException with the status {@link #NOT_FOUND} if the lease has ended
   */
  long renew() throws NotReachableException, ApiException {
    long sent = System.nanoTime();
    JsonNode lease = client.send("PUT", path + "?ttlMs=" + ttl.toMillis(), NO_BODY);
    return sent + lease.path("validMs").asLong(0) * 1_000_000;
  }

  void release() throws NotReachableException, ApiException {
    client.send("DELETE", path, NO_BODY);
  }
}
