package com.example.bookings;

import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.Watch;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.springframework.stereotype.Component;

/** Feature flags in a local copy. An instance that is cut off keeps the last ones that it saw. */
@Component
class Flags {
  static final String SALES_PAUSED = "sales-paused";

  private final SharedMap<String, Boolean> flags;
  private final Set<String> enabled = ConcurrentHashMap.newKeySet();

  Flags(Swarm swarm) throws InterruptedException, ExecutionException, TimeoutException {
    flags = swarm.map("flags", String.class, Boolean.class);
    Watch watch =
        flags.watch(
            change -> {
              if (Boolean.TRUE.equals(change.after())) {
                enabled.add(change.key());
              } else {
                enabled.remove(change.key());
              }
            });
    watch.loaded().toCompletableFuture().get(30, TimeUnit.SECONDS);
  }

  boolean isEnabled(String flag) {
    return enabled.contains(flag);
  }

  Set<String> enabled() {
    return new TreeSet<>(enabled);
  }

  void set(String flag, boolean on) {
    flags.update(flag, old -> on);
  }
}
