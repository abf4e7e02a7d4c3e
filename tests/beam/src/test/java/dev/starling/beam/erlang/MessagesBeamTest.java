package dev.starling.beam.erlang;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.EpmdEntry;
import dev.starling.beam.support.TcpProxy;
import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Swarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests messages between Starling and Erlang nodes, and over links that break. */
class MessagesBeamTest {
  private static final String COOKIE = "messages-beam-test";
  private static final Duration SOON = Duration.ofSeconds(20);
  private static final boolean LONG = Boolean.getBoolean("starling.long");

  private static Swarm swarm(String name, int epmdPort) {
    return Swarm.builder()
        .name(name)
        .cookie(COOKIE)
        .epmd(EpmdMode.EXTERNAL)
        .epmdPort(epmdPort)
        .pingInterval(Duration.ofMillis(200))
        .start();
  }

  @Test
  @Tag("smoke")
  void exchangesMessagesWithTheProcessSwarmComms() throws Exception {
    try (Epmd epmd = Epmd.start();
        Swarm a = swarm("a@127.0.0.1", epmd.port());
        Beam b = Beam.start("b@127.0.0.1", COOKIE, epmd.port())) {
      ConcurrentLinkedQueue<MessageReceived> received = new ConcurrentLinkedQueue<>();
      a.comms().onMessage(received::add);
      b.eval("register(swarm_comms, self())");
      a.connect("b@127.0.0.1").toCompletableFuture().get(20, TimeUnit.SECONDS);
      Await.until(
          "a has measured its link to b",
          SOON,
          () -> a.comms().links().stream().anyMatch(link -> link.rttNanos().isPresent()));
      // Whether messages of lower priority are sent depends on the current speed of this machine.
      for (Priority priority : List.of(Priority.CRITICAL, Priority.HIGH)) {
        SendOutcome last =
            a.comms()
                .send("b@127.0.0.1", Value.map(Map.of("p", Value.of(priority.name()))), priority)
                .completion()
                .toCompletableFuture()
                .get(20, TimeUnit.SECONDS);
        assertEquals(
            priority == Priority.CRITICAL ? SendOutcome.DELIVERED : SendOutcome.SENT, last);
        assertEquals(
            "#{<<\"p\">> => <<\"" + priority.name() + "\">>}",
            b.eval(
                "receive {swarm_msg, M"
                    + priority
                    + "} -> M"
                    + priority
                    + " after 5000 -> late end"));
      }
      b.eval("{swarm_comms, 'a@127.0.0.1'} ! {swarm_msg, #{x => [1, two, <<\"three\">>]}}");
      b.eval("{swarm_comms, 'a@127.0.0.1'} ! {swarm_msg, self()}");
      b.eval("{swarm_comms, 'a@127.0.0.1'} ! {swarm_msg, last}");
      Await.until("both values arrived", SOON, () -> received.size() == 2);
      MessageReceived first = received.remove();
      assertEquals("b@127.0.0.1", first.from());
      assertEquals(null, first.priority());
      assertEquals(
          new Value.Dictionary(
              Map.of(
                  Value.atom("x"), Value.list(Value.of(1), Value.atom("two"), Value.of("three")))),
          first.body());
      assertEquals(1L, a.counters().get("messages_malformed"));
    }
  }

  @Test
  void aCallerThatWaitsLearnsThatTheHandlerHasFailed() throws Exception {
    try (Epmd epmd = Epmd.start();
        Swarm a = swarm("a@127.0.0.1", epmd.port());
        Beam b = Beam.start("b@127.0.0.1", COOKIE, epmd.port())) {
      a.comms().onMessage(message -> message.body().as(Integer.class));
      String call = "gen_server:call({starling, 'a@127.0.0.1'}, {send, 'a@127.0.0.1', %s}, 20000)";

      assertEquals("ok", b.eval(call.formatted("1, critical, wait")));
      assertEquals("{error,handler_failed}", b.eval(call.formatted("[], critical, wait")));
      assertEquals("ok", b.eval(call.formatted("[], critical")));
      assertEquals("error", b.eval("element(1, " + call.formatted("1, critical, 5000") + ")"));
    }
  }

  /** Breaks the link repeatedly while critical messages are sent as fast as possible. */
  @Test
  void brokenLinkLosesAndDuplicatesNoCriticalMessage() throws Exception {
    int count = LONG ? 50_000 : 5_000;
    int port = Ports.free();
    try (Epmd epmd = Epmd.start();
        TcpProxy link = TcpProxy.to(port);
        EpmdEntry entry = EpmdEntry.register(epmd.port(), "b", link.port(), false);
        Swarm a = swarm("a@127.0.0.1", epmd.port());
        Swarm b =
            Swarm.builder()
                .name("b@127.0.0.1")
                .cookie(COOKIE)
                .epmd(EpmdMode.NONE)
                .distPort(port)
                .start()) {
      List<Long> received = Collections.synchronizedList(new ArrayList<>());
      b.comms().onMessage(m -> received.add(m.body().as(Long.class)));
      a.connect(b.self().name()).toCompletableFuture().get(20, TimeUnit.SECONDS);
      Await.until(
          "a has received the hello of b",
          SOON,
          () ->
              a.monitor()
                  .health(b.self().name())
                  .filter(h -> h.incarnation().isPresent())
                  .isPresent());
      Semaphore permits = new Semaphore(5_000);
      List<CompletableFuture<SendOutcome>> all = new ArrayList<>();
      for (long i = 0; i < count; i++) {
        permits.acquire();
        // After more cuts in quick succession, the node would pause for longer than messages wait.
        if (i % (count / 5) == count / 10) {
          link.cut();
        }
        CompletableFuture<SendOutcome> last =
            a.comms()
                .send(b.self().name(), Value.of(i), Priority.CRITICAL)
                .completion()
                .toCompletableFuture();
        all.add(last);
        var unused = last.whenComplete((outcome, error) -> permits.release());
      }
      for (CompletableFuture<SendOutcome> last : all) {
        assertEquals(SendOutcome.DELIVERED, last.get(60, TimeUnit.SECONDS));
      }
      assertEquals(count, received.size());
      for (int i = 0; i < count; i++) {
        assertEquals(i, received.get(i), "order");
      }
      Await.until("the queue is empty", SOON, () -> a.comms().links().get(0).queued() == 0);
    }
  }
}
