package dev.starling.server.http.endpoint;

import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.internal.JsonNames;
import dev.starling.swarm.Comms;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Returns the latest messages that this node received, newest first. */
record MessagesEndpoint(NodeHandle node) implements Endpoint {
  static final String PATH = "/api/v1/messages";

  static Map<String, @Nullable Object> fields(MessageReceived message) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("at", message.atMillis());
    fields.put("from", message.from());
    fields.put("priority", JsonNames.ofNullable(message.priority()));
    fields.put("redelivered", message.redelivered());
    fields.put("body", message.body());
    String storedId = Comms.storedId(message);
    if (storedId != null) {
      fields.put("storedId", storedId);
    }
    String via = Comms.via(message);
    if (via != null) {
      fields.put("via", via);
    }
    return fields;
  }

  @Override
  public String path() {
    return PATH;
  }

  @Override
  public void handle(Exchange exchange) {
    exchange.json(node.messages().all().stream().map(MessagesEndpoint::fields).toList());
  }
}
