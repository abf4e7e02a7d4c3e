package dev.starling.server.http.endpoint;

import dev.starling.core.api.Value;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.internal.JsonNames;
import dev.starling.server.json.Json;
import dev.starling.swarm.Topic;
import dev.starling.swarm.TopicEvent;
import dev.starling.swarm.TopicSubscription;
import dev.starling.swarm.internal.host.TopicPatterns;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Streams the messages of a topic as server-sent events. The thread of the request runs the
 * subscriber, so a slow client is a slow subscriber like any other.
 */
record SubscribeEndpoint(NodeHandle node, EventsEndpoint streams) implements Endpoint {
  private record Message(long at, String type, String from, String priority, Value value) {}

  private record Relayed(
      long at, String type, String from, String priority, Value value, String via) {}

  private record Missed(long at, String type, @Nullable Long count, String cause, String detail) {}

  @Override
  public String path() {
    return PublishEndpoint.TOPICS + "/{name}";
  }

  @Override
  public String produces() {
    return streams.produces();
  }

  @Override
  public void handle(Exchange exchange) throws InterruptedException {
    Topic<Value> topic = PublishEndpoint.topic(node, exchange);
    if (TopicPatterns.looksLikeOne(topic.name())) {
      exchange.warn("The name of the topic " + TopicPatterns.WARNING);
    }
    if (exchange.method().equals("HEAD")) {
      exchange.contentType(produces());
    } else {
      streams.withPlace(exchange, () -> stream(topic, exchange));
    }
  }

  private void stream(Topic<Value> topic, Exchange exchange)
      throws IOException, InterruptedException {
    // Holds at most the task of the subscriber, and one that only wakes this thread.
    BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    CompletableFuture<Void> ended = new CompletableFuture<>();
    try (TopicSubscription subscription =
        WriteRequests.checked(
            () -> topic.listen(event -> write(exchange, frame(event), ended), tasks::add))) {
      var unused =
          exchange
              .cancelledIfClientLeaves(ended)
              .whenComplete((none, why) -> {
                subscription.close();
                tasks.add(() -> {});
              });
      WriteRequests.await(subscription.announced());
      exchange.contentType(produces()).header("Cache-Control", "no-store");
      write(exchange, beginning(exchange), ended);
      while (!ended.isDone()) {
        exchange.output().flush();
        Runnable task = tasks.poll(streams.keepAlive().toNanos(), TimeUnit.NANOSECONDS);
        if (task == null) {
          write(exchange, ":\n\n", ended);
        } else {
          task.run();
        }
      }
    } finally {
      ended.complete(null);
    }
  }

  /** The id makes a browser that reconnects by itself say so. */
  private static String beginning(Exchange exchange) {
    String detail = "messages that were published while the stream was interrupted are not kept";
    return "id: 1\n\n"
        + (exchange.header("Last-Event-ID") == null ? "" : missed(null, "reconnected", detail));
  }

  private static String frame(TopicEvent<Value> event) {
    if (event instanceof TopicEvent.Missed<Value> gap) {
      return missed(gap.count() == 0 ? null : gap.count(), JsonNames.of(gap.cause()), gap.detail());
    }
    TopicEvent.Message<Value> message = (TopicEvent.Message<Value>) event;
    String priority = JsonNames.of(message.priority());
    long at = System.currentTimeMillis();
    String via = message.via();
    return data(
        via == null
            ? new Message(at, "message", message.from(), priority, message.value())
            : new Relayed(at, "message", message.from(), priority, message.value(), via));
  }

  private static String missed(@Nullable Long count, String cause, String detail) {
    return "event: missed\n"
        + data(new Missed(System.currentTimeMillis(), "missed", count, cause, detail));
  }

  private static String data(Record fields) {
    return "data: " + Json.text(fields) + "\n\n";
  }

  private static void write(Exchange exchange, String text, CompletableFuture<Void> ended) {
    try {
      exchange.output().write(text.getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      ended.completeExceptionally(e);
    }
  }
}
