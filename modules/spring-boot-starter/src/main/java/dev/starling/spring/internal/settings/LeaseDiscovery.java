package dev.starling.spring.internal.settings;

import dev.starling.erldist.support.Daemons;
import dev.starling.swarm.LeaseStore;
import dev.starling.swarm.discovery.DiscoveryContext;
import dev.starling.swarm.discovery.DiscoveryStrategy;
import java.io.IOException;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the holder of the lease, which knows all other members. One answer suffices, because the
 * election dials each later holder. Until then, the node does not take itself for the first one.
 */
record LeaseDiscovery(LeaseStore leases) implements DiscoveryStrategy {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** Outlasts a start that the holder refuses, which would otherwise go on without data. */
  private static final Duration HOLDS = Duration.ofMinutes(2);

  private static final long PAUSE_MILLIS = 2_000;

  /** The name of the node, its incarnation and its birth. */
  private static final Pattern HOLDER = Pattern.compile("(.+)/\\d+/\\d+");

  @Override
  public String name() {
    return "lease";
  }

  @Override
  public Running start(DiscoveryContext context) {
    context.searching();
    Thread thread = Daemons.start("starling-lease-discovery", () -> search(context));
    return () -> {
      thread.interrupt();
      try {
        thread.join(TIMEOUT.toMillis());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    };
  }

  private void search(DiscoveryContext context) {
    try {
      while (!find(context)) {
        Thread.sleep(PAUSE_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean find(DiscoveryContext context) {
    try {
      Matcher holder = HOLDER.matcher(leases.read(TIMEOUT).holder());
      if (holder.matches()) {
        context.found(holder.group(1), HOLDS);
      }
      context.succeeded();
      return true;
    } catch (IOException e) {
      context.failed("cannot read " + leases.name() + ": " + e.getMessage());
      return false;
    }
  }
}
