package dev.starling.swarm.internal.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.message.SessionMessage;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.TupleTerm;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MessageTypesTest {
  @Test
  void refusesToStartIfATypeOfMessageIsMissing() {
    for (MessageType<?> type : MessageTypes.all()) {
      List<MessageType<?>> others = new ArrayList<>(MessageTypes.all());
      others.remove(type);
      String error =
          assertThrows(IllegalStateException.class, () -> new MessageTypes(others)).getMessage();
      assertTrue(error.contains(type.type().getName()), error);
    }
  }

  @Test
  void refusesToStartIfTwoTypesHaveTheSameKind() {
    List<MessageType<?>> types = new ArrayList<>(MessageTypes.all());
    types.remove(MessageTypes.of("probed"));
    types.add(
        MessageType.of(
            SessionMessage.Probed.class,
            "probe",
            (probed, out) -> {},
            in -> new SessionMessage.Probed("x")));
    assertThrows(IllegalStateException.class, () -> new MessageTypes(types));
  }

  /** The pages on protocols contain an example of each type, which other tests decode. */
  @Test
  void theDocumentationHasAnExampleOfEachType() throws Exception {
    Set<String> kinds = new HashSet<>();
    MessageTypes.all().forEach(type -> kinds.add(type.kind().name()));
    Set<String> examples = new HashSet<>();
    for (String page :
        List.of(
            "starling",
            "overlay",
            "vectors",
            "topology",
            "comms",
            "relays",
            "links",
            "door",
            "views",
            "lifecycle",
            "labels",
            "leaves",
            "restricted-leaves",
            "topics",
            "outbox",
            "atomic",
            "locks")) {
      for (byte[] example : MessageCodecTest.examples(page + ".md").values()) {
        TupleTerm message = (TupleTerm) MessageCodecTest.decode(example);
        examples.add(((Atom) message.get(2)).name());
      }
    }
    assertEquals(kinds, examples);
  }
}
