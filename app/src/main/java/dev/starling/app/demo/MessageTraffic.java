package dev.starling.app.demo;

import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.erldist.internal.Causes;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * Sends messages between the nodes every ten seconds, one of each priority, through the public HTTP
 * interface.
 */
final class MessageTraffic {
  private static final Duration ROUND_INTERVAL = Duration.ofSeconds(10);

  /** Link quality is low until a few round trips have been measured. */
  private static final Duration FIRST_DELAY = Duration.ofSeconds(1);

  private static final Map<String, String> TEXTS = texts();

  private final Consumer<String> notes;
  private final @Nullable String beam;
  private int round;
  private long nextNanos;

  /**
   * Creates the traffic. Nothing is sent before {@link #begin}.
   *
   * @param notes receives the outcome of each message
   * @param beam a BEAM node that also receives a message; null for none
   */
  MessageTraffic(Consumer<String> notes, @Nullable String beam) {
    this.notes = notes;
    this.beam = beam;
  }

  private static Map<String, String> texts() {
    Map<String, String> texts = new LinkedHashMap<>();
    texts.put("critical", "return to base");
    texts.put("high", "battery at 20 %");
    texts.put("normal", "all is well");
    texts.put("low", "a picture was taken");
    return texts;
  }

  /** Starts sending. */
  void begin() {
    nextNanos = System.nanoTime() + FIRST_DELAY.toNanos();
  }

  /** Sends the messages that are due. Sender and receiver rotate through {@code nodes}. */
  void sendDue(List<JvmNode> nodes) {
    if (nextNanos == 0 || System.nanoTime() - nextNanos < 0 || nodes.size() < 2) {
      return;
    }
    nextNanos = System.nanoTime() + ROUND_INTERVAL.toNanos();
    JvmNode from = nodes.get(round % nodes.size());
    String to = nodes.get((round + 1) % nodes.size()).name();
    TEXTS.forEach((priority, text) -> send(from, to, priority, text));
    if (beam != null) {
      send(from, beam, "high", "hello from Java");
    }
    round++;
  }

  private void send(JvmNode from, String to, String priority, String text) {
    JsonNode body = JsonNodeFactory.instance.objectNode().put("text", text);
    try {
      JsonNode answer = from.sendMessage(to, priority, body);
      String reason = answer.path("reason").asString("").replace('_', ' ');
      notes.accept(
          "%s to %s, %s: %s%s"
              .formatted(
                  from.name(),
                  to,
                  priority,
                  answer.path("outcome").asString(""),
                  reason.isEmpty() ? "" : ", " + reason));
    } catch (ApiException e) {
      notes.accept("%s to %s, %s: %s".formatted(from.name(), to, priority, Causes.describe(e)));
    } catch (NotReachableException e) {
      // The node is ending or busy. The demo detects ended processes itself.
    }
  }
}
