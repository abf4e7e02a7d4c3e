package dev.starling.deployment;

import java.util.List;

/**
 * The {@link Usage} of the instance that is spared must level off. The first third of its samples
 * is for warming up. The median of the last third may exceed that of the second only by a margin.
 */
final class UsageRules {
  /** Entries of the second third must expire as fast as they come. */
  private static final long MIN_SPAN_MICROS = 2 * BookingApi.RETENTION.toNanos() / 1_000;

  private record Measure(String name, int word, long margin) {}

  /** The margin of the store is what the customers add in about a minute. */
  private static final List<Measure> MEASURES =
      List.of(
          new Measure("bytes of heap", 0, 2_000_000),
          new Measure("threads", 1, 4),
          new Measure("descriptors", 2, 4),
          new Measure("bytes of the store", 3, 100_000));

  private UsageRules() {}

  static void check(List<Event> events, Verdict verdict) {
    events.stream()
        .filter(event -> event.is("spare"))
        .forEach(spare -> check(spare, events, verdict));
  }

  private static void check(Event spare, List<Event> events, Verdict verdict) {
    long spanMicros = events.get(events.size() - 1).micros() - spare.micros();
    List<Event> samples = events.stream().filter(event -> event.is("usage")).toList();
    int third = samples.size() / 3;
    if (spanMicros < MIN_SPAN_MICROS) {
      verdict.figure("the run is too short to judge heap, threads, descriptors and the store");
    } else if (third == 0) {
      verdict.violation(spare.micros(), "nothing to judge: no samples of " + spare.word(0));
    } else {
      for (Measure measure : MEASURES) {
        long first = median(samples.subList(0, third), measure);
        long second = median(samples.subList(third, 2 * third), measure);
        long last = median(samples.subList(2 * third, samples.size()), measure);
        String figure =
            "%s of %s in the thirds of %d min: %d, %d, %d"
                .formatted(
                    measure.name(), spare.word(0), spanMicros / 60_000_000, first, second, last);
        verdict.figure(figure);
        if (last > second + measure.margin()) {
          verdict.violation(samples.get(2 * third).micros(), "keeps growing: " + figure);
        }
      }
    }
  }

  private static long median(List<Event> samples, Measure measure) {
    long[] values =
        samples.stream()
            .mapToLong(sample -> Long.parseLong(sample.word(measure.word())))
            .sorted()
            .toArray();
    return values[values.length / 2];
  }
}
