package dev.starling.spring;

import static dev.starling.spring.Contexts.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.swarm.internal.host.HostedNode;
import dev.starling.swarm.internal.host.TagHold;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.BeansException;
import org.springframework.context.ApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

/** When a starting instance becomes known by its tags. */
@Tag("full")
class StartingTagsTest {
  private static final String WORKER = "worker@127.0.0.1";
  private static final String TAG = "starling.tags.role=worker";
  private static final Map<String, String> TAGS = Map.of("role", "worker");

  @RegisterExtension final Contexts contexts = new Contexts();

  private final int epmdPort = Ports.free();
  private final Swarm dispatcher = node("dispatcher@127.0.0.1").start();

  @AfterEach
  void stop() {
    dispatcher.close();
  }

  private SwarmBuilder node(String name) {
    return Swarm.builder()
        .name(name)
        .cookie("contexts")
        .epmdPort(epmdPort)
        .discoveryGrace(Duration.ofMillis(1));
  }

  private Swarm ownWorker() {
    return node(WORKER).tag("role", "worker").start();
  }

  private boolean isListed(Swarm worker) {
    return isListed(worker, dispatcher);
  }

  /** Subscriptions travel with the tags, so the answer is current once a new one is known. */
  private static boolean isListed(Swarm worker, Swarm by) {
    String topic = UUID.randomUUID().toString();
    worker.connect(by.self().name()).toCompletableFuture().join();
    worker.topic(topic, String.class).subscribe(value -> {});
    await("the labels arrive", () -> by.topics().containsKey(topic));
    return !by.monitor().withTag("role", "worker").isEmpty();
  }

  private Swarm start(
      boolean ownBean, BiConsumer<ApplicationContext, Swarm> constructor, String... properties) {
    List<String> all = new ArrayList<>(List.of(TAG, "starling.epmd-port=" + epmdPort));
    all.addAll(List.of(properties));
    return contexts
        .start(
            "worker",
            beans -> {
              if (ownBean) {
                beans.registerBean(Swarm.class, this::ownWorker);
              }
              beans.registerBean(
                  "orders",
                  String.class,
                  () -> {
                    constructor.accept(beans, beans.getBean(Swarm.class));
                    return "";
                  });
            },
            all.toArray(String[]::new))
        .getBean(Swarm.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void tagsAreAnnouncedAtTheRefresh(boolean ownBean) {
    Swarm worker =
        start(
            ownBean,
            (context, swarm) -> {
              assertEquals(TAGS, swarm.monitor().tags(WORKER));
              try (var child = new GenericApplicationContext(context)) {
                child.refresh();
              }
              assertFalse(isListed(swarm));
            });
    assertTrue(isListed(worker));
  }

  @ParameterizedTest
  @ValueSource(strings = {"set", "remove", "find", "read", "watch"})
  void aBeanThatUsesTagsAnnouncesThem(String use) {
    start(
        false,
        (context, swarm) -> {
          assertFalse(isListed(swarm));
          switch (use) {
            case "set" -> swarm.setTag("load", "0");
            case "remove" -> swarm.removeTag("load");
            case "find" -> assertEquals(1, swarm.monitor().withTag("role", "worker").size());
            case "read" -> swarm.monitor().tags(dispatcher.self().name());
            default -> swarm.monitor().watchTag("role", "store", update -> {});
          }
          assertTrue(isListed(swarm));
        });
  }

  /** Lets a worker address the dispatcher. Returns the sender's tags that this one sees then. */
  private Map<String, String> address(Swarm worker, String how) {
    String to = dispatcher.self().name();
    CompletableFuture<Map<String, String>> seen = new CompletableFuture<>();
    Runnable look = () -> seen.complete(dispatcher.monitor().tags(WORKER));
    dispatcher.comms().onMessage(message -> look.run());
    dispatcher.topic("asks", String.class).subscribe(value -> look.run());
    dispatcher.expose(
        "m",
        "f",
        (caller, arguments) -> {
          look.run();
          return CompletableFuture.completedFuture(Value.NULL);
        });
    Duration time = Duration.ofMinutes(1);
    switch (how) {
      case "call" -> worker.call(to, "m", "f", List.of(), time);
      case "send" -> worker.comms().send(to, Value.NULL, Priority.CRITICAL);
      case "store" -> worker.outbox().send(to, Value.NULL, time);
      case "pattern" -> worker.outbox().send("dispatcher@*", Value.NULL, time);
      default -> {
        await("the subscription arrives", () -> worker.topics().containsKey("asks"));
        worker.topic("asks", String.class).publish("", Priority.CRITICAL);
      }
    }
    await("it arrives", seen::isDone);
    return seen.join();
  }

  @ParameterizedTest
  @ValueSource(strings = {"call", "send", "store", "pattern", "publish"})
  void aBeanThatHandlesOrSendsMessagesDoesNotAnnounceThem(String how, @TempDir Path data) {
    Swarm worker =
        start(
            false,
            (context, swarm) -> {
              swarm.comms().onMessage(message -> {});
              assertFalse(isListed(swarm));
              assertEquals(Map.of(), address(swarm, how));
            },
            "starling.data-directory=" + data);
    assertTrue(isListed(worker));
  }

  @Test
  void aFailedStartDoesNotAffectTheNextNode() {
    assertThrows(BeansException.class, () -> contexts.start("worker", "starling.dist-port=-1"));
    try (Swarm worker = ownWorker()) {
      assertTrue(isListed(worker));
    }
  }

  private Swarm heldBy(TagHold hold) {
    hold.enter();
    try {
      return ownWorker();
    } finally {
      hold.exit();
    }
  }

  @Test
  void aStartThatStandsStillAnnouncesThem() {
    AtomicLong seconds = new AtomicLong();
    TagHold hold = new TagHold(() -> TimeUnit.SECONDS.toNanos(seconds.get()));
    try (Swarm worker = heldBy(hold)) {
      for (int step = 0; step < 2; step++) {
        hold.noteProgress();
        seconds.addAndGet(29);
        hold.releaseIfStalled();
        assertFalse(isListed(worker));
      }
      seconds.incrementAndGet();
      await("it is listed", () -> dispatcher.monitor().tags(WORKER).equals(TAGS));
    }
  }

  @Test
  void aNodeThatHasBegunToStopAnnouncesNone() {
    TagHold hold = new TagHold(() -> 0);
    try (Swarm worker = heldBy(hold)) {
      ((HostedNode) worker).drain(topic -> true);
      hold.release();
      assertEquals(List.of(), worker.monitor().withTags(any -> true));
      assertEquals(TAGS, worker.monitor().tags(WORKER));
    }
  }
}
