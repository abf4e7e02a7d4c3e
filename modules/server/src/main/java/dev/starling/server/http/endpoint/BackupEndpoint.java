package dev.starling.server.http.endpoint;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.restricted.leaf.Conversion;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.Write;
import dev.starling.server.backup.BackupWriter;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.server.http.transport.Query;
import dev.starling.server.internal.BackupGuard;
import dev.starling.server.internal.JsonNames;
import dev.starling.server.json.JsonValueWriter;
import dev.starling.swarm.Swarm;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Returns all shared data in lines of JSON; see {@code docs/operations/backups.md}. Streams an
 * immutable snapshot, since it may be large. Clients that name no format receive format 1.
 */
record BackupEndpoint(NodeHandle node) implements Endpoint {
  static final String MEDIA_TYPE = "application/x-ndjson";

  private static final int FORMAT = 1;

  /** The command line of each release gives up after 16 s without an answer. */
  static final Duration PATIENCE = Duration.ofSeconds(15);

  @Override
  public String path() {
    return "/api/v1/backup";
  }

  @Override
  public String produces() {
    return MEDIA_TYPE;
  }

  @Override
  public List<String> parameters() {
    return List.of("format", "incomplete");
  }

  @Override
  public void handle(Exchange exchange) throws IOException {
    Swarm swarm = replica(node);
    Query query = new Query(exchange);
    int format = query.number("format", BackupWriter.FORMAT, FORMAT);
    String lack = query.flag("incomplete") ? null : BackupGuard.lack(swarm, PATIENCE);
    if (lack != null) {
      throw new ApiError(
          HttpStatus.CONFLICT,
          ("This node %s, so its backup would be incomplete. Keep your earlier backup. To save the"
                  + " node anyway, use another file and add --incomplete (incomplete=true).")
              .formatted(lack));
    }
    exchange.contentType(produces());
    if (format == FORMAT) {
      writeValues(swarm, exchange);
    } else {
      BackupWriter.write(swarm, exchange.output(), true);
    }
  }

  /** A restricted leaf has only a part of the data, and none of their history. */
  static Swarm replica(NodeHandle node) {
    Swarm swarm = node.swarm();
    if (Conversion.isRestricted(swarm.overlay().snapshot().store())) {
      throw new ApiError(
          HttpStatus.FORBIDDEN,
          "This node is a restricted leaf, and has only a part of the data; make and restore backups on a base.");
    }
    return swarm;
  }

  private static void writeValues(Swarm swarm, Exchange exchange) throws IOException {
    Writer out =
        new BufferedWriter(new OutputStreamWriter(exchange.output(), StandardCharsets.UTF_8));
    write(
        out,
        Map.of(
            "backup", Value.of(FORMAT),
            "node", Value.of(swarm.self().name()),
            "at", Value.of(System.currentTimeMillis())));
    long[] entries = new long[1];
    try {
      swarm
          .overlay()
          .snapshot()
          .store()
          .forEach(
              entry -> {
                Map<String, Value> line = line(entry);
                if (!line.isEmpty()) {
                  write(out, line);
                  entries[0]++;
                }
              });
      for (String name : swarm.names(SharedKind.COUNTER)) {
        Value value = Value.of(swarm.counter(name).value());
        write(out, Map.of("kind", Value.of("counter"), "name", Value.of(name), "value", value));
        entries[0]++;
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    write(out, Map.of("entries", Value.of(entries[0])));
    out.flush();
  }

  /** Returns the fields for an entry; none for a part of a counter. */
  private static Map<String, Value> line(Write<OverlayKey, Value.Dictionary> entry) {
    Map<String, Value> line = new LinkedHashMap<>();
    SharedKey place = SharedKey.of(entry.key());
    SharedEntry shared = SharedEntry.of(entry.value());
    if (place == null || shared == null) {
      if (!SharedKey.isShared(entry.key())) {
        line.put("kind", Value.of(JsonNames.of(entry.key().kind())));
        line.put("id", Value.of(entry.key().id()));
        line.put("value", entry.value());
      }
      return line;
    }
    line.put("kind", Value.of(JsonNames.of(place.kind())));
    line.put("name", Value.of(place.collection()));
    line.put("key", Value.of(place.key()));
    line.put("value", shared.value());
    if (shared.ttlMillis() > 0) {
      line.put("ttlMs", Value.of(shared.ttlMillis()));
    }
    return line;
  }

  private static void write(Writer out, Map<String, Value> fields) {
    try {
      out.write(JsonValueWriter.write(Value.map(fields)));
      out.write('\n');
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
