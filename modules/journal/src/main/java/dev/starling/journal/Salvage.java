package dev.starling.journal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reads every valid record of the newest generation, for {@link Journal#salvage}. Files that were
 * set aside count until a newer generation exists, so a crash leads to the same records and gaps.
 */
final class Salvage {
  private final Storage storage;
  private final List<FileName> names;
  private final List<FileName> used = new ArrayList<>();
  private boolean damaged;

  Salvage(Storage storage) throws JournalException {
    this.storage = storage;
    this.names =
        Recovery.list(storage).stream()
            .filter(name -> name.isLive() || name.numberSetAside(Recovery.DAMAGED) > 0)
            .toList();
  }

  /** Returns whether the generation must be replaced. Changes no file. */
  boolean read(Consumer<byte[]> reader, Consumer<Gap> gaps) throws IOException {
    long generation = newestGeneration();
    if (generation == 0) {
      return false;
    }
    Consumer<Gap> noted = gaps.andThen(gap -> damaged = true);
    for (FileKind kind : List.of(FileKind.SNAPSHOT, FileKind.LOG)) {
      FileName live = FileName.of(kind, generation);
      FileName file = names.contains(live) ? live : Recovery.last(names, live, Recovery.DAMAGED);
      if (file == null) {
        noted.accept(new Gap(live.toString(), 0, 1));
      } else {
        used.add(file);
        damaged |= !file.isLive();
        FileReader.readAroundGaps(storage, file, reader, noted);
      }
    }
    return damaged;
  }

  /** Returns the files that were read, and are not set aside. */
  List<FileName> liveFiles() {
    return used.stream().filter(FileName::isLive).toList();
  }

  private long newestGeneration() throws IOException {
    long ofSnapshot = 0;
    long ofLog = 0;
    for (FileName name : names) {
      if (name.kind() == FileKind.SNAPSHOT) {
        ofSnapshot = name.generation();
      } else if (storage.size(name.toString()) > Format.HEADER_BYTES) {
        ofLog = name.generation();
      }
    }
    return ofSnapshot > 0 ? ofSnapshot : ofLog;
  }
}
