package dev.starling.deployment;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/** Connects the jobs of the {@link SpringExample} with a history. */
final class Ledgers {
  /** The interval of the example's cron expression. */
  static final Duration PERIOD = Duration.ofSeconds(10);

  private Ledgers() {}

  /** Waits until the jobs are about to begin, or run: then a signal or a fault hurts most. */
  static void awaitCronTime() {
    long offsetMillis = ThreadLocalRandom.current().nextLong(-300, 600);
    long millis = Math.floorMod(offsetMillis - System.currentTimeMillis(), PERIOD.toMillis());
    LockSupport.parkNanos(Duration.ofMillis(millis).toNanos());
  }

  /** Adds {@code cron PERIOD TIME}, and {@code job NAME begins} or {@code ends} for each line. */
  static void addTo(History history, Path directory) throws IOException {
    Instant origin = Instant.now().minus(history.nowMicros(), ChronoUnit.MICROS);
    long periodMicros = PERIOD.toMillis() * 1_000;
    long first = Math.floorMod(-origin.toEpochMilli() * 1_000, periodMicros);
    history.add("cron", Event.seconds(periodMicros), Event.seconds(first));
    try (DirectoryStream<Path> ledgers = Files.newDirectoryStream(directory, "*.ledger")) {
      for (Path ledger : ledgers) {
        String instance = ledger.getFileName().toString().replace(".ledger", "");
        for (String line : Files.readAllLines(ledger)) {
          List<String> words = List.of(line.split(" ", -1));
          long micros = ChronoUnit.MICROS.between(origin, Instant.parse(words.get(0)));
          history.add(new Event(micros, instance, "job", words.subList(2, words.size())));
        }
      }
    }
  }
}
