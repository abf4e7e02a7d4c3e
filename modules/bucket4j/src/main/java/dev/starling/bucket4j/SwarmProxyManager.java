package dev.starling.bucket4j;

import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import io.github.bucket4j.distributed.ExpirationAfterWriteStrategy;
import io.github.bucket4j.distributed.proxy.AbstractProxyManager;
import io.github.bucket4j.distributed.proxy.AbstractProxyManagerBuilder;
import io.github.bucket4j.distributed.remote.CommandResult;
import io.github.bucket4j.distributed.remote.Request;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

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
 * <p>Each call is a {@link SharedMap#update(Object, Duration, java.util.function.Function)
 * SharedMap.update}, with its guarantees and exceptions, and so needs voters. A call that throws
 * has admitted nothing, but may have used up tokens. Buckets refill by the wall clock of the node
 * that is called. Keys may have any length.
 *
 * <p><b>Expiry.</b> Without a strategy, a bucket stays for 3,650 days, which is also the maximum. A
 * fixed time to live is used as it is. With other strategies, a bucket stays at least as long as
 * they say, and usually a quarter longer.
 *
 * <p><b>Timeout.</b> {@code requestTimeout} is 30 s unless you set it, and limits the wait for the
 * key's lock. If others have held it for that long, the call throws Bucket4j's {@link
 * io.github.bucket4j.TimeoutException}. A blocking call can take longer, as {@code update} can. An
 * asynchronous call fails with that exception when the time is over, whatever it waits for. If it
 * has got its turn just before that, it may take up to a second more.
 *
 * <p><b>Threads.</b> This class is thread-safe, and needs no closing. Asynchronous calls run on up
 * to 64 daemon threads, and those for one key in their order. If 10,000 are unfinished, a further
 * one fails with a {@link dev.starling.core.api.LockException} whose reason is {@code FULL}. The
 * nodes of the test kit belong to one thread, so use only blocking calls with them.
 */
public final class SwarmProxyManager extends AbstractProxyManager<String> {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

  private final BucketStore store;
  private final AsyncCalls calls = new AsyncCalls();
  private final long timeoutNanos;

  private SwarmProxyManager(Builder builder) {
    super(builder.getClientSideConfig());
    Expiry expiry =
        new Expiry(builder.getExpirationAfterWrite().orElse(ExpirationAfterWriteStrategy.none()));
    store = new BucketStore(builder.map, expiry, this::currentTimeNanos);
    timeoutNanos = builder.getRequestTimeoutNanos().orElse(DEFAULT_TIMEOUT.toNanos());
  }

  /**
   * Returns a builder for buckets in a map that nothing else writes.
   *
   * @param swarm a node that the caller closes
   * @throws IllegalArgumentException if {@code mapName} is not usable as the name of a map
   */
  public static Builder builder(Swarm swarm, String mapName) {
    return new Builder(swarm.map(mapName, String.class, byte[].class));
  }

  @Override
  protected <T> CommandResult<T> execute(String key, Request<T> request) {
    return store.execute(key, request, Deadline.after(timeoutNanos));
  }

  @Override
  protected <T> CompletableFuture<CommandResult<T>> executeAsync(String key, Request<T> request) {
    Deadline deadline = Deadline.after(timeoutNanos);
    return calls.submit(key, deadline, () -> store.execute(key, request, deadline));
  }

  @Override
  public void removeProxy(String key) {
    store.remove(key, Deadline.after(timeoutNanos));
  }

  @Override
  protected CompletableFuture<Void> removeAsync(String key) {
    Deadline deadline = Deadline.after(timeoutNanos);
    return calls.submit(key, deadline, () -> store.remove(key, deadline)).thenAccept(found -> {});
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
