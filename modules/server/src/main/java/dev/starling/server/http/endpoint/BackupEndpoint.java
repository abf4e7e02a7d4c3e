package dev.starling.server.http.endpoint;

import dev.starling.core.restricted.leaf.Conversion;
import dev.starling.server.backup.BackupWriter;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.server.http.transport.Query;
import dev.starling.server.internal.BackupGuard;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Returns all shared data in lines of JSON; see {@code docs/operations/backups.md}. Streams an
 * immutable snapshot, since it may be large.
 */
record BackupEndpoint(NodeHandle node) implements Endpoint {
  static final String MEDIA_TYPE = "application/x-ndjson";

  /** The command line gives up after 16 s without an answer. */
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
    if (query.number("format", Integer.MAX_VALUE, BackupWriter.FORMAT) != BackupWriter.FORMAT) {
      throw Query.unusable(
          "format",
          "2 or absent, because this node writes no other format unless entries are owned");
    }
    String lack = query.flag("incomplete") ? null : BackupGuard.lack(swarm, PATIENCE);
    if (lack != null) {
      throw new ApiError(
          HttpStatus.CONFLICT,
          ("This node %s, so its backup would be incomplete. Keep your earlier backup. To save the"
                  + " node anyway, use another file and add --incomplete (incomplete=true).")
              .formatted(lack));
    }
    exchange.contentType(produces());
    BackupWriter.write(swarm, exchange.output(), true);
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
}
