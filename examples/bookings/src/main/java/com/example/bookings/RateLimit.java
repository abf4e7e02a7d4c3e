package com.example.bookings;

import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import java.time.InstantSource;
import org.springframework.stereotype.Component;

/** One limit for each tenant on all instances together. Each window has a key of its own. */
@Component
class RateLimit {
  private final SharedMap<String, Integer> counts;
  private final Settings settings;
  private final InstantSource clock;

  RateLimit(Swarm swarm, Settings settings, InstantSource clock) {
    // A count outlasts its window, for requests that wait for a leader, and clocks that are behind.
    counts =
        swarm
            .map("limits", String.class, Integer.class)
            .expireAfterWrite(settings.window().plusMinutes(1));
    this.settings = settings;
    this.clock = clock;
  }

  /** Counts a request, or throws. */
  void admit(String tenant) {
    String key = tenant + "/" + clock.millis() / settings.window().toMillis();
    if (counts.update(key, count -> count.orElse(0) + 1) > settings.limit()) {
      throw new Refusal(429, "the tenant has used its " + settings.limit() + " requests");
    }
  }
}
