package dev.starling.core.comms;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.LinkQuality;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Priority;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.config.CommsConfig;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.Message;
import dev.starling.core.monitor.FakeMembers;
import dev.starling.core.port.FakePeers;
import dev.starling.core.port.Now;
import dev.starling.core.port.ProtocolEffects;
import dev.starling.core.problem.Problems;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/**
 * An example of using {@link CommsManager} alone, without failure detection, discovery and a
 * network. The embedding program supplies the time, reports connections and round-trip times, and
 * transports messages.
 */
class ExampleTest {
  /** Everything that the embedding program has to implement. */
  private record Embedder(BiConsumer<String, Message> network, List<SwarmEvent> events)
      implements ProtocolEffects {
    @Override
    public void send(String node, Message message) {
      network.accept(node, message);
    }

    @Override
    public void emit(SwarmEvent event) {
      events.add(event);
    }
  }

  @Test
  void aCriticalMessageIsDeliveredWhenItsHandlerHasReturned() {
    Now now = new Now(0, 0);
    List<CommsMessage> toTower = new ArrayList<>();
    List<CommsMessage> toDrone = new ArrayList<>();
    List<SwarmEvent> atTower = new ArrayList<>();
    Embedder ofDrone =
        new Embedder((node, message) -> toTower.add((CommsMessage) message), new ArrayList<>());
    Embedder ofTower =
        new Embedder((node, message) -> toDrone.add((CommsMessage) message), atTower);
    CommsManager drone =
        new CommsManager(
            "drone",
            1,
            CommsConfig.DEFAULT,
            new UnlimitedLinks(() -> now, ofDrone::send),
            new FakePeers(),
            new FakeMembers(),
            new NoMonitoring() {},
            new Problems(),
            ofDrone);
    CommsManager tower =
        new CommsManager(
            "tower",
            2,
            CommsConfig.DEFAULT,
            new UnlimitedLinks(() -> now, ofTower::send),
            new FakePeers(),
            new FakeMembers(),
            new NoMonitoring() {},
            new Problems(),
            ofTower);
    drone.handleConnected(now, "tower", PeerKind.STARLING, 2, 2);
    tower.handleConnected(now, "drone", PeerKind.STARLING, 1, 1);
    drone.handleSample(now, "tower", 60_000_000, 0);
    assertEquals(LinkQuality.DEGRADED, drone.quality("tower"));

    List<SendOutcome> last = new ArrayList<>();
    assertEquals(
        SendOutcome.SENT,
        drone.send(
            now,
            "tower",
            Value.of("landing"),
            Priority.CRITICAL,
            CommsManager.NO_LIFETIME,
            last::add));
    assertEquals(
        SendOutcome.dropped(SendOutcome.Reason.LINK_POOR),
        drone.send(
            now,
            "tower",
            Value.of("a picture"),
            Priority.LOW,
            CommsManager.NO_LIFETIME,
            Completion.IGNORED));

    toTower.forEach(message -> tower.handleMessage(now, "drone", message));
    SwarmEvent.MessageReceived received =
        atTower.stream()
            .filter(SwarmEvent.MessageReceived.class::isInstance)
            .map(SwarmEvent.MessageReceived.class::cast)
            .findFirst()
            .orElseThrow();
    assertEquals(Value.of("landing"), received.body());
    assertEquals(List.of(), last);

    tower.handleHandled(List.of(received.number()));
    toDrone.forEach(message -> drone.handleMessage(now, "tower", message));
    assertEquals(List.of(SendOutcome.DELIVERED), last);
  }
}
