package dev.starling.app.top;

import dev.starling.app.client.ApiClient;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.app.top.model.SwarmModel;
import dev.starling.app.top.screen.DiffWriter;
import dev.starling.app.top.view.Controls;
import dev.starling.app.top.view.Screen;
import dev.starling.erldist.support.Daemons;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jline.terminal.Size;

/** The dashboard on a terminal. One thread handles all inputs and draws. */
final class Dashboard {
  /** Maximum time between two frames, so that displayed ages are updated. */
  private static final Duration TICK = Duration.ofMillis(500);

  /** Minimum time between two frames. */
  private static final Duration MIN_FRAME_INTERVAL = Duration.ofMillis(40);

  private static final int MAX_INPUTS = 10_000;

  /** Ensures that the screen is drawn even during a burst of events. */
  private static final int MAX_INPUTS_PER_FRAME = 2_000;

  private static final String FROM_THE_START = "0";

  private final Console console;
  private final BlockingQueue<DashboardInput> inputs = new LinkedBlockingQueue<>(MAX_INPUTS);
  private final Controls controls = new Controls();
  private final Screen screen = new Screen(ZoneId.systemDefault());
  private final DiffWriter writer;
  private Size size;

  Dashboard(Console console, boolean colors) {
    this.console = console;
    this.writer = new DiffWriter(colors && console.hasColors());
    this.size = console.size();
  }

  /**
   * Runs until the user quits.
   *
   * @throws NotReachableException if the node does not answer at the start
   * @throws ApiException if the node refuses a request
   */
  void run(ApiClient api, String url)
      throws NotReachableException, ApiException, IOException, InterruptedException {
    SwarmModel model = new SwarmModel(url, Feed.fetchReport(api), System.currentTimeMillis());
    console.open(this::put);
    Thread keys = Daemons.start("top-keys", this::readKeys);
    try (Feed feed = new Feed(api, inputs, FROM_THE_START)) {
      feed.start();
      size = console.size();
      while (takeAll(model)) {
        long now = System.currentTimeMillis();
        console.write(
            writer.next(screen.draw(model, controls, size.getColumns(), size.getRows(), now)));
        Thread.sleep(MIN_FRAME_INTERVAL.toMillis());
      }
    } finally {
      keys.interrupt();
    }
  }

  private void readKeys() {
    KeyReader reader = console.keys();
    try {
      for (String key = reader.next(); key != null; key = reader.next()) {
        put(
            switch (key) {
              case "redraw" -> new DashboardInput.Redraw();
              case "interrupt" -> new DashboardInput.Quit();
              case "suspend" -> new DashboardInput.Suspend();
              default -> new DashboardInput.Key(key);
            });
      }
    } catch (IOException e) {
      // The terminal was closed.
    }
    put(new DashboardInput.Quit());
  }

  private void put(DashboardInput input) {
    try {
      inputs.put(input);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Handles all pending inputs, and waits up to {@link #TICK} for the first. Returns false if the
   * user quits.
   */
  private boolean takeAll(SwarmModel model) throws IOException, InterruptedException {
    DashboardInput input = inputs.poll(TICK.toMillis(), TimeUnit.MILLISECONDS);
    for (int taken = 0;
        input != null;
        input = ++taken < MAX_INPUTS_PER_FRAME ? inputs.poll() : null) {
      if (input instanceof DashboardInput.Quit) {
        return false;
      } else if (input instanceof DashboardInput.Key key) {
        if (!controls.handle(key.key(), model)) {
          return false;
        }
      } else if (input instanceof DashboardInput.Redraw) {
        size = console.size();
        writer.forget();
      } else if (input instanceof DashboardInput.Suspend) {
        console.suspend();
        size = console.size();
        writer.forget();
      } else {
        apply(input, model);
      }
    }
    return true;
  }

  /** Applies an input from the feed to the model. */
  static void apply(DashboardInput input, SwarmModel model) {
    if (input instanceof DashboardInput.Answered answered) {
      model.answered(answered.report(), System.currentTimeMillis());
    } else if (input instanceof DashboardInput.Lost lost) {
      model.lost(lost.reason(), lost.nextTryAt());
    } else if (input instanceof DashboardInput.Places places) {
      model.places(places.places(), places.isPartial());
    } else if (input instanceof DashboardInput.Happened happened) {
      model.line(happened.line());
      if (happened.change() != null) {
        model.change(happened.change());
      }
    } else if (input instanceof DashboardInput.Failed failed) {
      throw new IllegalStateException("a thread of the dashboard failed", failed.cause());
    }
  }
}
