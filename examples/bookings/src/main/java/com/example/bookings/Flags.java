package com.example.bookings;

import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import java.util.List;
import java.util.Map;
import org.springframework.stereotype.Component;

/** Reads are local. An instance that is cut off keeps the last flags that it saw. */
@Component
class Flags {
  static final String SALES_PAUSED = "sales-paused";

  private final SharedMap<String, Boolean> flags;

  Flags(Swarm swarm) {
    flags = swarm.map("flags", String.class, Boolean.class);
  }

  boolean isEnabled(String flag) {
    return flags.get(flag).orElse(false);
  }

  List<String> enabled() {
    return flags.entries().entrySet().stream()
        .filter(Map.Entry::getValue)
        .map(Map.Entry::getKey)
        .toList();
  }

  void set(String flag, boolean on) {
    flags.update(flag, old -> on);
  }
}
