package dev.starling.spring.internal.shards;

import dev.starling.spring.internal.support.LocalTerm;
import dev.starling.swarm.ShardTask;
import dev.starling.swarm.Subscription;
import java.lang.System.Logger.Level;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.springframework.scheduling.concurrent.CustomizableThreadFactory;

/** Runs the tasks of all shards in an application without a node. */
public final class LocalShards {
  private static final System.Logger LOG = System.getLogger("dev.starling.spring");

  private static final long PAUSE_MILLIS = 1_000;

  private LocalShards() {}

  public static Subscription whileOwner(String name, int count, ShardTask task) {
    CustomizableThreadFactory factory = new CustomizableThreadFactory("starling-" + name + "-");
    factory.setDaemon(true);
    ExecutorService threads = Executors.newCachedThreadPool(factory);
    LocalTerm all = new LocalTerm(LocalTerm.LOWEST);
    for (int i = 0; i < count; i++) {
      int shard = i;
      threads.execute(() -> runUntilSuccess(task, shard, all));
    }
    return () -> {
      all.end();
      threads.shutdownNow();
      // Not on this thread, whose wait for the tasks has a limit.
      factory.newThread(all::close).start();
    };
  }

  private static void runUntilSuccess(ShardTask task, int shard, LocalTerm all) {
    try {
      while (all.isCurrent() && !run(task, shard, all)) {
        Thread.sleep(PAUSE_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static boolean run(ShardTask task, int shard, LocalTerm all) {
    LocalTerm term = all.part();
    try {
      task.run(shard, term);
      return true;
    } catch (Throwable t) {
      if (all.isCurrent()) {
        LOG.log(Level.WARNING, "the task of shard " + shard + " failed; it starts again in 1 s", t);
      }
      term.close();
      return false;
    }
  }
}
