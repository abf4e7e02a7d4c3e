package dev.starling.benchmarks.links;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/**
 * A recorded link, which repeats after its end. README.md describes the files.
 *
 * @param delaysMillis the one-way delay of each 10 ms
 */
record Recording(Slots up, Slots down, List<Integer> delaysMillis) {
  private static final String UP = ".up.gz";
  private static final int MAX_LINES = 5_000_000;
  private static final long MILLI = 1_000_000;
  private static final List<Integer> DEFAULT_DELAY = List.of(20);

  /** The moments at which one full packet may pass, numbered from 0. */
  static final class Slots {
    private final int[] millis;

    Slots(int... millis) {
      this.millis = millis;
    }

    long lengthNanos() {
      return (millis[millis.length - 1] + 1L) * MILLI;
    }

    int meanBytesPerSecond() {
      return (int) Math.ceil(1e9 * millis.length * Profile.PACKET_BYTES / lengthNanos());
    }

    long nanosOf(long slot) {
      return slot / millis.length * lengthNanos() + millis[(int) (slot % millis.length)] * MILLI;
    }

    /** Returns the first slot that is not before a moment. */
    long firstFrom(long nanos) {
      long low = nanos / lengthNanos() * millis.length;
      for (long high = low + millis.length; low < high; ) {
        long middle = (low + high) / 2;
        if (nanosOf(middle) < nanos) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }
  }

  /**
   * Returns the links of a folder, or throws an {@link IllegalArgumentException} that says why not.
   */
  static List<Profile> linksIn(Path folder) {
    List<String> names;
    try (Stream<Path> files = Files.list(folder)) {
      names =
          files
              .map(file -> String.valueOf(file.getFileName()))
              .filter(file -> file.endsWith(UP))
              .map(file -> file.substring(0, file.length() - UP.length()))
              .sorted()
              .toList();
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot read the folder " + folder, e);
    }
    if (names.isEmpty()) {
      throw new IllegalArgumentException(folder + " has no file NAME" + UP);
    }
    return names.stream().map(name -> Profile.recorded(name, read(folder, name))).toList();
  }

  private static Recording read(Path folder, String name) {
    Slots up = slots(folder.resolve(name + UP));
    Path down = folder.resolve(name + ".down.gz");
    Path delay = folder.resolve(name + ".delay.gz");
    return new Recording(
        up,
        Files.exists(down) ? slots(down) : up,
        Files.exists(delay) ? numbers(delay) : DEFAULT_DELAY);
  }

  private static Slots slots(Path file) {
    return new Slots(numbers(file).stream().mapToInt(Integer::intValue).sorted().toArray());
  }

  private static List<Integer> numbers(Path file) {
    List<Integer> numbers;
    try (InputStream packed = Files.newInputStream(file);
        BufferedReader text =
            new BufferedReader(
                new InputStreamReader(new GZIPInputStream(packed), StandardCharsets.US_ASCII))) {
      numbers = text.lines().limit(MAX_LINES + 1).map(String::strip).map(Integer::valueOf).toList();
    } catch (IOException | UncheckedIOException | NumberFormatException e) {
      throw new IllegalArgumentException("cannot read " + file + ": " + e.getMessage(), e);
    }
    if (numbers.isEmpty() || numbers.size() > MAX_LINES || numbers.stream().anyMatch(n -> n < 0)) {
      throw new IllegalArgumentException(
          file + " must have 1 to " + MAX_LINES + " numbers, none negative");
    }
    return numbers;
  }

  long delayNanos(long atNanos) {
    return delaysMillis.get((int) (atNanos / (10 * MILLI) % delaysMillis.size())) * MILLI;
  }

  int meanRoundTripMillis() {
    return (int) (2 * delaysMillis.stream().mapToInt(Integer::intValue).average().orElseThrow());
  }
}
