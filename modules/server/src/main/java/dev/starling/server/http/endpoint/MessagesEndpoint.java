package dev.starling.server.http.endpoint;

import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.api.Value;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.internal.JsonNames;
import org.jspecify.annotations.Nullable;

/** Returns the latest messages that this node received, newest first. */
record MessagesEndpoint(NodeHandle node) implements Endpoint {
  static final String PATH = "/api/v1/messages";

  private record Message(
      long at, String from, @Nullable String priority, boolean redelivered, Value body) {
    static Message of(MessageReceived message) {
      return new Message(
          message.atMillis(),
          message.from(),
          JsonNames.ofNullable(message.priority()),
          message.redelivered(),
          message.body());
    }
  }

  @Override
  public String path() {
    return PATH;
  }

  @Override
  public void handle(Exchange exchange) {
    exchange.json(node.messages().all().stream().map(Message::of).toList());
  }
}
