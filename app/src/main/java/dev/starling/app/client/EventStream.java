package dev.starling.app.client;

import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.support.Daemons;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * Reads the server-sent events of {@code /events}, which have one line of data each. A separate
 * thread reads the connection, so that {@link #next} can be interrupted.
 */
public final class EventStream implements AutoCloseable {
  private static final int MAX_AHEAD = 64;

  /** Read timeout. A node sends at least a comment every 15 s. */
  static final Duration SILENCE = Duration.ofMinutes(1);

  private static final Frame END = new Frame(null, null, null, true);

  private final HttpCall call;
  private final BlockingQueue<Frame> frames = new ArrayBlockingQueue<>(MAX_AHEAD);
  private final Thread reader = Daemons.create("event-stream", this::read);
  private @Nullable String lastEventId;

  /** A frame without an event carries an id, or marks the end of the stream. */
  private record Frame(
      @Nullable String id, @Nullable JsonNode event, @Nullable IOException failure, boolean last) {}

  EventStream(HttpCall call, @Nullable String lastEventId) {
    this.call = call;
    this.lastEventId = lastEventId;
    reader.start();
  }

  private void read() {
    try {
      IOException failure = null;
      try {
        readFrames();
      } catch (IOException e) {
        failure = e;
      } catch (JacksonException e) {
        failure = new IOException("an event is not valid JSON", e);
      }
      frames.put(new Frame(null, null, failure, true));
    } catch (InterruptedException e) {
      // The stream was closed.
    }
  }

  private void readFrames() throws IOException, InterruptedException {
    BufferedReader lines =
        new BufferedReader(new InputStreamReader(call.body(), StandardCharsets.UTF_8));
    String id = null;
    String data = null;
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      if (line.startsWith("id: ")) {
        id = line.substring("id: ".length());
      } else if (line.startsWith("data: ")) {
        data = line.substring("data: ".length());
      } else if (line.isEmpty() && (id != null || data != null)) {
        JsonNode event = data == null ? null : AnyJson.MAPPER.readTree(data);
        frames.put(new Frame(id, event, null, false));
        id = null;
        data = null;
      }
    }
  }

  /**
   * Waits for the next event.
   *
   * @return null at the end of the stream
   * @throws IOException if the connection breaks
   */
  public @Nullable JsonNode next() throws IOException, InterruptedException {
    while (true) {
      Frame frame = frames.take();
      if (frame.last()) {
        // Later calls return the same result.
        frames.offer(frame);
        if (frame.failure() != null) {
          throw new IOException(Causes.describe(frame.failure()), frame.failure());
        }
        return null;
      }
      if (frame.id() != null) {
        lastEventId = frame.id();
      }
      if (frame.event() != null) {
        return frame.event();
      }
    }
  }

  /** Returns the id from which a new stream can resume; null if none was received or given. */
  public @Nullable String lastEventId() {
    return lastEventId;
  }

  /** Closes the connection. Ends a pending {@link #next}. */
  @Override
  public void close() throws IOException {
    call.close();
    reader.interrupt();
    frames.clear();
    frames.offer(END);
  }
}
