package dev.starling.deployment;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/** Writes the events of a run to a file. Thread-safe. */
final class History implements AutoCloseable {
  private final long originNanos = System.nanoTime();
  private final Writer file;

  History(Path path) throws IOException {
    file = Files.newBufferedWriter(path);
  }

  /** Returns the events of a file in the order of their times. */
  static List<Event> read(Path path) throws IOException {
    return Files.readAllLines(path).stream()
        .map(Event::parse)
        .sorted(Comparator.comparingLong(Event::micros))
        .toList();
  }

  /** Returns the value of {@link System#nanoTime} at time zero. */
  long originNanos() {
    return originNanos;
  }

  long nowMicros() {
    return (System.nanoTime() - originNanos) / 1_000;
  }

  /** Adds an event of the orchestrator at the present time, and returns that time. */
  long add(String kind, Object... words) {
    long micros = nowMicros();
    List<String> texts = Arrays.stream(words).map(String::valueOf).toList();
    add(new Event(micros, Event.ORCHESTRATOR, kind, texts));
    return micros;
  }

  synchronized void add(Event event) {
    try {
      file.write(event.toString().replace('\n', ' ') + "\n");
      file.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public synchronized void close() throws IOException {
    file.close();
  }
}
