package dev.starling.deployment;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The rules for {@code examples/orders}, in a history with the event {@code services}. The {@link
 * Shop} records {@code price ITEM CENTS INSTANCE} for a change, {@code shipped ORDER TOKEN} for
 * each shipment, and after each step {@code stale ITEM:SERVED/STORED...} for each instance.
 */
final class OrderRules {
  private OrderRules() {}

  static void check(List<Event> events, Verdict verdict) {
    if (events.stream().noneMatch(event -> event.is("services"))) {
      return;
    }
    Map<String, Event> shipped = new HashMap<>();
    int changes = 0;
    int inspections = 0;
    for (Event event : events) {
      if (event.is("shipped")) {
        Event earlier = shipped.put(event.word(0), event);
        if (earlier != null) {
          verdict.violation(event.micros(), "shipped twice: " + earlier + ", then " + event);
        }
      } else if (event.is("price")) {
        changes++;
      } else if (event.is("stale")) {
        inspections++;
        if (!event.words().isEmpty()) {
          verdict.violation(event.micros(), "stale cache: " + event);
        }
      }
    }
    String figures =
        "%d orders shipped, %d changes of prices, %d caches inspected"
            .formatted(shipped.size(), changes, inspections);
    verdict.figure(figures);
    if (shipped.isEmpty() || changes == 0 || inspections == 0) {
      verdict.violation(0, "nothing to judge: " + figures);
    }
  }
}
