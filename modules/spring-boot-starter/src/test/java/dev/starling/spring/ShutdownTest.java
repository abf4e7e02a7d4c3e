package dev.starling.spring;

import static dev.starling.spring.Contexts.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.swarm.Swarm;
import jakarta.annotation.PreDestroy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

/** The node outlives the work that Spring awaits while an application stops. */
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
          .whileCommander(
              term -> {
                term.closeAtEnd(() -> leads = false);
                orders.ship(() -> leads = true);
              });
    }

    @Override
    public void destroy() {
      ledAtTheEnd = leads;
    }
  }

  private AnnotationConfigApplicationContext start(String property, Class<?> bean) {
    return contexts.start(
        "a",
        beans -> beans.register(bean, Orders.class, SwarmLockAutoConfiguration.class),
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
}
