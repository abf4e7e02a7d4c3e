package dev.starling.spring;

import static dev.starling.spring.Contexts.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.swarm.SwarmException;
import jakarta.annotation.PreDestroy;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

/** The node outlives the work that Spring awaits while an application stops. */
@Tag("slow")
class ShutdownTest {
  @RegisterExtension final Contexts contexts = new Contexts();

  static class Orders {
    @SwarmLock(value = "orders", waitFor = "1m")
    public void ship(Runnable work) {
      work.run();
    }
  }

  /** Tells when Spring begins to wait for its tasks. */
  @SuppressWarnings("serial")
  static class Pool extends ThreadPoolTaskExecutor {
    final CompletableFuture<Void> awaited = new CompletableFuture<>();

    Pool() {
      setWaitForTasksToCompleteOnShutdown(true);
      setAwaitTerminationSeconds(90);
    }

    @Override
    public void destroy() {
      awaited.complete(null);
      super.destroy();
    }
  }

  /** Ships a last order when it is destroyed. */
  static class Flusher {
    final Orders orders;
    volatile boolean shipped;

    Flusher(Orders orders) {
      this.orders = orders;
    }

    @PreDestroy
    void flush() {
      orders.ship(() -> shipped = true);
    }
  }

  /** Has a task on the node, which must not outlive the bean. */
  static class Leader implements DisposableBean {
    volatile boolean leads;
    volatile boolean ledAtTheEnd;

    Leader(Swarm swarm, Orders orders) {
      swarm
          .topology()
          .whileCommander(term -> {
            term.closeAtEnd(() -> leads = false);
            orders.ship(() -> leads = true);
          });
    }

    @Override
    public void destroy() {
      ledAtTheEnd = leads;
    }
  }

  private AnnotationConfigApplicationContext start(String property, Class<?>... types) {
    return contexts.start(
        "a",
        beans -> {
          beans.register(types);
          beans.register(Orders.class, SwarmLockAutoConfiguration.class);
        },
        "starling.discovery-grace=1ms",
        property);
  }

  /** One task holds the lock when Spring begins to wait, and two have not begun. */
  private long finishedTasks(String property) {
    var context = start(property, Pool.class);
    Pool pool = context.getBean(Pool.class);
    Orders orders = context.getBean(Orders.class);
    AtomicBoolean begun = new AtomicBoolean();
    Runnable work =
        () -> {
          begun.set(true);
          pool.awaited.join();
        };
    var tasks =
        Stream.generate(() -> pool.submitCompletable(() -> orders.ship(work))).limit(3).toList();
    await("a task has the lock", begun::get);
    context.close();
    return tasks.stream().filter(task -> task.isDone() && !task.isCompletedExceptionally()).count();
  }

  @Test
  void awaitedTasksKeepTheirLocksAndGetNewOnes() {
    assertEquals(3, finishedTasks("starling.shutdown="));
  }

  @Test
  void soTheyDoWithoutASwarm() {
    assertEquals(3, finishedTasks("starling.enabled=false"));
  }

  private boolean flushes(String property) {
    var context = start(property, Flusher.class);
    Flusher flusher = context.getBean(Flusher.class);
    context.close();
    return flusher.shipped;
  }

  @Test
  void aDestroyMethodGetsItsLockUnlessTheNodeIsToLeaveFirst() {
    assertTrue(flushes("starling.shutdown=after-tasks"));
    assertTrue(flushes("starling.enabled=false"));
    assertFalse(flushes("starling.shutdown=before-tasks"));
  }

  private boolean leadsAtTheEnd(String property) {
    var context = start(property, Leader.class);
    Leader leader = context.getBean(Leader.class);
    await("it leads", () -> leader.leads);
    context.close();
    return leader.ledAtTheEnd;
  }

  @Test
  void aBeanThatInjectsTheSwarmOutlivesItsTasksUnlessTheNodeIsToLeaveLast() {
    assertFalse(leadsAtTheEnd("starling.shutdown="));
    assertTrue(leadsAtTheEnd("starling.shutdown=after-beans"));
  }

  /** Stops late, as the client of a database does. */
  static class Connection implements SmartLifecycle {
    Runnable atStop = () -> {};
    private boolean running;

    @Override
    public void start() {
      running = true;
    }

    @Override
    public void stop() {
      running = false;
      atStop.run();
    }

    @Override
    public boolean isRunning() {
      return running;
    }

    @Override
    public int getPhase() {
      return 0;
    }
  }

