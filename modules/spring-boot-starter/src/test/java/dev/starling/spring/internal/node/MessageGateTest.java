package dev.starling.spring.internal.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Swarm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When runners get stored messages. The test fires the timers itself. */
class MessageGateTest {
  private static final String SELF = "a@127.0.0.1";

  @Test
  void deliveryBeginsAfterTheLastHandlerOfARunner(@TempDir Path data) throws Exception {
    List<Long> seconds = new ArrayList<>();
    List<Runnable> timers = new ArrayList<>();
    try (Swarm swarm =
        Swarm.builder()
            .name(SELF)
            .cookie("gate")
            .epmdPort(Ports.free())
            .dataDirectory(data)
            .start()) {
      var gate = new MessageLifecycle.Gate();
      gate.postProcessBeforeInitialization(swarm, "swarm");
      swarm.outbox().send(SELF, Value.of(7), Duration.ofDays(1)).toCompletableFuture().join();
      swarm.comms().onMessage(message -> {});
      gate.beginRunners((delay, task) -> {
        seconds.add(delay.toSeconds());
        timers.add(task);
      });
      assertEquals(List.of(5L), seconds);

      swarm.comms().onMessage(message -> {});
      swarm.comms().onMessage(message -> {});
      timers.get(1).run();
      CompletableFuture<Value> got = new CompletableFuture<>();
      swarm.comms().onMessage(message -> got.complete(message.body()));
      timers.get(3).run();
      gate.postProcessBeforeInitialization(new Object(), "lazy");
      swarm.comms().onMessage(message -> {});

      assertEquals(List.of(5L, 2L, 2L, 2L), seconds, "only a closed gate sets timers");
      assertEquals(Value.of(7), got.get(1, TimeUnit.MINUTES));
    }
  }
}
