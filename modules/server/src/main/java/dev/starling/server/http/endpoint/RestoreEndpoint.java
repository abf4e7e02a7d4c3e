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
import dev.starling.server.internal.BackupGuard;
import dev.starling.server.internal.KeySelection;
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
import org.jspecify.annotations.Nullable;

/**
 * Restores the backup in the body. A backup that is not usable gets an error status. Otherwise the
 * response has a line of JSON each second, which keeps the connection open, and the result in its
 * last line.
 */
final class RestoreEndpoint implements Endpoint {
  private static final Duration BODY_TIMEOUT = Duration.ofHours(1);
  private static final int MAX_DISCARDED_BYTES = 16 << 20;

  private static final String ONLY = "only";

  /**
   * The constants of {@link Restore.Mode}, which cannot get more, and further modes. A part of a
   * backup has modes of its own, so that a request that has lost {@link #ONLY} restores nothing.
   */
  private enum Mode {
    FILL,
    OVERWRITE,
    MERGE,
    VALUES,
    NONE,
    FILL_ONLY,
    OVERWRITE_ONLY
  }

  /** A restore whose backup was read. */
  private interface Prepared {
    Object apply(Restore.Progress progress) throws IOException, InterruptedException;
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
    return List.of("mode", ONLY);
  }

  @Override
  public void handle(Exchange exchange) throws IOException, InterruptedException {
    InputStream body = new TimedBody(exchange.body());
    try {
      Mode mode = new Query(exchange).choice("mode", Mode.FILL);
      KeySelection keys = selection(mode, exchange);
      Swarm swarm = BackupEndpoint.replica(node);
      if (!running.tryAcquire()) {
        throw new ApiError(HttpStatus.CONFLICT, "This node is restoring another backup.");
      }
      try {
        if (mode == Mode.NONE) {
          restoreNothing(swarm, body, exchange);
        } else if (keys != null) {
          restorePart(swarm, body, keys, mode == Mode.OVERWRITE_ONLY, exchange);
        } else {
          restoreAll(swarm, body, Restore.Mode.valueOf(mode.name()), exchange);
        }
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

  /** Returns null for a mode that takes all keys. */
  private static @Nullable KeySelection selection(Mode mode, Exchange exchange) {
    List<String> patterns = exchange.queryParams(ONLY);
    boolean isPart = mode == Mode.FILL_ONLY || mode == Mode.OVERWRITE_ONLY;
    if (isPart == patterns.isEmpty()) {
      throw Query.unusable(ONLY, "for the modes fill_only and overwrite_only, which require it");
    }
    try {
      return isPart ? new KeySelection(patterns) : null;
    } catch (IllegalArgumentException e) {
      throw Query.unusable(ONLY, String.valueOf(e.getMessage()));
    }
  }

  private void restoreAll(Swarm swarm, InputStream body, Restore.Mode mode, Exchange exchange)
      throws IOException, InterruptedException {
    Restore restore = Restore.read(swarm, body);
    if (mode == Restore.Mode.OVERWRITE) {
      logOverwriting("shared data", swarm, exchange);
    }
    apply(progress -> restore.apply(mode, progress), exchange);
  }

  private void restorePart(
      Swarm swarm, InputStream body, KeySelection keys, boolean overwrite, Exchange exchange)
      throws IOException, InterruptedException {
    // On such a node each key seems missing, and its old value would replace that of the swarm.
    if (!overwrite && BackupGuard.isLoading(swarm, BackupEndpoint.PATIENCE)) {
      throw new ApiError(
          HttpStatus.CONFLICT,
          "This node %s, so it cannot tell which keys are missing. Wait, or use another node."
              .formatted(BackupGuard.LOADING));
    }
    PartialRestore restore = PartialRestore.read(swarm, body, keys, overwrite);
    if (!keys.hasMatched()) {
      throw new ApiError(
          HttpStatus.UNPROCESSABLE_CONTENT,
          "No key in the file matches %s; \"starling inspect FILE\" lists its maps and sets. Nothing was restored."
              .formatted(keys));
    }
    if (overwrite) {
      logOverwriting(keys.toString(), swarm, exchange);
    }
    apply(restore::apply, exchange);
  }

  private static void logOverwriting(String what, Swarm swarm, Exchange exchange) {
    exchange
        .requester()
        .warn(swarm.self().name(), "begins to overwrite " + what + " with a backup");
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

  private void apply(Prepared restore, Exchange exchange) throws IOException, InterruptedException {
    boolean[] begun = {false};
    Object result;
    try {
      result =
          restore.apply((done, total) -> {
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
