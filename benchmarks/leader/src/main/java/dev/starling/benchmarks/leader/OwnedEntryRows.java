package dev.starling.benchmarks.leader;

import dev.starling.benchmarks.leader.LockBenchmark.Row;
import dev.starling.swarm.Lease;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.CreateMode;

/** A session creates entries, until a watch on another client has seen them all. */
final class OwnedEntryRows {
  private static final int ENTRIES = 1_000;
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** One system's way to do so. */
  private interface Sessions {
    /** Begins a watch, which tells of each entry that comes (true) or goes (false). */
    AutoCloseable watch(Consumer<Boolean> listener) throws Exception;

    Session open() throws Exception;
  }

  private record Session(Creator creator, AutoCloseable end) {}

  private interface Creator {
    /** Does not wait for the answer. */
    void create(int number) throws Exception;
  }

  private final Sessions system;
  private final Semaphore created = new Semaphore(0);
  private final Semaphore removed = new Semaphore(0);
  private AutoCloseable watch = () -> {};
  private Session session = new Session(_ -> {}, () -> {});

  private OwnedEntryRows(Sessions system) {
    this.system = system;
  }

  static List<Row> of(Swarm swarm, CuratorFramework curator) throws Exception {
    return List.of(
        new OwnedEntryRows(new Starling(swarm)).row("Starling, 1,000 owned entries"),
        new OwnedEntryRows(new Curator(curator.create().forPath("/owned"), curator))
            .row("ZooKeeper, 1,000 ephemeral nodes"));
  }

  private Row row(String name) {
    return new Row(name, 1, this::createAll, this::begin, this::end, this::renew);
  }

  private void begin() throws Exception {
    watch = system.watch(comes -> (comes ? created : removed).release());
    session = system.open();
  }

  private void createAll() throws Exception {
    for (int i = 0; i < ENTRIES; i++) {
      session.creator().create(i);
    }
    awaitAll(created);
  }

  private void renew() throws Exception {
    session.end().close();
    awaitAll(removed);
    session = system.open();
  }

  private void end() throws Exception {
    session.end().close();
    watch.close();
  }

  private static void awaitAll(Semaphore seen) throws InterruptedException {
    if (!seen.tryAcquire(ENTRIES, PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
      throw new IllegalStateException("the watch has seen " + seen.availablePermits() + " changes");
    }
  }

  private record Starling(Swarm swarm) implements Sessions {
    private static SharedMap<String, Integer> mapOf(Swarm node) {
      return node.map("owned", String.class, Integer.class);
    }

    /** That node joins for each sample, since it would get the writes of all rows, too. */
    @Override
    public AutoCloseable watch(Consumer<Boolean> listener) {
      Swarm second = LockBenchmark.startClient("second");
      second.sync();
      var _ = mapOf(second).watch("path/", change -> listener.accept(!change.isRemoval()));
      return second;
    }

    @Override
    public Session open() throws InterruptedException {
      Lease lease = swarm.lock("session").withoutSharedData().acquire(PATIENCE);
      SharedMap<String, Integer> owned = mapOf(swarm).ownedBy(lease);
      return new Session(number -> owned.put("path/" + number, number), lease);
    }
  }

  private record Curator(String path, CuratorFramework first) implements Sessions {
    private CuratorFramework connect() throws InterruptedException {
      String servers = first.getZookeeperClient().getCurrentConnectionString();
      CuratorFramework client =
          CuratorFrameworkFactory.builder()
              .connectString(servers)
              .ensembleTracker(false)
              .retryPolicy(new RetryOneTime(1_000))
              .build();
      client.start();
      client.blockUntilConnected();
      return client;
    }

    @Override
    public AutoCloseable watch(Consumer<Boolean> listener) throws InterruptedException {
      CuratorFramework second = connect();
      CuratorCache cache = CuratorCache.build(second, path);
      Semaphore loaded = new Semaphore(0);
      cache
          .listenable()
          .addListener(CuratorCacheListener.builder().forInitialized(loaded::release).build());
      cache.start();
      loaded.acquire();
      cache
          .listenable()
          .addListener(
              CuratorCacheListener.builder()
                  .forCreates(_ -> listener.accept(true))
                  .forDeletes(_ -> listener.accept(false))
                  .build());
      return () -> {
        cache.close();
        second.close();
      };
    }

    @Override
    public Session open() throws InterruptedException {
      CuratorFramework client = connect();
      return new Session(
          number ->
              client
                  .create()
                  .withMode(CreateMode.EPHEMERAL)
                  .inBackground()
                  .forPath(path + "/" + number, new byte[Integer.BYTES]),
          client);
    }
  }
}
