package dev.starling.journal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The files of one generation that were set aside together, such as {@code snapshot-7.stale-1} and
 * {@code log-7.stale-1}, with the records that can be read from them.
 *
 * @param files the names of the files, the snapshot first
 * @param isComplete whether the files are an undamaged snapshot and, if there is one, its undamaged
 *     log
 * @param records those of the snapshot, then those of the log. From a damaged file, all valid
 *     records before and after the damage
 */
public record SetAsideFile(List<String> files, boolean isComplete, List<byte[]> records) {
  /** The suffix of the marker files that {@link #markRestored} creates. */
  private static final String RESTORED = ".restored";

  public SetAsideFile {
    files = List.copyOf(files);
    records = List.copyOf(records);
  }

  /**
   * Reads all files that were set aside, the oldest first. Changes nothing and takes no lock, so a
   * journal may be using the directory.
   *
   * @throws JournalException if the directory or a file in it cannot be read
   */
  public static List<SetAsideFile> in(Storage storage) throws JournalException {
    Map<String, List<FileName>> groups = new LinkedHashMap<>();
    for (FileName name : Recovery.list(storage)) {
      if (name.isSetAside()) {
        groups
            .computeIfAbsent(name.generation() + name.suffix(), key -> new ArrayList<>())
            .add(0, name);
      }
    }
    List<SetAsideFile> all = new ArrayList<>();
    for (List<FileName> group : groups.values()) {
      all.add(read(storage, group));
    }
    return all;
  }

  /**
   * Passes on the valid records and the gaps of one whole snapshot or log, in their order. Changes
   * nothing and takes no lock.
   *
   * @throws IllegalArgumentException if no file of a journal can have this name
   * @throws JournalException if the file cannot be read
   */
  public static void scan(Storage storage, String file, Consumer<byte[]> reader, Consumer<Gap> gaps)
      throws JournalException {
    FileName name = FileName.parse(file);
    if (name == null) {
      throw new IllegalArgumentException(file + " is no file of a journal");
    }
    FileReader.readAroundGaps(storage, name, reader, gaps);
  }

  /**
   * Returns the names of files that were set aside and not marked by {@link #markRestored}. Omits
   * the torn ends of logs, since their records were never reported as durable.
   *
   * @throws JournalException if the directory cannot be read
   */
  public static List<String> notRestored(Storage storage) throws JournalException {
    Set<String> all;
    try {
      all = new HashSet<>(storage.list());
    } catch (IOException e) {
      throw JournalException.of(storage, "", "cannot be read", e);
    }
    return Recovery.list(storage).stream()
        .filter(name -> name.isSetAside() && name.numberSetAside(Recovery.TORN) == 0)
        .map(FileName::toString)
        .filter(name -> !all.contains(name + RESTORED))
        .toList();
  }

  /**
   * Marks files that were set aside as restored, by creating an empty marker file for each.
   *
   * @throws JournalException if a marker file cannot be created
   */
  public static void markRestored(Storage storage, List<String> files) throws JournalException {
    for (String name : files) {
      try {
        if (!storage.list().contains(name + RESTORED)) {
          storage.open(name + RESTORED, Storage.Mode.CREATE).close();
        }
      } catch (IOException e) {
        throw JournalException.of(storage, name + RESTORED, "cannot be written", e);
      }
    }
  }

  private static SetAsideFile read(Storage storage, List<FileName> group) throws JournalException {
    List<byte[]> records = new ArrayList<>();
    boolean whole = group.get(0).kind() == FileKind.SNAPSHOT;
    for (FileName name : group) {
      try (StorageFile file = storage.open(name.toString(), Storage.Mode.READ)) {
        whole &= FileReader.readAllValidRecords(name, file, records);
      } catch (IOException e) {
        throw JournalException.of(storage, name.toString(), "cannot be read", e);
      }
    }
    return new SetAsideFile(group.stream().map(FileName::toString).toList(), whole, records);
  }
}
