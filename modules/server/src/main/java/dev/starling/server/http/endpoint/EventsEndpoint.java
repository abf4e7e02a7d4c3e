package dev.starling.server.http.endpoint;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.SwarmEvent.EventsMissed;
import dev.starling.core.api.SwarmEvent.SharedChanged;
import dev.starling.core.api.Value;
import dev.starling.core.value.ValueMemory;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Endpoint;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.server.http.transport.LimitCounters;
import dev.starling.server.http.transport.LimitCounters.Limit;
import dev.starling.server.http.transport.Places;
import dev.starling.server.json.EventJson;
import dev.starling.server.json.Json;
import dev.starling.server.json.OwnerJson;
import dev.starling.swarm.PageQuery;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.Mirroring;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Streams events as server-sent events (HTML standard). Each reader occupies a server thread, which
 * copies new events from the {@link EventLog} to the connection. The connection of a reader that
 * stops reading is closed after the idle timeout; the reader can resume with the last id that it
 * received. A reader that missed events receives a {@code reset} event instead.
 */
public final class EventsEndpoint implements Endpoint {
  public static final int MAX_READERS = 64;

  /** The memory of a change without its key and values. */
  private static final int CHANGE_BYTES = 256;

  private static final String DATA = "data: ";

  private static final System.Logger LOG = System.getLogger(EventsEndpoint.class.getName());

  private final NodeHandle node;
  private final Duration keepAlive;
  private final LimitCounters limits;
  private final Places places = new Places(MAX_READERS);

  /**
   * Creates the endpoint.
   *
   * @param keepAlive interval of comments sent while there are no events
   */
  public EventsEndpoint(NodeHandle node, Duration keepAlive, LimitCounters limits) {
    this.node = node;
    this.keepAlive = keepAlive;
    this.limits = limits;
  }

  @Override
  public String path() {
    return "/api/v1/events";
  }

  @Override
  public List<String> parameters() {
    return List.of(EventFilter.MAP, EventFilter.PREFIX, Latest.PARAMETER);
  }

  @Override
  public String produces() {
    return "text/event-stream";
  }

  @Override
  public void handle(Exchange exchange) throws InterruptedException {
    if (exchange.method().equals("HEAD")) {
      exchange.contentType(produces());
      return;
    }
    EventLog log = node.events();
    Start start = start(log, exchange.header("Last-Event-ID"));
    CompletableFuture<Void> ended = new CompletableFuture<>();
    try {
      var unused =
          exchange.cancelledIfClientLeaves(ended).whenComplete((none, why) -> log.wakeReaders());
      withPlace(
          exchange,
          () -> {
            Latest.await(exchange, node.swarm());
            stream(log, start, exchange, ended::isDone);
          });
    } finally {
      ended.complete(null);
    }
  }

  /** Writes events until the client or the node ends. */
  interface Stream {
    void run() throws IOException, InterruptedException;
  }

