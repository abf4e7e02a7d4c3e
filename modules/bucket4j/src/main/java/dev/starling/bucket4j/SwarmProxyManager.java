package dev.starling.bucket4j;

import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.AtomicMap;
import io.github.bucket4j.distributed.ExpirationAfterWriteStrategy;
import io.github.bucket4j.distributed.proxy.AbstractProxyManager;
import io.github.bucket4j.distributed.proxy.AbstractProxyManagerBuilder;
import io.github.bucket4j.distributed.proxy.ClientSideConfig;
import io.github.bucket4j.distributed.remote.CommandResult;
import io.github.bucket4j.distributed.remote.Request;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Keeps the buckets of Bucket4j in a shared map, so that one limit holds for all nodes.
 *
 * <pre>{@code
 * ProxyManager<String> buckets = SwarmProxyManager.builder(swarm, "limits")
 *     .expirationAfterWrite(ExpirationAfterWriteStrategy.basedOnTimeForRefillingBucketUpToMax(ofSeconds(10)))
 *     .requestTimeout(ofSeconds(2))
 *     .build();
 * boolean admitted = buckets.getProxy(tenant, () -> configuration).tryConsume(1);
 * }</pre>
 *
 * <p>Each call is an atomic call as in {@link SharedMap#update(Object, Duration,
 * java.util.function.Function) SharedMap.update}, with its guarantees, and so needs voters. A call
 * that throws has admitted nothing, but may have used up tokens. Buckets refill by the wall clock
 * of the node that is called. Keys may have any length.
 *
 * <p><b>Expiry.</b> A bucket stays for as long as its strategy says. Without one, it stays for
 * 3,650 days, which is also the maximum.
 *
 * <p><b>Timeout.</b> {@code requestTimeout} is 30 s unless you set it. A call that has no decision
 * by then, or can expect no leader, throws Bucket4j's {@link io.github.bucket4j.TimeoutException}.
 * If it has got its turn just before that, it may take as long again, but at most a second more.
 *
 * <p><b>Threads.</b> This class is thread-safe, and needs no closing. An asynchronous call holds no
 * thread while it waits, and has the limits of {@link dev.starling.swarm.AsyncMap}. A flood for one
 * key thus fails only calls for that key.
 */
public final class SwarmProxyManager extends AbstractProxyManager<String> {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

  private final BucketStore store;

  private SwarmProxyManager(Builder builder) {
    super(builder.getClientSideConfig());
    store =
        new BucketStore(
            AtomicMap.of(builder.map),
            builder.getExpirationAfterWrite().orElse(ExpirationAfterWriteStrategy.none()),
            this::currentTimeNanos,
            builder.getRequestTimeoutNanos().orElse(DEFAULT_TIMEOUT.toNanos()));
  }

  /**
   * Returns a builder for buckets in a map that nothing else writes.
   *
   * @param swarm a node that the caller closes
   * @throws IllegalArgumentException if {@code mapName} is not usable as the name of a map
   * @throws IllegalStateException if Bucket4j 8.10 or older is on the class path before a later one
   */
  public static Builder builder(Swarm swarm, String mapName) {
    // Up to 8.10, the same packages are in another artifact, so build tools keep both.
    if (Stream.of(ClientSideConfig.class.getMethods())
        .noneMatch(method -> method.getName().equals("apply"))) {
      throw new IllegalStateException(
          "starling-bucket4j needs Bucket4j 8.12 or later, but an older one is on the class path;"
              + " exclude the artifact bucket4j-core from the dependency that brings it, and use"
              + " com.bucket4j:bucket4j_jdk17-core");
    }
    return new Builder(swarm.map(mapName, String.class, byte[].class));
  }

  @Override
  protected <T> CommandResult<T> execute(String key, Request<T> request) {
    return store.call(key, store.executing(request));
  }

  @Override
  protected <T> CompletableFuture<CommandResult<T>> executeAsync(String key, Request<T> request) {
    return store.callAsync(key, store.executing(request));
  }

  @Override
  public void removeProxy(String key) {
    store.call(key, BucketStore::removing);
  }

  @Override
  protected CompletableFuture<Void> removeAsync(String key) {
    return store.callAsync(key, BucketStore::removing).thenAccept(found -> {});
  }

  @Override
  public boolean isAsyncModeSupported() {
    return true;
  }

  @Override
  public boolean isExpireAfterWriteSupported() {
    return true;
  }

  /**
   * Has the settings of Bucket4j. {@code maxRetries} and {@code retryStrategy} have no effect: they
   * are for back ends that compare and swap.
   */
  public static final class Builder
      extends AbstractProxyManagerBuilder<String, SwarmProxyManager, Builder> {
    private final SharedMap<String, byte[]> map;

    private Builder(SharedMap<String, byte[]> map) {
      this.map = map;
    }

    @Override
    public SwarmProxyManager build() {
      return new SwarmProxyManager(this);
    }

    @Override
    public boolean isExpireAfterWriteSupported() {
      return true;
    }
  }
}
