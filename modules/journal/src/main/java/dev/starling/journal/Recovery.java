package dev.starling.journal;

import dev.starling.journal.Contents.Fault;
import dev.starling.journal.Contents.Repair;
import dev.starling.journal.Finding.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of a directory when a journal is opened.
 *
 * <p><b>Algorithm.</b>
 *
 * <ol>
 *   <li>Reject files of a newer format version, before any change to the directory.
 *   <li>Take the newest generation whose snapshot is complete. Set damaged snapshots aside together
 *       with their logs.
 *   <li>Delete temporary files. No committed generation refers to them.
 *   <li>Read its log up to the first invalid record. Set the rest aside: a copy of the tail if the
 *       last write was torn, the whole file if valid records follow the damage.
 *   <li>Append to this log only if it is certain to be on the disk; otherwise the caller begins a
 *       new generation.
 *   <li>Delete older generations.
 * </ol>
 *
 * <p><b>Invariant.</b> Data that is not used is set aside before anything replaces it, and an older
 * generation is deleted only after the name of the newer one is durable. A crash in any step
 * therefore leaves a directory in which the next recovery finds the same records.
 *
 * <p>An empty file is set aside in place of a missing one. Otherwise the next generation would
 * leave no trace of the loss, and only a single start could tell of it.
 *
 * <p>See the table of cases in {@code docs/internals/protocols/journal.md}.
 */
final class Recovery {
  static final String DAMAGED = "damaged";
  static final String CUT = "cut";
  static final String TORN = "torn";

  /** A snapshot with an ending that a user or a tool has added, such as {@code .gz}. */
  private static final Pattern RENAMED = Pattern.compile("(snapshot-[0-9]+)\\.[A-Za-z0-9]+");

  private record Used(FileName writtenAs, int records) {}

  private final Storage storage;
  private final List<FileName> names = new ArrayList<>();

  /** The used files, by the name that they have now, in the order of their records. */
  private final Map<FileName, Used> used = new LinkedHashMap<>();

  private final List<Finding> findings = new ArrayList<>();
  private long snapshotBytes;
  private boolean found;

  Recovery(Storage storage) {
    this.storage = storage;
  }

  /**
   * Runs the recovery.
   *
   * @return the log to append to, or null if the caller must begin a new generation
   */
  @Nullable RecordWriter run() throws JournalException {
    names.addAll(list(storage));
    refuseNewerFormats();
    boolean looksNew = select(FileName::isLive).isEmpty();
    FileName snapshot = findSnapshot();
    long generation = snapshot == null ? 0 : snapshot.generation();
    for (FileName log : live(FileKind.LOG)) {
      if (log.generation() > generation) {
        noteMissingSnapshot(log, snapshot != null);
        dropLogWithoutSnapshot(log);
      }
    }
    deleteTemporary(snapshot != null);
    if (looksNew) {
      noteRenamedGeneration();
    }
    if (snapshot == null) {
      return null;
    }
    found = true;
    boolean noRepairs = findings.stream().noneMatch(each -> each.kind() == Kind.REPAIRED);
    RecordWriter log = readLog(FileName.of(FileKind.LOG, generation), noRepairs);
    dropOlder(generation);
    return log;
  }

  /** Follows the logs, because a temporary snapshot proves that its log is no sign of a loss. */
  private void deleteTemporary(boolean hasSnapshot) {
    for (FileName name : select(FileName::isTemporary)) {
      if (!hasSnapshot
          && name.equals(FileName.of(FileKind.SNAPSHOT, name.generation()).temporary())) {
        NewGeneration.deleteLogFirst(storage, name.generation());
      } else {
        deleteIfPossible(name);
      }
    }
  }

  /**
   * Sets files aside, in place of {@link #run}. The caller must begin a new generation. Files that
   * are {@link #CUT} replace the earlier ones, or power cuts would fill the disk.
   */
  void giveUp(List<FileName> files, String why) throws JournalException {
    names.addAll(list(storage));
    select(FileName::isTemporary).forEach(this::deleteIfPossible);
    for (FileName file : files) {
      if (file.numberSetAside(why) == 0) {
        setAside(file, why);
      }
    }
    if (why.equals(CUT)) {
      long generation = files.get(0).generation();
      select(name -> name.numberSetAside(CUT) > 0 && name.generation() < generation)
          .forEach(this::deleteIfPossible);
    }
  }

