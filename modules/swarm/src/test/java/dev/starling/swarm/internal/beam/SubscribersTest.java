package dev.starling.swarm.internal.beam;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.starling.core.api.SwarmEvent;
import dev.starling.erldist.connection.contract.Cookie;
import dev.starling.erldist.epmd.EpmdPolicy;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.LocalProcess;
import dev.starling.erldist.node.Mailbox;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.Pid;
import dev.starling.swarm.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which processes receive events, with processes of the same node. */
class SubscribersTest {
  private final List<Consumer<SwarmEvent>> listeners = new ArrayList<>();
  private ErlNode node;
  private Subscribers subscribers;

  @BeforeEach
  void start() {
    node = ErlNode.builder("a@127.0.0.1", Cookie.of("subscribers")).epmd(EpmdPolicy.NONE).build();
    node.start().toCompletableFuture().join();
    subscribers = new Subscribers(node);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private <T> T onLoop(Supplier<T> action) throws Exception {
    return node.eventLoop().submit(action::get).get(10, TimeUnit.SECONDS);
  }

  private int add(Pid pid) throws Exception {
    return onLoop(() -> {
      subscribers.add("topic", pid, this::source, event -> Atom.of("event"));
      return subscribers.count();
    });
  }

  private Subscription source(Consumer<SwarmEvent> listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  @Test
  void aSubscriberReceivesEachEventOnceUntilItUnsubscribes() throws Exception {
    try (Mailbox mailbox = node.mailbox(10)) {
      assertEquals(1, add(mailbox.process().pid()));
      assertEquals(1, add(mailbox.process().pid()), "subscribing again has no effect");
      onLoop(() -> List.copyOf(listeners))
          .forEach(listener -> listener.accept(new SwarmEvent.NodeForgotten(1, "b@127.0.0.1")));
      assertEquals(Atom.of("event"), mailbox.receive(Duration.ofSeconds(10)));
      onLoop(() -> {
        subscribers.remove("topic", mailbox.process().pid());
        return null;
      });
      assertEquals(0, onLoop(listeners::size));
    }
  }

  @Test
  void aSubscriberThatEndsIsForgotten() throws Exception {
    LocalProcess process = node.spawn((self, message) -> {});
    assertEquals(1, add(process.pid()));
    process.exit(Atom.of("done"));
    while (onLoop(subscribers::count) > 0) {
      Thread.onSpinWait();
    }
    assertEquals(0, onLoop(listeners::size));
  }

  @Test
  void thereIsAMaximum() throws Exception {
    for (int i = 0; i < Subscribers.MAX; i++) {
      add(node.spawn((self, message) -> {}).pid());
    }
    Pid oneMore = node.spawn((self, message) -> {}).pid();
    Throwable refused = assertThrows(Exception.class, () -> add(oneMore)).getCause();
    assertEquals(IllegalStateException.class, refused.getClass());
  }
}
