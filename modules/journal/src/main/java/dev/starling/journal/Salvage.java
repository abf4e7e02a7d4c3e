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
  private final List<Gap> found = new ArrayList<>();

  Salvage(Storage storage) throws JournalException {
    this.storage = storage;
    this.names =
        Recovery.list(storage).stream()
            .filter(name ->
                name.isLive()
                    || name.numberSetAside(Recovery.DAMAGED) > 0
                    || name.numberSetAside(Recovery.CUT) > 0)
            .toList();
  }

  /** Returns whether the generation must be replaced. Changes no file. */
  boolean read(Consumer<byte[]> reader, Consumer<Gap> gaps) throws IOException {
    long generation = newestGeneration();
    if (generation == 0) {
      return false;
    }
    Consumer<Gap> noted = gaps.andThen(found::add);
    for (FileKind kind : List.of(FileKind.SNAPSHOT, FileKind.LOG)) {
      FileName live = FileName.of(kind, generation);
      FileName file = names.contains(live) ? live : Recovery.last(names, live, Recovery.DAMAGED);
      file = file == null ? Recovery.last(names, live, Recovery.CUT) : file;
      if (file == null) {
        noted.accept(new Gap(live.toString(), 0, 1, false));
      } else {
        used.add(file);
        FileReader.readAroundGaps(storage, file, reader, noted);
      }
    }
    return !found.isEmpty() || !used.stream().allMatch(FileName::isLive);
  }

  /** Returns the files that were read. */
  List<FileName> files() {
    return used;
  }

  /** Returns the suffix with which they are set aside. */
  String reason() {
    return found.stream().allMatch(Gap::endsLog) ? Recovery.CUT : Recovery.DAMAGED;
  }

  private long newestGeneration() throws IOException {
    long ofSnapshot = 0;
    long ofLog = 0;
    boolean hasLiveSnapshot = false;
    for (FileName name : names) {
      if (name.kind() == FileKind.SNAPSHOT) {
        ofSnapshot = name.generation();
        hasLiveSnapshot |= name.isLive();
      } else if (storage.size(name.toString()) > Format.HEADER_BYTES) {
        ofLog = name.generation();
      }
    }
    // If the snapshot is missing, files that an earlier power cut has left must not take its place:
    // their outdated records would return, and the log would be deleted unread.
    return hasLiveSnapshot ? ofSnapshot : Math.max(ofSnapshot, ofLog);
  }
}
