package dev.starling.testkit.messages;

import static dev.starling.core.api.Priority.CRITICAL;
import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Rights;
import dev.starling.core.api.SendOutcome.Reason;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.TypeRef;
import dev.starling.core.api.Value;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.LabelMessage;
import dev.starling.core.view.ViewConfig;
import dev.starling.swarm.Receipt;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.Topic;
import dev.starling.swarm.TopicEvent;
import dev.starling.swarm.TopicException;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.CoreInput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Topics as a program sees them. */
class TopicsTest {
  private final VirtualSwarm swarm = new VirtualSwarm(1, true);
  private final List<String> seen = new ArrayList<>();

  private void start(String... nodes) {
    swarm.add(nodes);
    swarm.start(nodes);
    swarm.advance(ofSeconds(10));
  }

  private Topic<String> news(String node) {
    return swarm.node(node).topic("news", String.class);
  }

  private Subscription subscribe(String node) {
    return news(node)
        .subscribe(
            text -> seen.add(node + " " + text),
            missed -> seen.add(node + " " + missed.cause() + " " + missed.count()));
  }

  private Receipt await(CompletionStage<Receipt> stage) {
    CompletableFuture<Receipt> future = stage.toCompletableFuture();
    assertTrue(swarm.advanceUntil(future::isDone, ofSeconds(70)));
    return future.join();
  }

  private void assertSeen(int seconds, String... expected) {
    swarm.advance(ofSeconds(seconds));
    assertEquals(List.of(expected), seen);
    seen.clear();
  }

  @Test
  void onlySubscribersGetAMessageAndHandlersOfMessagesDoNot() {
    start("a", "b", "c");
    swarm.node("b").comms().onMessage(message -> seen.add("handler"));
    swarm
        .node("b")
        .subscribe(event -> {
          if (event instanceof SwarmEvent.MessageReceived) {
            seen.add("event");
          }
        });
    subscribe("a");
    Subscription ofB = subscribe("b");
    assertEquals(Set.of("a", "b"), await(news("a").publish("one", CRITICAL)).delivered());
    assertSeen(1, "a one", "b one");
    assertEquals(Map.of("news", Set.of("a", "b")), swarm.node("c").topics());

    ofB.close();
    assertEquals(Map.of("b", Reason.NOT_TAKEN), await(news("c").publish("two", CRITICAL)).failed());
    assertEquals(Set.of("a"), await(news("c").publish("three")).outcomes().keySet());
    subscribe("b");
    news("c").publish("four");
    swarm.advance(ofSeconds(2));
    seen.sort(null);
    assertSeen(0, "a four", "a three", "a two", "b four");
  }

  @Test
  void aPublisherThatHasJustConnectedWaitsForTheSubscriptions() {
    start("b");
    subscribe("b");
    // Labels of this size follow the hello.
    List.of("1", "2", "3", "4").forEach(key -> swarm.tag("b", key, "v".repeat(1_024)));
    swarm.add("a");
    worldOf(swarm).setLatency("a", "b", ofMillis(100));
    worldOf(swarm).start("a");
    swarm
        .node("a")
        .subscribe(event -> {
          if (event instanceof SwarmEvent.NodeUp) {
            assertEquals(Set.of(), news("a").subscribers());
            news("a").publish("first");
            news("a").publish("second");
          }
        });
    assertSeen(5, "b first", "b second");
  }

  @Test
  void onlyTheFirstSubscriptionWaitsForAMemberThatDoesNotAnswer() {
    start("a", "b");
    worldOf(swarm).requireProcess("b").lose((to, message) -> message instanceof LabelMessage);
    Duration before = swarm.elapsed();
    subscribe("b");
    assertEquals(5, swarm.elapsed().minus(before).toSeconds());
    swarm.node("b").topic("other", String.class).subscribe(seen::add);
    assertEquals(5, swarm.elapsed().minus(before).toSeconds());
  }