  /**
   * Deletes older generations. Syncs the directory first, because the process that began this
   * generation may have been killed before the name of its snapshot was durable.
   */
  private void dropOlder(long generation) throws JournalException {
    try {
      storage.syncDirectory();
    } catch (IOException e) {
      throw JournalException.of(storage, "", "cannot be written", e);
    }
    for (FileName name : select(each -> each.isLive() && each.generation() < generation)) {
      if (lastSetAside(name) == null) {
        deleteIfPossible(name);
      } else {
        // Somebody has put a missing file back. It may be the only copy of its records.
        setAside(name);
      }
    }
  }

  /** Returns the records that {@link #run} has found. They are read from the files again. */
  Records records() {
    return sink -> {
      for (Map.Entry<FileName, Used> file : used.entrySet()) {
        FileReader.firstRecords(
                storage, file.getKey(), file.getValue().writtenAs(), file.getValue().records())
            .forEach(sink);
      }
    };
  }

  long snapshotBytes() {
    return snapshotBytes;
  }

  /** Returns a generation number above those of all files in the directory. */
  long nextGeneration() {
    return 1 + names.stream().mapToLong(FileName::generation).max().orElse(0);
  }

  RecoveryReport report() {
    List<String> setAside = select(FileName::isSetAside).stream().map(FileName::toString).toList();
    return new RecoveryReport(
        !found && findings.isEmpty() && setAside.isEmpty(),
        used.values().stream().mapToLong(Used::records).sum(),
        findings,
        setAside);
  }

  /** Returns the names of all journal files, by generation, then by name. */
  static List<FileName> list(Storage storage) throws JournalException {
    List<FileName> names = new ArrayList<>();
    try {
      for (String name : storage.list()) {
        FileName parsed = FileName.parse(name);
        if (parsed != null) {
          names.add(parsed);
        }
      }
    } catch (IOException e) {
      throw JournalException.of(storage, "", "cannot be read", e);
    }
    names.sort(Comparator.comparing(FileName::generation).thenComparing(FileName::toString));
    return names;
  }

  private List<FileName> select(Predicate<FileName> condition) {
    return names.stream().filter(condition).toList();
  }

  private List<FileName> live(FileKind kind) {
    return select(name -> name.isLive() && name.kind() == kind);
  }

  private void refuseNewerFormats() throws JournalException {
    for (FileName name : select(FileName::isLive)) {
      refuseIfNewer(storage, name, FileReader.version(storage, name));
    }
  }

  static void refuseIfNewer(Storage storage, FileName name, int version) throws JournalException {
    if (version > Format.VERSION) {
      throw new JournalException(
          JournalException.Reason.NEWER_FORMAT,
          storage.path(name.toString()),
          "has format version "
              + version
              + ", and this release reads versions up to "
              + Format.VERSION
              + ": run the release that wrote it, or name another directory",
          null);
    }
  }

  /**
   * Returns the newest complete snapshot. A partial snapshot is not a valid state, so it is set
   * aside together with its log.
   */
  private @Nullable FileName findSnapshot() throws JournalException {
    List<FileName> snapshots = new ArrayList<>(live(FileKind.SNAPSHOT));
    for (int i = snapshots.size() - 1; i >= 0; i--) {
      FileName name = snapshots.get(i);
      Contents contents = FileReader.read(storage, name);
      if (contents.fault() == null) {
        noteRepairs(name, contents);
        used.put(name, new Used(name, contents.records()));
        snapshotBytes = contents.size();
        return name;
      }
      FileName log = FileName.of(FileKind.LOG, name.generation());
      if (names.remove(log)) {
        dropLogWithoutSnapshot(log);
      }
      Fault fault = contents.fault();
      noteRepairs(name, contents);
      noteUnused(name, fault.offset(), contents.size(), fault.expected(), setAside(name));
    }
    return null;
  }

