package dev.starling.swarm.internal.disk;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Problem.Kind;
import dev.starling.core.port.Now;
import dev.starling.journal.DirectoryStorage;
import dev.starling.journal.JournalException;
import dev.starling.journal.SetAsideFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Reports data that was set aside in the data directory, for as long as it is there and nobody has
 * restored it. Belongs to the thread of the journal.
 */
final class SetAsideNotice {
  /** How often the directory is looked at, at most. */
  static final Duration INTERVAL = Duration.ofSeconds(2);

  private static final String SUBJECT = "data that was set aside";

  private final Path directory;
  private String reported = "";
  private boolean checked;
  private long checkedNanos;

  SetAsideNotice(Path directory) {
    this.directory = directory.toAbsolutePath().normalize();
  }

  /** Looks at the directory if it is time, and reports what changed to {@code inputs}. */
  void check(long nowNanos, Consumer<BiConsumer<SwarmCore, Now>> inputs) {
    if (checked && nowNanos - checkedNanos < INTERVAL.toNanos()) {
      return;
    }
    checked = true;
    checkedNanos = nowNanos;
    List<String> texts = new ArrayList<>();
    try {
      List<String> files = SetAsideFile.notRestored(DirectoryStorage.at(directory));
      if (!files.isEmpty()) {
        texts.add(
            ("this node does not use the values in %s; \"./starling recover --data-dir %s\" shows"
                    + " them, and --restore writes them back")
                .formatted(listed(files), directory));
      }
      List<String> copies = DirectoryCopy.in(directory);
      if (!copies.isEmpty()) {
        texts.add(
            ("invalid data was removed at a start, and the files from before are in %s; delete"
                    + " them if nothing is missing")
                .formatted(listed(copies)));
      }
    } catch (JournalException e) {
      return; // The next write says what is wrong with the directory.
    }
    String text = String.join(". ", texts);
    if (text.equals(reported)) {
      return;
    }
    reported = text;
    if (!text.isEmpty()) {
      inputs.accept(
          (core, now) -> core.problems().report(now.epochMillis(), Kind.DISK, SUBJECT, text));
    } else {
      inputs.accept((core, now) -> core.problems().solved(Kind.DISK, SUBJECT));
    }
  }

  private static String listed(List<String> names) {
    return names.size() <= 3
        ? String.join(", ", names)
        : String.join(", ", names.subList(0, 2)) + " and " + (names.size() - 2) + " others";
  }
}
