package dev.starling.app.top;

import dev.starling.app.client.ApiClient;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.EventStream;
import dev.starling.app.client.EventText;
import dev.starling.app.client.NotReachableException;
import dev.starling.app.top.model.LogLine;
import dev.starling.app.top.model.ModelReader;
import dev.starling.app.top.model.NodeStatusReport;
import dev.starling.app.top.model.SwarmModel;
import dev.starling.app.top.screen.Text;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.support.Daemons;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * Polls a node each second, and follows its events. Polls immediately after an event that changes
 * nodes or commander. While the node does not answer, the interval doubles up to 8 s.
 *
 * <p>Each poll reads all nodes, so a large fleet is polled less often.
 */
final class Feed implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration MIN_INTERVAL = Duration.ofMillis(100);
  private static final Duration INTERVAL_PER_LEAF = Duration.ofMillis(1);
  private static final Duration FIRST_RETRY = Duration.ofMillis(500);
  private static final int MAX_DOUBLINGS = 4;

  private final ApiClient api;
  private final BlockingQueue<DashboardInput> inputs;
  private final Semaphore askNow = new Semaphore(0);
  private final Semaphore commanderChanged = new Semaphore(0);
  private final Semaphore followNow = new Semaphore(0);
  private final Thread asker = Daemons.create("top-asks", () -> run(this::ask));
  private final Thread follower = Daemons.create("top-follows", () -> run(this::follow));

  /** Clock of the node minus local clock. */
  private volatile long clockOffsetMillis;

  private volatile boolean closed;
  private volatile @Nullable EventStream open;
  private @Nullable String lastEventId;

  private interface Loop {
    void run() throws InterruptedException;
  }

  /**
   * Creates a feed. Call {@link #start} to start it.
   *
   * @param lastEventId id of the event after which to start, null for new events only
   */
  Feed(ApiClient api, BlockingQueue<DashboardInput> inputs, @Nullable String lastEventId) {
    this.api = api;
    this.inputs = inputs;
    this.lastEventId = lastEventId;
  }

  void start() {
    asker.start();
    follower.start();
  }

  /** Queries the node once. */
  static NodeStatusReport fetchReport(ApiClient api) throws NotReachableException, ApiException {
    return fetchReport(api, api.get("/api/v1/node"));
  }

  private static NodeStatusReport fetchReport(ApiClient api, JsonNode node)
      throws NotReachableException, ApiException {
    return ModelReader.report(
        node,
        api.get("/api/v1/nodes"),
        api.get("/api/v1/topology"),
        api.get("/api/v1/links"),
        api.get("/api/v1/voters"));
  }

  /** Reads as much of the overlay as the model keeps. */
  static DashboardInput.Places places(ApiClient api) throws NotReachableException, ApiException {
    ApiClient.Response page =
        api.request("GET", "/api/v1/overlay?limit=" + SwarmModel.MAX_PLACES, new byte[0]);
    return new DashboardInput.Places(
        ModelReader.places(
            page.body(),
            System.currentTimeMillis(),
            page.body().path("entities").isEmpty() ? Map.of() : ages(api)),
        page.header("Link").contains("rel=\"next\""));
  }

  /** Returns the milliseconds since each entity was written, by id. */
  private static Map<String, Long> ages(ApiClient api) throws NotReachableException, ApiException {
    JsonNode page = api.get("/api/v1/entries?kind=entity&limit=" + SwarmModel.MAX_PLACES);
    return ModelReader.ages(page, api.get("/api/v1/node"));
  }

  private void run(Loop loop) {
    try {
      loop.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      if (!closed && !inputs.offer(new DashboardInput.Failed(e))) {
        throw e;
      }
    }
  }

  private void ask() throws InterruptedException {
    int failures = 0;
    while (!closed) {
      String why = null;
      Duration rest = Duration.ZERO;
      try {
        JsonNode node = api.get("/api/v1/node");
        clockOffsetMillis =
            node.path("startedAt").asLong(0)
                + node.path("uptimeMs").asLong(0)
                - System.currentTimeMillis();
        NodeStatusReport report = fetchReport(api, node);
        rest = restAfter(report);
        inputs.put(new DashboardInput.Answered(report));
      } catch (NotReachableException e) {
        why = e.reason();
      } catch (ApiException e) {
        why = Causes.describe(e);
      }
      if (why == null) {
        if (failures > 0) {
          followAgain();
        }
        failures = 0;
        pause(commanderChanged, rest);
        pause(askNow, INTERVAL.minus(rest));
        Thread.sleep(MIN_INTERVAL.toMillis());
      } else {
        Duration pause = FIRST_RETRY.multipliedBy(1L << Math.min(failures++, MAX_DOUBLINGS));
        inputs.put(
            new DashboardInput.Lost(
                Text.plain(why), System.currentTimeMillis() + pause.toMillis()));
        askNow.drainPermits();
        pause(new Semaphore(0), pause);
      }
    }
  }

  /**
   * Returns for how long only a new commander causes a poll. In a fleet, some leaf always has news.
   */
  static Duration restAfter(NodeStatusReport report) {
    return INTERVAL_PER_LEAF.multipliedBy(
        report.members().stream().filter(member -> member.kind().equals("leaf")).count());
  }

  /** Reopens the event stream, which may be dead after a lost connection without an error. */
  private void followAgain() {
    closeStream();
    followNow.release();
  }

  private static void pause(Semaphore until, Duration most) throws InterruptedException {
    if (until.tryAcquire(most.toMillis(), TimeUnit.MILLISECONDS)) {
      until.drainPermits();
    }
  }

  private void follow() throws InterruptedException {
    int failures = 0;
    while (!closed) {
      try (EventStream stream = api.events(lastEventId)) {
        open = stream;
        inputs.put(places(api));
        failures = 0;
        for (JsonNode event = stream.next(); event != null; event = stream.next()) {
          lastEventId = stream.lastEventId();
          take(event);
        }
      } catch (IOException | NotReachableException | ApiException | JacksonException e) {
        // The polling thread reports the failure.
        failures++;
      }
      pause(followNow, FIRST_RETRY.multipliedBy(1L << Math.min(failures, MAX_DOUBLINGS)));
    }
  }

  private void take(JsonNode event)
      throws InterruptedException, NotReachableException, ApiException {
    LogLine line = ModelReader.line(event);
    long now = System.currentTimeMillis();
    long age = Math.max(0, now + clockOffsetMillis - line.at());
    inputs.put(new DashboardInput.Happened(line, ModelReader.change(event, now, age)));
    if (line.group() == LogLine.Group.NODES || line.group() == LogLine.Group.COMMAND) {
      askNow.release();
    }
    if (EventText.type(event).equals("commander_changed")) {
      commanderChanged.release();
    }
    if (EventText.type(event).equals("reset")) {
      inputs.put(places(api));
    }
  }

  private void closeStream() {
    EventStream stream = open;
    if (stream != null) {
      try {
        stream.close();
      } catch (IOException e) {
        // The stream is discarded anyway.
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    asker.interrupt();
    follower.interrupt();
    closeStream();
  }
}
