package dev.starling.benchmarks.leader;

import dev.starling.benchmarks.leader.LockBenchmark.Row;
import dev.starling.bucket4j.SwarmProxyManager;
import dev.starling.swarm.Swarm;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.ExpirationAfterWriteStrategy;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import io.github.bucket4j.distributed.proxy.optimization.Optimization;
import io.github.bucket4j.distributed.proxy.optimization.Optimizations;
import io.github.bucket4j.redis.lettuce.Bucket4jLettuce;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisConnectionException;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.codec.StringCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/**
 * Measures the decisions of Bucket4j on three voters, and on Redis with a replica. The arguments
 * are the seconds of a sample, the number of samples, and the seconds for which each row warms up.
 */
final class BucketBenchmark {
  private static final int KEYS = 1_000;
  private static final int THREADS = 24;
  private static final int PRIMARY_PORT = 16_379;
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** No bucket runs empty, so each decision writes. None is refilled, so they can be checked. */
  private static final long TOKENS = 1_000_000_000;

  private static final BucketConfiguration LIMIT =
      BucketConfiguration.builder()
          .addLimit(limit -> limit.capacity(TOKENS).refillIntervally(TOKENS, Duration.ofDays(1)))
          .build();
  private static final ExpirationAfterWriteStrategy EXPIRY =
      ExpirationAfterWriteStrategy.basedOnTimeForRefillingBucketUpToMax(Duration.ofSeconds(10));

  /** The buckets of one row, and the number of requests that they have admitted. */
  private record Buckets(String name, List<Bucket> all, LongAdder admitted) {
    static Buckets of(String system, ProxyManager<String> manager, int keys) {
      Optimization batching = keys == 1 ? Optimizations.batching() : Optimization.NONE_OPTIMIZED;
      List<Bucket> all =
          IntStream.range(0, keys)
              .<Bucket>mapToObj(i ->
                  manager.builder().withOptimization(batching).build(keys + "/" + i, () -> LIMIT))
              .toList();
      String name = system + (keys == 1 ? ", one key with batching" : ", 1,000 keys");
      return new Buckets(name, all, new LongAdder());
    }

    Row row() {
      return new Row(name, THREADS, this::decide);
    }

    private void decide() {
      if (!all.get(ThreadLocalRandom.current().nextInt(all.size())).tryConsume(1)) {
        throw new IllegalStateException(name + " has refused a request");
      }
      admitted.increment();
    }

    void check() {
      long taken = all.stream().mapToLong(bucket -> TOKENS - bucket.getAvailableTokens()).sum();
      if (taken != admitted.sum()) {
        throw new IllegalStateException(name + " has counted " + taken + " of " + admitted);
      }
    }
  }

  private BucketBenchmark() {}

  public static void main(String[] arguments) throws Exception {
    Runtime.getRuntime().addShutdownHook(new Thread(Processes::killAll));
    startRedis("primary", PRIMARY_PORT);
    startRedis("replica", PRIMARY_PORT + 1, "--replicaof", "127.0.0.1", "" + PRIMARY_PORT);
    try (Swarm starling = LockBenchmark.startStarling(false);
        RedisClient redis = RedisClient.create("redis://127.0.0.1:" + PRIMARY_PORT)) {
      ProxyManager<String> onSwarm =
          SwarmProxyManager.builder(starling, "limits").expirationAfterWrite(EXPIRY).build();
      ProxyManager<String> onRedis =
          Bucket4jLettuce.casBasedBuilder(awaitReplica(redis)).expirationAfterWrite(EXPIRY).build();
      List<Buckets> all = new ArrayList<>();
      for (int keys : List.of(1, KEYS)) {
        all.add(Buckets.of("Starling", onSwarm, keys));
        all.add(Buckets.of("Redis", onRedis, keys));
      }
      List<Row> rows = new ArrayList<>(all.stream().map(Buckets::row).toList());
      rows.addAll(claims(starling, redis));
      LockBenchmark.measure(
          "decisions of " + THREADS + " threads",
          rows,
          Long.parseLong(arguments[0]),
          Integer.parseInt(arguments[1]),
          Long.parseLong(arguments[2]));
      all.forEach(Buckets::check);
    }
    Processes.killAll();
  }

  /** {@code WAIT} blocks its connection, so each thread has one. */
  private static List<Row> claims(Swarm starling, RedisClient redis) {
    Duration life = Duration.ofSeconds(2);
    var map = starling.map("claims", String.class, String.class).expireAfterWrite(life);
    BlockingQueue<RedisCommands<String, String>> idle = new ArrayBlockingQueue<>(THREADS);
    IntStream.range(0, THREADS).forEach(i -> idle.add(redis.connect().sync()));
    return List.of(
        ClaimBenchmark.row(
            "Starling, `putIfAbsent`", THREADS, key -> map.putIfAbsent(key, "1").isEmpty()),
        ClaimBenchmark.row(
            "Redis, `SET NX` and `WAIT 1`",
            THREADS,
            key -> {
              RedisCommands<String, String> commands = idle.remove();
              boolean won = commands.set(key, "1", SetArgs.Builder.nx().px(life)) != null;
              return won && commands.waitForReplication(1, 10_000) == 1 && idle.add(commands);
            }));
  }

  private static void startRedis(String name, int port, String... options) throws IOException {
    Path folder = Files.createDirectories(Path.of(name));
    List<String> command = new ArrayList<>(List.of("redis-server", "--bind", "127.0.0.1"));
    command.addAll(List.of("--port", "" + port, "--dir", "" + folder, "--logfile", "redis.log"));
    command.addAll(List.of(options));
    Processes.start(name, command);
  }

  /** Returns a connection to the primary, once its replica follows it. */
  private static StatefulRedisConnection<String, byte[]> awaitReplica(RedisClient redis)
      throws InterruptedException {
    RedisConnectionException refused = null;
    for (long end = System.nanoTime() + PATIENCE.toNanos(); System.nanoTime() - end < 0; ) {
      try {
        var primary = redis.connect(RedisCodec.of(StringCodec.UTF8, ByteArrayCodec.INSTANCE));
        if (primary.sync().waitForReplication(1, 1_000) == 1) {
          return primary;
        }
        primary.close();
      } catch (RedisConnectionException e) {
        refused = e;
      }
      Thread.sleep(100);
    }
    throw new IllegalStateException("Redis has no replica; see primary/redis.log", refused);
  }
}
