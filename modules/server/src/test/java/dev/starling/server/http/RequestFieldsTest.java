package dev.starling.server.http;

import static dev.starling.server.http.ServedNode.message;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fields as the clients of other languages write them. */
@Tag("slow")
class RequestFieldsTest {
  private static final String ORDER = "{\"to\":\"truck@127.0.0.9\",\"body\":1}";

  private ServedNode node;

  @BeforeEach
  void start(@TempDir Path directory) {
    node = new ServedNode(it -> it.dataDirectory(directory));
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"3600000.0", "3.6e6", "3.6E+06"})
  void aWholeNumberMayHaveAPointOrAnExponent(String hour) {
    node.call(201, "POST outbox", timed(ORDER, hour));
    node.call(201, "POST outbox?lifetimeMs=" + hour.replace("+", "%2B"), ORDER);
    node.call(200, "POST messages", timed(message("high", 1), hour));

    assertEquals(
        List.of("3600000", "3600000"),
        node.get("outbox?limit=2.0").findValuesAsString("lifetimeMs"));
    assertEquals(
        "-3600000", node.call(200, "POST counters/c", "{\"add\":-" + hour + "}").toString());
    // The number is accepted, but this swarm has no voters.
    node.call(409, "PUT voters", "{\"voters\":3.0}");
  }

  @Test
  void aNumberThatWouldBeRoundedChangesNothing() {
    for (String number : List.of("1.5", "9007199254740993.0", "1e300", "9223372036854775808")) {
      node.assertRefused(422, "integer", "POST outbox", timed(ORDER, number));
      node.assertRefused(422, "integer", "POST counters/c", "{\"add\":" + number + "}");
      node.assertRefused(422, "integer", "PUT voters", "{\"voters\":" + number + "}");
    }
    assertEquals("{}", node.get("counters").toString());
    assertEquals("[]", node.get("outbox").toString());
  }

  @Test
  void aCriticalMessageWithALifetimeIsRefusedAndNotSent() {
    String cure = "use the outbox";
    node.assertRefused(422, cure, "POST messages", timed(message("critical", 1), "1"));
    node.assertRefused(422, cure, "POST messages", timed(message("critical", 2), "0"));
    node.assertRefused(422, cure, "POST messages?lifetimeMs=1", message("critical", 3));
    node.assertRefused(422, cure, "POST topics/t?priority=critical&lifetime=1s", "1");
    node.call(200, "POST messages", timed(message("critical", 4), "null"));

    assertEquals(4, node.next().get("body").asInt());
  }

  private static String timed(String message, String millis) {
    return message.replace("}", ",\"lifetimeMs\":" + millis + "}");
  }
}
