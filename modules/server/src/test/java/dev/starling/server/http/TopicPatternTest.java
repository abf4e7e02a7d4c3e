package dev.starling.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.testkit.support.Await;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A subscriber that writes a pattern hears nothing, and must be told why. */
@Tag("slow")
class TopicPatternTest extends Handler {
  private static final List<String> NAMES = List.of("alarms", "#general", "c++", "a->b");
  private static final List<String> PATTERNS =
      List.of("alarms/*", "alarms/#", "+/alarms", "alarms.>", "alarms/{name}");

  private final List<String> warned = new CopyOnWriteArrayList<>();

  @Test
  void theLogAndTheAnswerNameASubscriptionThatLooksLikeAPattern() throws Exception {
    Logger logger = Logger.getLogger("dev.starling.topics");
    logger.addHandler(this);
    try (ServedNode node = new ServedNode(it -> it)) {
      for (String topic : Stream.concat(NAMES.stream(), PATTERNS.stream()).toList()) {
        node.swarm.topic(topic, String.class).listen(event -> {}).close();
        String path = "HEAD topics/" + URLEncoder.encode(topic, StandardCharsets.UTF_8);
        assertEquals(
            PATTERNS.contains(topic),
            node.start(path, "").join().headers().firstValue("Starling-Warning").isPresent(),
            topic);
      }
      Await.until("the warnings", () -> warned.size() >= PATTERNS.size());
      assertEquals(PATTERNS, warned);
    } finally {
      logger.removeHandler(this);
    }
  }

  @Override
  public void publish(LogRecord entry) {
    String text = new SimpleFormatter().formatMessage(entry);
    if (text.contains("looks like a pattern")) {
      warned.add(text.replaceFirst("the topic (\\S+) .*", "$1"));
    }
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}
}