  static class Resource implements DisposableBean {
    Runnable atEnd = () -> {};

    @Override
    public void destroy() {
      atEnd.run();
    }
  }

  record Controller(Swarm swarm, Flusher flusher) {}

  record Store(Connection connection) implements SwarmBuilderCustomizer {
    @Override
    public void customize(SwarmBuilder builder) {}
  }

  private static <T> T whenConnectionStops(
      AnnotationConfigApplicationContext context, Callable<T> look) throws Exception {
    FutureTask<T> seen = new FutureTask<>(look);
    context.getBean(Connection.class).atStop = seen;
    context.close();
    return seen.get(0, TimeUnit.SECONDS);
  }

  @Test
  void tasksEndBeforeLifecycleBeansStopAlthoughTheNodeStays() throws Exception {
    var context = start("starling.shutdown=", Pool.class, Connection.class, Leader.class);
    Swarm swarm = context.getBean(Swarm.class);
    Leader leader = context.getBean(Leader.class);
    AtomicBoolean owns = new AtomicBoolean();
    swarm
        .shards("trucks", 1)
        .whileOwner((shard, term) -> {
          term.closeAtEnd(() -> owns.set(false));
          owns.set(true);
        });
    await("both run", () -> owns.get() && leader.leads);
    assertEquals(
        List.of(false, false, true),
        whenConnectionStops(context, () -> List.of(owns.get(), leader.leads, isOpen(swarm))));
  }

  @Test
  void soDoHandlersExceptThoseOfCaches() throws Exception {
    var context = start("starling.shutdown=", Pool.class, Connection.class);
    Swarm swarm = context.getBean(Swarm.class);
    swarm.topic("news", String.class).listen(event -> {});
    swarm.topic("caches:shop", String.class).listen(event -> {});
    Runnable expose =
        () -> swarm.expose("shop", "price", (from, arguments) -> new CompletableFuture<>());
    expose.run();
    swarm.beam().join("workers", message -> {});
    await("it has joined", () -> !swarm.beam().members("workers").isEmpty());
    Callable<Set<String>> topics =
        () -> {
          expose.run(); // Throws if the name is still taken.
          await("it has left the group", () -> swarm.beam().members("workers").isEmpty());
          return swarm.topics().keySet();
        };
    assertEquals(Set.of("caches:shop"), whenConnectionStops(context, topics));
  }

  private static boolean isOpen(Swarm swarm) {
    try {
      swarm.setTag("open", "yes");
      return true;
    } catch (SwarmException e) {
      return false;
    }
  }

  private boolean outlivesConnection(String moment, Class<?>... types) throws Exception {
    var context = start("starling.shutdown=" + moment, types);
    Swarm swarm = context.getBean(Swarm.class);
    return whenConnectionStops(context, () -> isOpen(swarm));
  }

  @Test
  void aNodeThatNobodyNeedsLeavesBeforeLifecycleBeansStop() throws Exception {
    assertFalse(outlivesConnection("", Connection.class));
  }

  @Test
  void soDoesOneThatMayNeedThemUnlessItIsToldToStay() throws Exception {
    assertFalse(outlivesConnection("", Connection.class, Store.class, Pool.class));
    assertTrue(outlivesConnection("after-tasks", Connection.class, Store.class, Pool.class));
  }

  @Test
  void aBeanThatInjectsTheSwarmTakesNoLockFromOthers() {
    var context = start("starling.shutdown=", Flusher.class, Controller.class);
    Flusher flusher = context.getBean(Flusher.class);
    context.close();
    assertTrue(flusher.shipped);
  }

  @Test
  void beansAreDestroyedInTheirUsualOrder() {
    var context = start("starling.shutdown=", Pool.class, Resource.class);
    Pool pool = context.getBean(Pool.class);
    AtomicBoolean ran = new AtomicBoolean();
    context.getBean(Resource.class).atEnd = () -> pool.execute(() -> ran.set(true));
    context.close();
    assertTrue(ran.get());
  }

  @Test
  void aDestroyMethodCanBeTheFirstToUseTheRegistryWithoutASwarm() throws Exception {
    var context = start("starling.enabled=false", Resource.class);
    LockRegistry<?> registry = context.getBean(LockRegistry.class);
    var last = new FutureTask<>(() -> registry.executeLocked("report", () -> "ran"));
    context.getBean(Resource.class).atEnd = last;
    context.close();
    assertEquals("ran", last.get(0, TimeUnit.SECONDS));
  }
}
