package dev.starling.spring;

import static dev.starling.spring.Contexts.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.starling.spring.internal.caches.Departures;
import dev.starling.spring.internal.caches.EvictionTopic;
import dev.starling.swarm.Swarm;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.transaction.support.TransactionTemplate;

/** What the other instances do with their caches when one leaves. */
@Tag("full")
class LeavingCachesTest {
  @RegisterExtension final Contexts contexts = new Contexts();
  @RegisterExtension final Warnings warnings = new Warnings();

  static class Stock {
    @Cacheable(cacheNames = "stock", key = "'rice'")
    public int read(Runnable work) {
      work.run();
      return 1;
    }

    @CacheEvict(cacheNames = "stock", key = "'tea'")
    public void change(Runnable work) {
      work.run();
    }
  }

  private AnnotationConfigApplicationContext start(String name) {
    return start(name, "");
  }

  private AnnotationConfigApplicationContext start(String name, String moment) {
    return contexts.start(
        name,
        beans ->
            beans.register(
                CacheEvictionTest.WithCaffeine.class,
                Stock.class,
                SwarmCacheAutoConfiguration.class),
        "starling.cache.evict-everywhere=true",
        "starling.shutdown=" + moment,
        "starling.cache.exempt=own, other");
  }

  private static Cache cache(ApplicationContext on, String name) {
    return Objects.requireNonNull(on.getBean(CacheManager.class).getCache(name));
  }

  private static void awaitClear(ApplicationContext on, Runnable cause) {
    cache(on, "stock").putIfAbsent("tea", 1);
    cause.run();
    await("the cache is cleared", () -> cache(on, "stock").get("tea") == null);
  }

  private static void connect(ApplicationContext from) {
    from.getBean(Swarm.class).connect("a@127.0.0.1").toCompletableFuture().join();
  }

  @Test
  void anEvictionAfterTheNodeHasLeftMakesTheOthersClear() {
    var stays = start("a");
    var leaves = start("b");
    cache(stays, "own").put("tea", 1);
    awaitClear(stays, () -> connect(leaves));

    leaves.getBean(Stock.class).change(leaves::close);
    awaitClear(stays, () -> {});
    warnings.await("the cache stock does not reach");
    assertNotNull(cache(stays, "own").get("tea"), "an exempt cache keeps its values");
  }

  @Test
  void anIdleInstanceSaysThatItHasFinished() {
    assertFinishes("", AnnotationConfigApplicationContext::close);
  }

  @Test
  void soDoesOneThatLeavesBeforeItsTasks() {
    assertFinishes("before-tasks", AnnotationConfigApplicationContext::close);
  }

  @Test
  void soDoesOneThatOnlyReads() {
    assertFinishes("", leaves -> leaves.getBean(Stock.class).read(leaves::close));
  }

  @Test
  void anEvictionThatWaitsForItsCommitMakesTheOthersClear() {
    var stays = start("a");
    var leaves = start("b");
    awaitClear(stays, () -> connect(leaves));
    new TransactionTemplate(new FakeTransactions())
        .executeWithoutResult(status -> {
          cache(leaves, "stock").evict("tea");
          leaves.close();
        });
    awaitClear(stays, () -> {});
  }

  private void assertFinishes(String moment, Consumer<AnnotationConfigApplicationContext> close) {
    Swarm listener = contexts.start("a").getBean(Swarm.class);
    var leaves = start("b", moment);
    List<String> heard = new CopyOnWriteArrayList<>();
    String topic = "caches:application";
    listener.topic(topic, EvictionTopic.Notice.class).listen(event -> heard.add(event.toString()));
    awaitClear(leaves, () -> connect(leaves));
    close.accept(leaves);
    await("its last notice", () -> heard.toString().contains("(finished)"));
  }

  private static List<Integer> secondsOfClears(Departures departures) {
    return IntStream.range(0, 100)
        .filter(second -> departures.update(Set.of(), TimeUnit.SECONDS.toNanos(second)))
        .boxed()
        .toList();
  }

  @Test
  void onlyAnUnfinishedInstanceCostsTheCaches() {
    Departures departures = new Departures();
    departures.update(Set.of("early", "late"), 0);
    departures.handleFinished("early");
    departures.update(Set.of(), 0);
    departures.handleFinished("late");
    assertEquals(List.of(), secondsOfClears(departures));

    departures.update(Set.of("early"), 0);
    assertEquals(List.of(2, 10, 30), secondsOfClears(departures));
  }
}
