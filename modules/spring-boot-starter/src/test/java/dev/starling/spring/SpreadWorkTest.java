package dev.starling.spring;

import static dev.starling.spring.Contexts.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.springframework.core.NestedExceptionUtils.getMostSpecificCause;

import dev.starling.core.api.Codec;
import dev.starling.core.api.ShardGroup;
import dev.starling.core.api.Value;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.TaskTerm;
import dev.starling.swarm.TopicEvent;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** Tags, {@link TopicListener} and {@link ShardOwner} in applications. */
@Tag("full")
class SpreadWorkTest {
  @RegisterExtension final Contexts contexts = new Contexts();

  record Price(String symbol, int cents) {}

  abstract static class Listener<T> {
    final Set<String> got = ConcurrentHashMap.newKeySet();

    @TopicListener("${topic:prices}")
    void value(T value) {
      got.add("value " + value);
    }
  }

  static class Prices extends Listener<List<Price>> {
    @TopicListener("prices")
    void message(TopicEvent.Message<List<Price>> message) {
      got.add("from " + message.from() + " " + message.value().get(0).cents());
    }

    @TopicListener("prices")
    void event(TopicEvent<Integer> event) {
      got.add(event instanceof TopicEvent.Missed<Integer> missed ? "" + missed.cause() : "?");
    }

    /** Makes the bean a proxy. */
    @CommanderOnly
    void job() {}

    @TopicListener(value = "prices", codec = "raw")
    void raw(Value value) {
      got.add("raw " + (value != null));
    }

    Set<String> got() {
      return got;
    }
  }

  /** A resource of the tasks. It has the last phase, as lifecycle beans do by default. */
  static class Store implements SmartLifecycle {
    final List<String> faults = new CopyOnWriteArrayList<>();
    private volatile boolean running;

    void use() {
      if (!running) {
        faults.add("used while stopped");
      }
    }

    @Override
    public void start() {
      running = true;
    }

    @Override
    public void stop() {
      running = false;
    }

    @Override
    public boolean isRunning() {
      return running;
    }
  }

  static class Poller {
    final Set<Integer> shards = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean failed = new AtomicBoolean();
    private final Store store;

    Poller(Store store) {
      this.store = store;
    }

    @ShardOwner(group = "devices", count = 4)
    void poll(int shard, TaskTerm term) throws InterruptedException {
      store.use();
      if (!failed.getAndSet(true)) {
        throw new IllegalStateException("expected by the test");
      }
      shards.add(shard);
      term.closeAtEnd(() -> {
        Thread.sleep(50);
        store.use();
        shards.remove(shard);
      });
      term.sleep(Duration.ofDays(1));
    }
  }

  private AnnotationConfigApplicationContext start(String name, String... properties) {
    return contexts.start(
        name,
        context -> {
          context.register(Poller.class, Store.class);
          context.registerBean(Prices.class, bean -> bean.setLazyInit(true));
          context.registerBean("raw", Codec.class, () -> Codec.of(Value.class));
        },
        properties);
  }

  @Test
  void twoInstancesShareTagsMessagesAndShards() {
    var a = start("a", "starling.tags.kubernetes.io/Zone=eu");
    var b = start("b");
    Swarm swarm = b.getBean(Swarm.class);
    swarm.connect("a@127.0.0.1").toCompletableFuture().join();
    Poller first = a.getBean(Poller.class);
    Poller second = b.getBean(Poller.class);
    await("two shards each", () -> first.shards.size() == 2 && second.shards.size() == 2);

    SwarmEndpoint.State state = new SwarmEndpoint(swarm, false).state();
    assertEquals(Map.of("kubernetes.io/Zone", "eu"), state.members().get(0).tags());
    assertEquals("{prices=[a@127.0.0.1, b@127.0.0.1]}", state.topics().toString());
    List<ShardGroup> groups = state.shards();
    assertNotNull(groups);
    assertEquals(2, groups.get(0).participants().size());

    swarm.topic("prices", Price[].class).publish(new Price[] {new Price("ACME", 7)});
    Set<String> expected =
        Set.of(
            "value [Price[symbol=ACME, cents=7]]", "from b@127.0.0.1 7", "UNREADABLE", "raw true");
    await("all listeners", () -> a.getBean(Prices.class).got().size() == expected.size());
    assertEquals(expected, a.getBean(Prices.class).got());

    Store store = a.getBean(Store.class);
    a.stop();
    assertEquals(Set.of(), first.shards);
    await("all shards on b", () -> second.shards.size() == 4);
    var prices = swarm.topic("prices", String.class);
    await("only b subscribes", () -> prices.subscribers().equals(Set.of("b@127.0.0.1")));
    a.start();
    await("two shards again", () -> first.shards.size() == 2);
    a.close();
    assertEquals(Set.of(), first.shards);
    assertEquals(List.of(), store.faults);
  }

  @Test
  void withoutANodeTheInstanceOwnsAllShards() {
    var context = start("a", "starling.enabled=false");
    Poller poller = context.getBean(Poller.class);
    Store store = context.getBean(Store.class);
    await("all shards", () -> poller.shards.size() == 4);
    context.close();
    assertEquals(Set.of(), poller.shards);
    assertEquals(List.of(), store.faults);
  }

  static class NoParameter {
    @TopicListener("t")
    void on() {}
  }

  static class WithResult {
    @TopicListener("t")
    String on(String text) {
      return text;
    }
  }

  static class Unreadable {
    @TopicListener("t")
    void on(Thread value) {}
  }

  static class NoTerm {
    @ShardOwner(group = "g", count = 1)
    void run(int shard) {}
  }

  static class NoShards {
    @ShardOwner(group = "g", count = 0)
    void run(int shard, TaskTerm term) {}
  }

  static class NoName {
    @ShardOwner(group = "", count = 1)
    void run(int shard, TaskTerm term) {}
  }

  @Test
  void aMethodThatCannotWorkKeepsTheApplicationFromStarting() {
    assertRefused(NoParameter.class, false, ".on has @TopicListener, but needs one parameter");
    assertRefused(WithResult.class, false, "does not return void");
    assertRefused(Unreadable.class, false, "java.lang.Thread cannot be read from a value; name a");
    assertRefused(Prices.class, false, "no bean of type Codec is named raw");
    assertRefused(NoTerm.class, false, ".run has @ShardOwner, but needs the parameters");
    assertRefused(NoShards.class, false, "its count is 0; accepted: 1 to 1024");
    assertRefused(NoName.class, true, ".run has @ShardOwner, but the name of a group");
  }

  private void assertRefused(Class<?> bean, boolean enabled, String text) {
    Exception e =
        assertThrows(
            RuntimeException.class,
            () -> contexts.start("a", all -> all.register(bean), "starling.enabled=" + enabled));
    assertTrue(String.valueOf(getMostSpecificCause(e).getMessage()).contains(text), e::toString);
  }
}