  /** Runs a stream in one of the places that all streams of events share. */
  void withPlace(Exchange exchange, Stream stream) throws InterruptedException {
    if (!places.tryTake(exchange)) {
      limits.increment(Limit.EVENT_STREAMS);
      throw new ApiError(
          HttpStatus.SERVICE_UNAVAILABLE,
          "All %s places for readers of events are taken; close one, or poll /api/v1/nodes."
              .formatted(MAX_READERS));
    }
    try {
      stream.run();
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "an event stream was closed by the client", e);
    } finally {
      places.release(exchange);
    }
  }

  Duration keepAlive() {
    return keepAlive;
  }

  public int readers() {
    return places.taken();
  }

  private void stream(EventLog log, Start start, Exchange exchange, BooleanSupplier ended)
      throws IOException, InterruptedException {
    Predicate<String> wanted = EventFilter.of(exchange);
    exchange.contentType(produces()).header("Cache-Control", "no-store");
    OutputStream out = exchange.output();
    long position = start.position();
    write(out, start.reset() ? reset(log, position) : beginning(log, position));
    long told = position;
    long dueNanos = System.nanoTime() + keepAlive.toNanos();
    while (true) {
      Duration left = Duration.ofNanos(dueNanos - System.nanoTime());
      EventLog.Batch batch = log.after(position, left, ended);
      String text;
      if (batch instanceof EventLog.Batch.Events events) {
        text = frames(log, events, wanted);
        position += events.json().size();
      } else if (batch instanceof EventLog.Batch.FellBehind) {
        position = log.last();
        text = reset(log, position);
      } else {
        return;
      }
      if (!text.isEmpty() || System.nanoTime() - dueNanos >= 0) {
        // An id lets the reader resume behind the events that it does not want.
        write(out, !text.isEmpty() ? text : told == position ? ":\n\n" : beginning(log, position));
        told = position;
        dueNanos = System.nanoTime() + keepAlive.toNanos();
      }
    }
  }

  private record Start(long position, boolean reset) {}

  private static Start start(EventLog log, @Nullable String lastEventId) {
    if (lastEventId == null) {
      return new Start(log.last(), false);
    }
    Long known = log.position(lastEventId);
    return known == null ? new Start(log.last(), true) : new Start(known, false);
  }

  /** Sends only an id, so that a reader can resume even if it has received no event yet. */
  private static String beginning(EventLog log, long position) {
    return "id: " + log.id(position) + "\n\n";
  }

  private static String reset(EventLog log, long position) {
    return frame(log.id(position), fields(new EventsMissed(System.currentTimeMillis(), 0)));
  }

  private static String frames(
      EventLog log, EventLog.Batch.Events events, Predicate<String> wanted) {
    StringBuilder text = new StringBuilder();
    long number = events.first();
    for (String fields : events.json()) {
      if (wanted.test(fields)) {
        text.append(frame(log.id(number), fields));
      }
      number++;
    }
    return text.toString();
  }

  /** Returns the text of a server-sent event without its id. */
  static String fields(SwarmEvent event) {
    return (event instanceof EventsMissed ? "event: reset\n" : "") + data(EventJson.of(event));
  }

  /** Adds an event to a log, with the present total of a counter or owner of an entry. */
  static void append(EventLog log, SwarmEvent event, Swarm swarm) {
    switch (event) {
      case SharedChanged change when change.kind() == SharedKind.COUNTER -> {
        Long total = Mirroring.read(() -> total(swarm, change.collection()));
        log.append(data(EventJson.ofCounter(change, total)));
      }
      case SharedChanged change when change.kind() == SharedKind.MAP && change.after() != null -> {
        Optional<OwnerJson> owner = Mirroring.read(() -> Owners.after(change, swarm));
        log.append(() -> data(EventJson.ofMap(change, owner)), charsOf(change));
      }
      case SharedChanged change -> log.append(() -> fields(change), charsOf(change));
      default -> log.append(fields(event));
    }
  }

  /** Returns the characters that take as much memory as a change. */
  private static long charsOf(SharedChanged change) {
    long bytes = CHANGE_BYTES + bytesOf(change.before()) + bytesOf(change.after());
    return change.key().length() + bytes / Character.BYTES;
  }

  private static long bytesOf(@Nullable Value value) {
    return value == null ? 0 : ValueMemory.bytes(value);
  }

  /** Shares come and go in several events, so no client can tell the sum from them and a read. */
  private static @Nullable Long total(Swarm swarm, String counter) {
    try {
      long total = swarm.counter(counter).value();
      PageQuery named = PageQuery.first(1).startingWith(counter);
      return total != 0 || swarm.names(SharedKind.COUNTER, named).items().contains(counter)
          ? total
          : null;
    } catch (OverlayException e) {
      return null; // No program can open this name, and no list has it.
    }
  }

  static String data(Map<String, @Nullable Object> fields) {
    return DATA + Json.text(fields);
  }

  private static String frame(String id, String fields) {
    int data = fields.indexOf(DATA);
    return fields.substring(0, data) + "id: " + id + "\n" + fields.substring(data) + "\n\n";
  }

  private static void write(OutputStream out, String text) throws IOException {
    out.write(text.getBytes(StandardCharsets.UTF_8));
    out.flush();
  }
}
