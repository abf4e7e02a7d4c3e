package dev.starling.app.cli.log;

import dev.starling.app.client.EventText;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.SwarmEvent.ConnectionRefused;
import dev.starling.core.api.SwarmEvent.DiscoveryFailed;
import dev.starling.core.api.SwarmEvent.MessageReceived;
import dev.starling.core.api.SwarmEvent.OverlayChanged;
import dev.starling.core.api.SwarmEvent.SharedChanged;
import dev.starling.erldist.bytes.BoundedMap;
import dev.starling.erldist.internal.Throttle;
import dev.starling.server.json.EventJson;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Writes the events of the swarm to the log. A discovery failure is logged when it changes, not at
 * each attempt. Both failures and other events are rate-limited, because anybody on the network can
 * invent node names that discovery fails to resolve, and a peer can connect and disconnect
 * endlessly. The next line gives the number of omitted lines, which are logged at level debug.
 */
public final class SwarmLog implements Consumer<SwarmEvent> {
  private static final System.Logger LOG = System.getLogger("dev.starling.swarm");
  private static final int MAX_REMEMBERED = 1_024;

  static final int MAX_FAILURE_LINES = 50;
  static final int MAX_EVENT_LINES = 500;
  static final Duration FAILURE_LINE_INTERVAL = Duration.ofSeconds(10);
  static final Duration EVENT_LINE_INTERVAL = Duration.ofSeconds(1);

  private final Throttle failures;
  private final Throttle others;

  private final Map<String, String> lastFailures = new BoundedMap<>(MAX_REMEMBERED, false);

  public SwarmLog(LongSupplier nanoClock) {
    failures = new Throttle(MAX_FAILURE_LINES, FAILURE_LINE_INTERVAL, nanoClock);
    others = new Throttle(MAX_EVENT_LINES, EVENT_LINE_INTERVAL, nanoClock);
  }

  @Override
  public void accept(SwarmEvent event) {
    if (event instanceof DiscoveryFailed failed) {
      String what = failed.strategy() + " " + failed.node();
      boolean changed = !failed.detail().equals(lastFailures.put(what, failed.detail()));
      write(changed ? Level.WARNING : Level.DEBUG, event, failures);
    } else if (event instanceof OverlayChanged
        || event instanceof SharedChanged
        || event instanceof ConnectionRefused
        || event instanceof SwarmEvent.CommanderChanged
        || event instanceof MessageReceived) {
      // Too frequent for the log, or already there.
      write(Level.DEBUG, event, others);
    } else {
      write(Level.INFO, event, others);
    }
  }

  private static void write(Level level, SwarmEvent event, Throttle budget) {
    if (level != Level.DEBUG && budget.take()) {
      long suppressed = budget.takeSuppressed();
      String text = EventText.of(EventJson.of(event));
      LOG.log(level, suppressed == 0 ? text : text + " (" + suppressed + " lines left out before)");
    } else if (LOG.isLoggable(Level.DEBUG)) {
      LOG.log(Level.DEBUG, EventText.of(EventJson.of(event)));
    }
  }
}
