package dev.starling.testkit.support;

import static dev.starling.testkit.Internals.worldOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OutboxException;
import dev.starling.core.api.OutboxMessage;
import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.api.Value;
import dev.starling.swarm.Outbox;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/** A base that sends stored orders to a truck. Both have a disk, and neither runs at first. */
public final class OutboxFleet {
  public static final String BASE = "base@yard";
  public static final String TRUCK = "truck@road";
  public static final Duration DAY = Duration.ofDays(1);

  public final VirtualSwarm swarm = new VirtualSwarm(1, true);
  public final World world = worldOf(swarm);
  public final List<MessageReceived> handled = new ArrayList<>();

  public OutboxFleet() {
    swarm.add(BASE, TRUCK);
    swarm.configure(BASE, node -> node.dataDirectory(Path.of("data")));
    swarm.configure(TRUCK, node -> node.dataDirectory(Path.of("data")));
  }

  public Outbox outbox() {
    return swarm.node(BASE).outbox();
  }

  /** Starts a node if it does not run, and gives it a handler before any time passes. */
  public void listen(String node) {
    world.start(node);
    swarm.node(node).comms().onMessage(handled::add);
  }

  public void restartBase() {
    swarm.cutPower(BASE);
    swarm.start(BASE);
  }

  public String send(String text) {
    return send(text, DAY);
  }

  public String send(String text, Duration lifetime) {
    return result(outbox().send(TRUCK, Value.of(text), lifetime));
  }

  public OutboxException.Reason refusal(CompletionStage<?> stage) {
    Throwable cause = assertThrows(CompletionException.class, () -> result(stage)).getCause();
    return assertInstanceOf(OutboxException.class, cause).reason();
  }

  public <T> T result(CompletionStage<T> stage) {
    await(stage.toCompletableFuture()::isDone);
    return stage.toCompletableFuture().join();
  }

  public void await(BooleanSupplier condition) {
    assertTrue(swarm.advanceUntil(condition, Duration.ofMinutes(10)));
  }

  public void pass(long seconds) {
    swarm.advance(Duration.ofSeconds(seconds));
  }

  /** Waits until the outbox is empty, and returns all bodies that were handled. */
  public List<String> drain() {
    await(() -> outbox().pending(1).isEmpty());
    return handled.stream().map(message -> message.body().as(String.class)).toList();
  }

  public void assertOutcome(String id, OutboxMessage.State state, boolean mayHaveArrived) {
    OutboxMessage message = outbox().outcome(id).orElseThrow();
    assertEquals(state, message.state());
    assertEquals(mayHaveArrived, message.mayHaveArrived());
  }

  public boolean hasProblem(String code) {
    return swarm.node(BASE).problems().stream().anyMatch(problem -> problem.code().equals(code));
  }
}
