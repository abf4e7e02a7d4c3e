package dev.starling.spring;

import static dev.starling.spring.Contexts.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.LockException;
import dev.starling.swarm.CommanderTerm;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.guard.Guard;
import dev.starling.swarm.internal.guard.LeaseScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** Shared writes of jobs and locked methods are under their leases. */
@Tag("slow")
class GuardedWritesTest {
  @RegisterExtension final Contexts contexts = new Contexts();

  static class Work {
    @CommanderOnly
    public void asJob(Runnable work) {
      work.run();
    }

    @SwarmLock(value = "stock", waitFor = "1m")
    public void locked(Runnable work) {
      work.run();
    }
  }

  private AnnotationConfigApplicationContext start(String name, String... properties) {
    return contexts.join(
        name, beans -> beans.register(Work.class, SwarmLockAutoConfiguration.class), properties);
  }

  private static SharedMap<String, Long> stock(ApplicationContext on) {
    return on.getBean(Swarm.class).map("stock", String.class, Long.class);
  }

  private static void assertJobIsGuarded(ApplicationContext on) {
    List<CommanderTerm> terms = new ArrayList<>();
    Runnable write =
        () -> {
          stock(on).put("bolts", 1L).toCompletableFuture().join();
          terms.add(CommanderGate.term());
        };
    await(
        "the job runs",
        () -> {
          on.getBean(Work.class).asJob(write);
          return !terms.isEmpty();
        });
    assertTrue(Objects.requireNonNull(Guard.of(terms.get(0))).writeGuard().hasWrites());
    assertEquals(List.of(), LeaseScope.guards(), "the next work of the thread is free");
  }

  @Test
  void aJobWritesUnderItsTermOnTheCommanderAndOnADeputy() {
    var commander = start("a", "starling.discovery-grace=1ms");
    assertJobIsGuarded(commander);
    var deputy = start("b", "spring.application.name=store");
    assertJobIsGuarded(deputy);
  }

  @Test
  void theTermsOfTestsAreAccepted() {
    var alone = start("a", "starling.enabled=false");
    Consumer<String> write =
        key ->
            stock(alone).guardedBy(CommanderGate.term()).put(key, 1L).toCompletableFuture().join();
    alone.getBean(Work.class).asJob(() -> write.accept("bolts"));
    try (TestTerm term = TestTerm.begin()) {
      stock(alone).guardedBy(term).put("nuts", 1L).toCompletableFuture().join();
    }
    assertEquals(2, stock(alone).size());
  }

  @Test
  @Tag("long")
  void aLockedMethodThrowsIfItsWriteReachesNoMajority() {
    String[] voters = {"starling.voters=3", "starling.leave-timeout=1s"};
    var other = start("a", voters);
    var holder = start("b", voters);
    Swarm swarm = holder.getBean(Swarm.class);
    swarm.connect("a@127.0.0.1").toCompletableFuture().join();
    await("it is ready", () -> swarm.readiness().isReady());
    Runnable cutOff =
        () -> {
          other.close();
          stock(holder).put("bolts", 1L).toCompletableFuture().join();
        };
    assertThrows(LockException.class, () -> holder.getBean(Work.class).locked(cutOff));
    assertTrue(stock(holder).get("bolts").isPresent(), "the method has run");
  }
}