  /**
   * Notes that the snapshot before a log is gone. An unfinished checkpoint also leaves a log alone,
   * but an empty one beside an older or a temporary snapshot. The first snapshot has no records.
   */
  private void noteMissingSnapshot(FileName log, boolean hasOlder) throws JournalException {
    FileName snapshot = FileName.of(FileKind.SNAPSHOT, log.generation());
    boolean mayBeUnfinished =
        hasOlder || log.generation() == 1 || names.contains(snapshot.temporary());
    if (lastSetAside(snapshot) == null
        && (!mayBeUnfinished || FileReader.read(storage, log).size() > Format.HEADER_BYTES)) {
      noteMissing(snapshot);
    }
  }

  /** Without any file, only a pair under other names shows that this directory is not new. */
  private void noteRenamedGeneration() throws JournalException {
    List<String> all;
    try {
      all = storage.list();
    } catch (IOException e) {
      throw JournalException.of(storage, "", "cannot be read", e);
    }
    all.stream()
        .filter(name -> FileName.parse(name) == null)
        .filter(name -> all.contains(name.replaceFirst("snapshot", "log")))
        .map(RENAMED::matcher)
        .filter(Matcher::matches)
        .flatMap(renamed -> Stream.ofNullable(FileName.parse(renamed.group(1))))
        .max(Comparator.comparing(FileName::generation))
        .filter(snapshot -> lastSetAside(snapshot) == null)
        .ifPresent(snapshot -> {
          noteMissing(snapshot);
          noteMissing(FileName.of(FileKind.LOG, snapshot.generation()));
        });
  }

  private void noteMissing(FileName name) {
    FileName standIn = name.setAside(DAMAGED, 1);
    try {
      storage.open(standIn.toString(), Storage.Mode.CREATE).close();
      names.add(standIn);
      storage.syncDirectory();
    } catch (IOException e) {
      // A full disk must not stop the start. The finding still tells of the loss.
    }
    FileName kept = names.contains(standIn) ? standIn : null;
    noteUnused(name, 0, 0, "this file, which is missing", kept);
  }

  /** Deletes a log without records, and sets any other log aside for a later repair. */
  private void dropLogWithoutSnapshot(FileName log) throws JournalException {
    Contents contents = FileReader.read(storage, log);
    if (contents.size() <= Format.HEADER_BYTES) {
      deleteIfPossible(log);
      return;
    }
    String expected = "a whole " + FileName.of(FileKind.SNAPSHOT, log.generation()) + " before it";
    noteUnused(log, 0, contents.size(), expected, setAside(log));
  }

  private @Nullable RecordWriter readLog(FileName log, boolean noRepairs) throws JournalException {
    FileName file = names.contains(log) ? log : lastSetAside(log);
    if (file == null) {
      noteMissing(log);
      return null;
    }
    Contents contents = FileReader.read(storage, file, log);
    used.put(file, new Used(log, contents.records()));
    noteRepairs(file, contents);
    Fault fault = contents.fault();
    if (fault != null) {
      boolean torn = fault.torn() && contents.repairs().isEmpty() && file.isLive();
      FileName kept = torn ? keepTail(file, contents) : null;
      if (kept == null) {
        kept = file.isLive() ? setAside(file) : file;
      }
      note(fault.torn() ? Kind.TORN : Kind.DAMAGED, log, contents, fault, kept);
      return null;
    }
    if (!contents.closed()) {
      findings.add(finding(Kind.NOT_CLOSED, file, contents.end(), contents.records(), 0, "", null));
    }
    boolean certain = contents.closed() || contents.records() == 0;
    return certain && noRepairs && contents.repairs().isEmpty() && file.isLive()
        ? continueLog(log, contents)
        : null;
  }

