package dev.starling.spring;

import static dev.starling.spring.Contexts.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.springframework.core.NestedExceptionUtils.getMostSpecificCause;

import dev.starling.core.api.Token;
import dev.starling.spring.internal.support.LocalTerm;
import dev.starling.swarm.Lease;
import dev.starling.swarm.Swarm;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.io.support.SpringFactoriesLoader;

/** Tests of an application that join no swarm. */
class WithoutSwarmTest {
  @RegisterExtension final Contexts contexts = new Contexts();

  record Service(Swarm swarm) {}

  static class Listener {
    final List<String> got = new CopyOnWriteArrayList<>();

    @TopicListener("news")
    void on(String text) {
      got.add(text);
    }
  }

  @Test
  void aBeanThatNeedsTheSwarmGetsOneOfItsOwn() throws InterruptedException {
    var context =
        contexts.start(
            "off",
            all -> all.register(Service.class, Listener.class),
            "starling.enabled=false",
            "starling.voters=3");
    Swarm swarm = context.getBean(Service.class).swarm();
    try (Lease lease = swarm.lock("order").acquire(Duration.ofMinutes(1))) {
      swarm.counter("orders").add(1).toCompletableFuture().join();
      assertTrue(lease.isCurrent());
    }
    swarm.topic("news", String.class).publish("hello");
    await("the listener", () -> context.getBean(Listener.class).got.equals(List.of("hello")));
    assertEquals(List.of(), swarm.strategies());
  }

  @Test
  void thatNodeUpdatesAndWatchesAMap() {
    var context =
        contexts.start("off", all -> all.register(Service.class), "starling.enabled=false");
    var stock = context.getBean(Service.class).swarm().map("stock", String.class, Integer.class);
    assertEquals(1, stock.update("bolts", old -> old.orElse(0) + 1));
    List<String> keys = new CopyOnWriteArrayList<>();
    stock.watch(change -> keys.add(change.key())).loaded().toCompletableFuture().join();
    assertEquals(List.of("bolts"), keys);
  }

  @Test
  void thatNodeStartsOnlyWhenItIsAskedFor() {
    var context =
        contexts.start("off", all -> all.register(Listener.class), "starling.enabled=false");
    assertFalse(context.getBeanFactory().containsSingleton("swarm"));
    context.getBean(Swarm.class).topic("news", String.class).publish("late");
    await("the listener", () -> context.getBean(Listener.class).got.equals(List.of("late")));
  }

  @Test
  void aMockOfTheSwarmNeedsTheStarterTurnedOff() {
    Swarm mock =
        (Swarm)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Swarm.class},
                (self, method, arguments) -> method.getReturnType() == int.class ? 0 : null);
    Exception e =
        assertThrows(
            RuntimeException.class,
            () -> contexts.start("a", all -> all.registerBean(Swarm.class, () -> mock)));
    assertTrue(getMostSpecificCause(e).toString().contains("starling.enabled=false"), e::toString);
    contexts.start(
        "off",
        all -> {
          all.registerBean(Swarm.class, () -> mock);
          all.register(Listener.class);
        },
        "starling.enabled=false");
  }

  @Test
  void aJobCanAddAResourceWhileTheEndOfItsTermWaitsForIt() {
    LocalTerm term = new LocalTerm(LocalTerm.LOWEST);
    List<String> closed = new CopyOnWriteArrayList<>();
    Runnable job =
        () ->
            assertThrows(
                IllegalStateException.class, () -> term.closeAtEnd(() -> closed.add("late")));
    term.closeAtEnd(() -> {
      CompletableFuture.runAsync(job).get(20, TimeUnit.SECONDS);
      closed.add("gate");
    });
    term.close();
    assertEquals(List.of("late", "gate"), closed);
  }

  @Test
  void aSliceTestLearnsHowToGetASwarm() {
    Exception e =
        assertThrows(
            RuntimeException.class, () -> new AnnotationConfigApplicationContext(Service.class));
    FailureAnalyzer first =
        SpringFactoriesLoader.forDefaultResourceLocation()
            .load(FailureAnalyzer.class, (type, name, needsArguments) -> {})
            .stream()
            .filter(each -> each.analyze(e) != null)
            .findFirst()
            .orElseThrow();
    assertTrue(first.analyze(e).getAction().contains("@ImportAutoConfiguration"));
  }

  @Test
  void aUnitTestSuppliesATerm() {
    Token token = new Token(7, 0, "a@h");
    List<String> closed = new ArrayList<>();
    try (TestTerm term = TestTerm.begin(token)) {
      assertEquals(token, CommanderGate.term().token());
      CommanderGate.term().closeAtEnd(() -> closed.add("socket"));
      term.end();
      assertFalse(CommanderGate.term().isCurrent());
      assertEquals(List.of("socket"), closed);
    }
    Exception e = assertThrows(IllegalStateException.class, CommanderGate::term);
    assertTrue(e.toString().contains("TestTerm.begin()"));
  }
}