  @Test
  void aSubscriberThatDoesNotAnswerLeavesRoomForOtherMessages() {
    start("a", "b");
    subscribe("b");
    swarm.stop("b");
    Topic<String> news = news("a");
    for (int i = 0; i < 10_000; i++) {
      news.publish("x", CRITICAL);
    }
    assertEquals(Map.of("b", Reason.QUEUE_FULL), await(news.publish("x", CRITICAL)).failed());
    swarm.node("b").comms().onMessage(message -> seen.add("direct"));
    swarm.node("a").comms().send("b", Value.of(1), CRITICAL);
    swarm.resume("b");
    swarm.advance(ofSeconds(3));
    assertEquals(10_002, seen.size());
    assertTrue(seen.containsAll(List.of("direct", "b LOST 1")));
  }

  @Test
  void messagesTakeARelayAndThoseThatItDoesNotCarryAreReported() {
    start("a", "b", "c");
    swarm.cut("a", "c");
    swarm.advance(ofSeconds(60));
    subscribe("c");
    news("a").publish("high");
    assertSeen(1, "c high");
    assertEquals(Set.of("c"), await(news("a").publish("critical", CRITICAL)).delivered());
    assertEquals(
        Map.of("c", Reason.NOT_CONNECTED), await(news("a").publish("x", Priority.NORMAL)).failed());
    assertSeen(2, "c critical", "c LOST 1");
  }

  @Test
  void aPartialViewDeliversToAllSubscribers() {
    worldOf(swarm).setViews(node -> new ViewConfig(2, 1));
    start("n0", "n1", "n2", "n3", "n4", "n5", "n6", "n7", "n8", "n9");
    swarm.advance(ofSeconds(60));
    Duration before = swarm.elapsed();
    swarm.nodes().forEach(this::subscribe);
    assertTrue(swarm.elapsed().minus(before).toSeconds() < 5);
    assertEquals(swarm.nodes(), await(news("n3").publish("all", CRITICAL)).delivered());
    assertEquals(10, seen.size());
  }

  @Test
  void lostMessagesAreCountedAlsoTheFirstAndTheLast() {
    start("a", "b");
    subscribe("b");
    for (String text : List.of("lost", "lost", "kept", "lost")) {
      worldOf(swarm)
          .requireProcess("a")
          .lose((to, message) -> text.equals("lost") && message instanceof CommsMessage.Topical);
      news("a").publish(text);
    }
    worldOf(swarm).requireProcess("a").lose((to, message) -> false);
    assertSeen(2, "b LOST 2", "b kept", "b LOST 1");
  }

  @Test
  void aSubscriberLearnsWhatWasPublishedWhileItWasDown() {
    start("a", "b");
    subscribe("b");
    swarm.cut("a", "b");
    assertTrue(swarm.advanceUntil(() -> news("a").subscribers().isEmpty(), ofSeconds(60)));
    assertEquals(Map.of(), await(news("a").publish("one", CRITICAL)).outcomes());
    news("a").publish("two", CRITICAL);
    swarm.advance(ofSeconds(61)); // Until their deadline, both wait.
    swarm.heal("a", "b");
    assertSeen(60, "b LOST 0", "b LOST 0", "b LOST 2");
  }

  @Test
  void aTimeoutTellsWhoHasConfirmedSoFar() {
    start("a", "b", "c");
    subscribe("b");
    subscribe("c");
    swarm.stop("c");
    Receipt receipt = await(news("a").publish("one", CRITICAL, ofSeconds(1)));
    assertEquals(Set.of("b"), receipt.delivered());
    assertEquals(Map.of("c", Reason.EXPIRED), receipt.failed());
    swarm.resume("c");
    assertSeen(1, "b one", "c one");
  }

  @Test
  void aCriticalMessageIsNotForTheNextProcessOfThatName() {
    start("a", "b");
    subscribe("b");
    swarm.stop("b");
    CompletionStage<Receipt> receipt = news("a").publish("old", CRITICAL);
    swarm.advance(ofSeconds(1));
    swarm.kill("b");
    swarm.start("b");
    subscribe("b");
    assertEquals(Map.of("b", Reason.NOT_TAKEN), await(receipt).failed());
    assertSeen(5);
  }

