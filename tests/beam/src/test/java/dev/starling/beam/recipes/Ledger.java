package dev.starling.beam.recipes;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The file in which one caller records what it has asked and what it was told. */
record Ledger(Path folder, String caller) {
  record Line(String caller, long time, String what, List<String> words) {
    String word(int index) {
      return words.get(index);
    }

    long number(int index) {
      return Long.parseLong(word(index));
    }
  }

  /** Microseconds on the clock that all processes of this machine share. */
  static long now() {
    return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
  }

  /** When this returns, the line outlasts a kill of the process. */
  synchronized void write(String what, Object... words) {
    String text = Stream.of(words).map(word -> " " + word).collect(Collectors.joining());
    String line = now() + " " + what + text.replace('\n', ' ') + "\n";
    try {
      Files.writeString(folder.resolve(caller + ".ledger"), line, CREATE, APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the complete lines of one kind from all ledgers, oldest first. */
  static List<Line> read(Path folder, String what) {
    List<Line> lines = new ArrayList<>();
    try (var files = Files.newDirectoryStream(folder, "*.ledger")) {
      for (Path file : files) {
        String caller = file.getFileName().toString().replace(".ledger", "");
        String text = Files.readString(file);
        text.substring(0, text.lastIndexOf('\n') + 1)
            .lines()
            .filter(line -> line.startsWith(what + " ", line.indexOf(' ') + 1))
            .map(line -> List.of(line.split(" ", -1)))
            .map(it -> new Line(caller, Long.parseLong(it.get(0)), what, it.subList(2, it.size())))
            .forEach(lines::add);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    lines.sort(Comparator.comparingLong(Line::time));
    return lines;
  }
}
