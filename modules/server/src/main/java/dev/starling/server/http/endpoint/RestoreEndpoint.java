package dev.starling.server.http.endpoint;

import dev.starling.core.api.OverlayException;
import dev.starling.core.restricted.base.HistoryWait;
import dev.starling.server.backup.BackupException;
import dev.starling.server.backup.Restore;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpMethod;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.server.http.transport.Query;
import dev.starling.server.json.Json;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;

/**
 * Restores the backup in the body. A backup that is not usable gets an error status. Otherwise the
 * response has a line of JSON each second, which keeps the connection open, and the result in its
 * last line.
 */
@SuppressWarnings("deprecation") // Json is deprecated only for applications.
final class RestoreEndpoint implements Endpoint {
  private static final Duration BODY_TIMEOUT = Duration.ofHours(1);
  private static final int MAX_DISCARDED_BYTES = 16 << 20;

  /** The modes of a restore, and one without a backup. {@link Restore.Mode} cannot get it. */
  private enum Mode {
    FILL,
    OVERWRITE,
    MERGE,
    VALUES,
    NONE
  }

  private final NodeHandle node;

  /** A second restore would double the memory, and could add a counter twice. */
  private final Semaphore running = new Semaphore(1);

  RestoreEndpoint(NodeHandle node) {
    this.node = node;
  }

  @Override
  public HttpMethod method() {
    return HttpMethod.POST;
  }

  @Override
  public String path() {
    return "/api/v1/restore";
  }

  @Override
  public String produces() {
    return BackupEndpoint.MEDIA_TYPE;
  }

  @Override
  public List<String> parameters() {
    return List.of("mode");
  }

  @Override
  public void handle(Exchange exchange) throws IOException, InterruptedException {
    InputStream body = new TimedBody(exchange.body());
    try {
      Mode mode = new Query(exchange).choice("mode", Mode.FILL);
      Swarm swarm = BackupEndpoint.replica(node);
      if (!running.tryAcquire()) {
        throw new ApiError(HttpStatus.CONFLICT, "This node is restoring another backup.");
      }
      try {
        if (mode == Mode.NONE) {
          restoreNothing(swarm, body, exchange);
          return;
        }
        Restore restore = Restore.read(swarm, body);
        if (mode == Mode.OVERWRITE) {
          exchange
              .requester()
              .warn(swarm.self().name(), "begins to overwrite shared data with a backup");
        }
        apply(restore, Restore.Mode.valueOf(mode.name()), exchange);
      } catch (BackupException e) {
        throw new ApiError(
            HttpStatus.UNPROCESSABLE_CONTENT,
            "The file " + e.getMessage() + ". Nothing was restored.");
      } catch (OverlayException e) {
        throw WriteRequests.refusal(e);
      } finally {
        running.release();
      }
    } catch (ApiError e) {
      discard(body);
      throw e;
    }
  }

  private void restoreNothing(Swarm swarm, InputStream body, Exchange exchange) throws IOException {
    if (body.read() >= 0) {
      throw new ApiError(
          HttpStatus.UNPROCESSABLE_CONTENT,
          "The mode none says that there is no backup, so it takes no body. Nothing was changed.");
    }
    WriteRequests.await(swarm.overlay().raw().put(HistoryWait.KEY, HistoryWait.ENDED));
    Restore.Counts zero = new Restore.Counts(0, 0, 0, 0);
    writeLine(exchange, new Restore.Summary(zero, zero, 0, "there is no backup", List.of()));
  }

  /** Many clients read the response only after they have sent the body, which may be endless. */
  private static void discard(InputStream body) throws IOException {
    byte[] piece = new byte[1 << 16];
    long left = MAX_DISCARDED_BYTES;
    while (left > 0 && body.readNBytes(piece, 0, piece.length) == piece.length) {
      left -= piece.length;
    }
  }

  private void apply(Restore restore, Restore.Mode mode, Exchange exchange)
      throws IOException, InterruptedException {
    boolean[] begun = {false};
    Object result;
    try {
      result =
          restore.apply(
              mode,
              (done, total) -> {
                begun[0] = true;
                report(exchange, new Progress(done, total));
              });
    } catch (OverlayException | SwarmException e) {
      if (!begun[0]) {
        throw WriteRequests.refusal(e);
      }
      result = Map.of("error", String.valueOf(e.getMessage()));
    }
    writeLine(exchange, result);
  }

  private record Progress(long done, long total) {}

  private void report(Exchange exchange, Progress progress) {
    try {
      writeLine(exchange, progress);
    } catch (IOException e) {
      // The client has gone. A restore that is finished is better than one that is half done.
    }
  }

  private void writeLine(Exchange exchange, Object line) throws IOException {
    OutputStream out = exchange.contentType(produces()).output();
    out.write((Json.text(line) + "\n").getBytes(StandardCharsets.UTF_8));
    out.flush();
  }

  private static final class TimedBody extends FilterInputStream {
    private final long endNanos = System.nanoTime() + BODY_TIMEOUT.toNanos();

    TimedBody(InputStream body) {
      super(body);
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      if (System.nanoTime() - endNanos > 0) {
        throw new IOException("the body took longer than " + BODY_TIMEOUT);
      }
      return in.read(into, offset, length);
    }
  }
}