  @Test
  @Tag("slow")
  void aSubscriberThatDoesNotRunMissesWhatExceedsItsQueue() {
    start("a");
    List<Runnable> later = new ArrayList<>();
    List<TopicEvent<String>> slow = new ArrayList<>();
    Topic<String> news = news("a");
    news.listen(slow::add, later::add);
    news.subscribe(seen::add);
    for (int i = 0; i < 100_002; i++) {
      news.publish("x", CRITICAL);
    }
    assertEquals(Map.of("a", Reason.NOT_TAKEN), await(news.publish("x", CRITICAL)).failed());
    assertEquals(100_003, seen.size());
    later.get(0).run();
    assertEquals(100_001, slow.size());
    assertTrue(
        slow.get(100_000) instanceof TopicEvent.Missed<String> missed
            && missed.count() == 3
            && missed.cause() == TopicEvent.Cause.SLOW);
  }

  @Test
  void aValueOfAnotherTypeIsReportedAndAHandlerMayThrow() {
    start("a", "b");
    subscribe("b");
    Consumer<List<Integer>> failing =
        list -> {
          seen.add("list " + list);
          throw new IllegalStateException("expected by the test");
        };
    TypeRef<List<Integer>> lists = new TypeRef<>() {};
    swarm.node("b").topic("news", lists).subscribe(failing);
    swarm.node("a").topic("news", lists).publish(List.of(1));
    swarm.node("a").topic("news", lists).publish(List.of(2));
    assertSeen(1, "b UNREADABLE 1", "list [1]", "b UNREADABLE 1", "list [2]");
  }

  @Test
  void publishingAndSubscribingNeedTheRightToSend() {
    worldOf(swarm).setRights(Rights.parse("a@h all\nc@h send"));
    start("a@h", "b@h", "c@h");
    subscribe("c@h");
    assertRefused(TopicException.Reason.NOT_ALLOWED, () -> subscribe("b@h"));
    CompletionException refused =
        assertThrows(CompletionException.class, () -> await(news("b@h").publish("no")));
    assertEquals(
        TopicException.Reason.NOT_ALLOWED,
        assertInstanceOf(TopicException.class, refused.getCause()).reason());
    assertEquals(Set.of("c@h"), await(news("a@h").publish("yes", CRITICAL)).outcomes().keySet());

    worldOf(swarm)
        .requireProcess("a@h")
        .input(
            CoreInput.of(CoreInput.Kind.WRITE, "rights"),
            (core, now) -> core.sessions().handleRights(Rights.parse("a@h all")));
    assertEquals(Map.of(), await(news("a@h").publish("secret", CRITICAL)).outcomes());
    assertSeen(10, "c@h yes");
    assertEquals(Set.of("c@h"), news("b@h").subscribers());
  }

  @Test
  void refusesWhatExceedsALimit() {
    start("a", "b");
    for (String name : List.of("", "x".repeat(65), "a\nb")) {
      assertThrows(IllegalArgumentException.class, () -> swarm.node("a").topic(name, String.class));
    }
    String name = "x".repeat(64);
    swarm.node("b").topic(name, Value.class).subscribe(value -> {});
    Topic<Value> topic = swarm.node("a").topic(name, Value.class);
    Value largest = Value.of("x".repeat(1_023 * 1_024 - 5));
    Value deepest = Value.of(1);
    for (int i = 0; i < 31; i++) {
      deepest = Value.list(deepest);
    }
    assertEquals(Set.of("b"), await(topic.publish(largest, CRITICAL)).delivered());
    assertEquals(Set.of("b"), await(topic.publish(deepest, CRITICAL)).delivered());
    Value tooDeep = Value.list(deepest);
    assertRefused(TopicException.Reason.TOO_LARGE, () -> topic.publish(Value.list(largest)));
    assertRefused(TopicException.Reason.TOO_LARGE, () -> topic.publish(tooDeep));
    assertRefused(TopicException.Reason.BAD_VALUE, () -> topic.publish(Value.of("\ud800")));
    List<Subscription> all = new ArrayList<>();
    for (int i = 0; i < 1_024; i++) {
      all.add(topic.listen(event -> {}));
    }
    assertRefused(TopicException.Reason.FULL, () -> news("a").listen(event -> {}));
    all.get(0).close();
    subscribe("a");
    assertEquals(Set.of("a"), news("b").subscribers());
  }

  private static void assertRefused(TopicException.Reason reason, Executable call) {
    assertEquals(reason, assertThrows(TopicException.class, call).reason());
  }
}
