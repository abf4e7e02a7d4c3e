package dev.starling.testkit.messages;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Right;
import dev.starling.core.api.Rights;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.swarm.Comms;
import dev.starling.swarm.TopicEvent;
import dev.starling.testkit.VirtualSwarm;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The drone reaches the base only through the truck. */
class RelayedSenderTest {
  private final VirtualSwarm swarm = new VirtualSwarm(1, true);
  private final List<SwarmEvent.MessageReceived> messages = new ArrayList<>();
  private final List<TopicEvent.Message<String>> publications = new ArrayList<>();

  private void start(Rights rights) {
    worldOf(swarm).setRights(rights.grant("base@*", Right.values()));
    swarm.add("base", "truck", "drone");
    swarm.cut("base", "drone");
    swarm.start("base", "truck", "drone");
    swarm.node("base").comms().onMessage(messages::add);
    swarm
        .node("base")
        .topic("t", String.class)
        .listen(event -> {
          if (event instanceof TopicEvent.Message<String> message) {
            publications.add(message);
          }
        });
    swarm.advance(ofSeconds(15));
  }

  private void sendFromAll(Priority priority) {
    for (String node : List.of("base", "truck", "drone")) {
      swarm.node(node).comms().send("base", Value.of("x"), priority);
      var unused = swarm.node(node).topic("t", String.class).publish("x", priority);
      swarm.advance(ofSeconds(1));
    }
  }

  private void assertPaths(String... paths) {
    assertEquals(
        List.of(paths),
        messages.stream().map(each -> each.from() + " " + Comms.via(each)).toList());
    assertEquals(
        List.of(paths), publications.stream().map(each -> each.from() + " " + each.via()).toList());
  }

  @ParameterizedTest
  @EnumSource(names = {"CRITICAL", "HIGH"})
  void theReceiverSeesTheRelay(Priority priority) {
    start(Rights.parse("truck@* send\ndrone@* send-own"));
    sendFromAll(priority);

    assertPaths("base null", "truck null", "drone truck");
  }

  @Test
  void aCopyStillNamesTheRelay() {
    start(Rights.parse("truck@* send\ndrone@* send-own"));
    sendFromAll(Priority.HIGH);

    messages.replaceAll(RelayedSenderTest::copyOf);
    publications.replaceAll(RelayedSenderTest::copyOf);

    assertPaths("base null", "truck null", "drone truck");
  }

  /** Copies as a serializer does, by the components of the record. */
  @SuppressWarnings("unchecked")
  private static <R extends Record> R copyOf(R original) {
    List<Class<?>> types = new ArrayList<>();
    List<Object> values = new ArrayList<>();
    try {
      for (RecordComponent component : original.getClass().getRecordComponents()) {
        types.add(component.getType());
        values.add(component.getAccessor().invoke(original));
      }
      return (R)
          original
              .getClass()
              .getConstructor(types.toArray(Class<?>[]::new))
              .newInstance(values.toArray());
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("a public record can be copied", e);
    }
  }

  @Test
  void noPathLeadsThroughANodeThatMayNotRelay() {
    start(Rights.NONE.grantSendOwn("*@*"));
    sendFromAll(Priority.CRITICAL);

    assertPaths("base null", "truck null");
    assertEquals(0, worldOf(swarm).requireProcess("base").core().sessions().refusals());
  }
}