  /**
   * Reopens a log for appending. This requires a log that is certain to be on the disk: after a
   * kill, the page cache may return records that the disk failed to write, and only the killed
   * process received that error. Removes the end mark, so that the log has one only if this process
   * closes it, too.
   */
  private @Nullable RecordWriter continueLog(FileName log, Contents contents)
      throws JournalException {
    long end = contents.closed() ? contents.end() - Format.END_BYTES : contents.end();
    StorageFile file = null;
    try {
      file = storage.open(log.toString(), Storage.Mode.APPEND);
      if (end < contents.size()) {
        file.truncate(end);
        file.force();
      }
      return new RecordWriter(file, log, end, contents.records());
    } catch (IOException e) {
      RecordWriter.closeQuietly(file);
      JournalException failure =
          JournalException.of(storage, log.toString(), "cannot be written", e);
      if (failure.reason() != JournalException.Reason.FULL
          && failure.reason() != JournalException.Reason.IO) {
        throw failure;
      }
      // A log that was set aside is never again taken for durable.
      FileName kept = setAside(log);
      String expected = "a writable log, but it " + failure.getMessage();
      findings.add(finding(Kind.DAMAGED, log, end, contents.records(), 0, expected, kept));
      return null;
    }
  }

  /**
   * Copies the unreadable end of a log to a separate file. Returns null if there is no space for
   * it.
   */
  private @Nullable FileName keepTail(FileName log, Contents contents) throws JournalException {
    FileName name = nextSetAside(log, TORN);
    String temporary = name.temporary().toString();
    try {
      try (StorageFile from = storage.open(log.toString(), Storage.Mode.READ);
          StorageFile to = storage.open(temporary, Storage.Mode.CREATE)) {
        FileReader.copy(from, contents.end(), contents.size(), to);
        to.force();
      }
      storage.rename(temporary, name.toString());
      storage.syncDirectory();
    } catch (IOException e) {
      deleteIfPossible(name.temporary());
      if (storage.reasonOf(e) == JournalException.Reason.FULL) {
        return null;
      }
      throw JournalException.of(storage, name.toString(), "cannot be written", e);
    }
    names.add(name);
    return name;
  }

  private FileName setAside(FileName name) throws JournalException {
    return setAside(name, DAMAGED);
  }

  private FileName setAside(FileName name, String why) throws JournalException {
    FileName target = nextSetAside(name, why);
    try {
      storage.rename(name.toString(), target.toString());
      storage.syncDirectory();
    } catch (IOException e) {
      throw JournalException.of(storage, name.toString(), "cannot be renamed to " + target, e);
    }
    names.remove(name);
    names.add(target);
    Used renamed = used.remove(name);
    if (renamed != null) {
      used.put(target, renamed);
    }
    return target;
  }

  private FileName nextSetAside(FileName name, String why) throws JournalException {
    FileName last = last(names, name, why);
    return name.setAside(why, last == null ? 1 : last.numberSetAside(why) + 1).checked(storage);
  }

  /**
   * Returns the latest name under which a damaged file was set aside, or null. Needed if the
   * previous recovery could not begin a new generation.
   */
  private @Nullable FileName lastSetAside(FileName file) {
    return last(names, file, DAMAGED);
  }

  static @Nullable FileName last(List<FileName> names, FileName name, String why) {
    return names.stream()
        .filter(each -> each.kind() == name.kind() && each.generation() == name.generation())
        .filter(each -> each.numberSetAside(why) > 0)
        .max(Comparator.comparing(each -> each.numberSetAside(why)))
        .orElse(null);
  }

  private void noteRepairs(FileName name, Contents contents) {
    int records = contents.records();
    for (Repair repair : contents.repairs()) {
      findings.add(finding(Kind.REPAIRED, name, repair.offset(), records, 0, repair.what(), null));
    }
  }

  private void note(Kind kind, FileName log, Contents contents, Fault fault, FileName kept) {
    findings.add(
        finding(
            kind,
            log,
            fault.offset(),
            contents.records(),
            contents.size() - contents.end(),
            fault.expected(),
            kept));
  }

  private void noteUnused(
      FileName name, long offset, long bytes, String expected, @Nullable FileName kept) {
    findings.add(finding(Kind.DAMAGED, name, offset, 0, bytes, expected, kept));
  }

  private Finding finding(
      Kind kind,
      FileName name,
      long offset,
      long records,
      long bytes,
      String detail,
      @Nullable FileName kept) {
    String aside = kept == null ? null : kept.toString();
    return new Finding(kind, storage.path(name.toString()), offset, records, bytes, detail, aside);
  }

  private void deleteIfPossible(FileName name) {
    try {
      storage.delete(name.toString());
    } catch (IOException e) {
      // The file is not used, and the next recovery deletes it.
    }
  }
}
