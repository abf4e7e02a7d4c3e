package dev.starling.swarm.internal.disk;

import dev.starling.core.SwarmCore;
import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.crdt.VersionVector;
import dev.starling.erldist.input.ShellWord;
import dev.starling.journal.DirectoryStorage;
import dev.starling.journal.Finding;
import dev.starling.journal.Journal;
import dev.starling.journal.RecoveryReport;
import dev.starling.journal.SetAsideFile;
import dev.starling.journal.Storage;
import dev.starling.journal.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports data that was set aside in the data directory, for as long as it is there and nobody has
 * restored it. Members restore a {@link CasualTail} by themselves. Belongs to the thread of the
 * journal.
 */
final class SetAsideNotice {
  /** How often the directory is looked at, at most. */
  static final Duration INTERVAL = Duration.ofSeconds(2);

  private static final String SUBJECT = "data that was set aside";
  private static final String FROM_BACKUP =
      "Restore a backup only if data are missing, and with \"starling restore --keep-removals\", or"
          + " all keys that were removed since then return";

  private final Path directory;
  private final Storage storage;

  /** Until the journal is usable, it may still depend on a log that was set aside. */
  private final BooleanSupplier isUsable;

  /** For each file, the changes that members must supply; empty if that would not be enough. */
  private final Map<String, Optional<VersionVector>> awaited = new HashMap<>();

  /** The files whose changes the store has again. The event loop adds them. */
  private final Set<String> supplied = ConcurrentHashMap.newKeySet();

  /** The files that were missing at this start, and for which no empty one could be created. */
  private final List<String> untraced = new ArrayList<>();

  private @Nullable String lostEnd;
  private String reported = "";
  private boolean checked;
  private long checkedNanos;

  SetAsideNotice(Path directory, BooleanSupplier isUsable) {
    this.directory = directory.toAbsolutePath().normalize();
    this.storage = DirectoryStorage.at(this.directory);
    this.isUsable = isUsable;
  }

  /**
   * Notes the losses that no damaged file shows. One is a last record that has its length but not
   * its content, as after a bad sector.
   */
  void noteLosses(RecoveryReport report) {
    for (Finding finding : report.findings()) {
      String kept = finding.setAside();
      if (finding.kind() == Finding.Kind.TORN && kept != null && !isCutShort(kept)) {
        lostEnd =
            ("the last %s bytes of %s were unreadable. That is harmless after a power cut; otherwise"
                    + " check the disk, since the last writes are lost unless members have them."
                    + " This problem ends after two minutes")
                .formatted(finding.bytes(), finding.file());
      } else if (finding.kind() == Finding.Kind.DAMAGED && kept == null) {
        untraced.add(finding.file());
      }
    }
  }

  /** A torn end begins with the header of a record: its length, its index and its checksum. */
  private boolean isCutShort(String tornEnd) {
    try (StorageFile file = storage.open(tornEnd, Storage.Mode.READ)) {
      ByteBuffer header = ByteBuffer.allocate(2 * Integer.BYTES + Long.BYTES);
      return file.read(header, 0) < header.capacity()
          || (header.getInt(0) > file.size() - header.capacity()
              && header.getInt(0) <= Journal.MAX_RECORD_BYTES);
    } catch (IOException e) {
      return false;
    }
  }

  /** Looks at the directory if it is time, and reports what changed to {@code inputs}. */
  void check(long nowNanos, Consumer<BiConsumer<SwarmCore, Now>> inputs) {
    if (checked && nowNanos - checkedNanos < INTERVAL.toNanos()) {
      return;
    }
    checked = true;
    checkedNanos = nowNanos;
    String end = lostEnd;
    if (end != null) {
      lostEnd = null;
      inputs.accept((core, now) ->
          core.problems().occurred(now, ProblemCause.DISK_SET_ASIDE, "the end of the log", 1, end));
    }
    List<String> texts = new ArrayList<>();
    if (!untraced.isEmpty()) {
      texts.add(
          ("%s was missing at the start, so its writes are lost unless members have them. %s."
                  + " This problem ends when the node restarts")
              .formatted(listed(untraced), FROM_BACKUP));
    }
    try {
      List<String> files = new ArrayList<>();
      List<String> empty = new ArrayList<>();
      for (String file : SetAsideFile.notRestored(storage)) {
        Optional<VersionVector> changes =
            awaited.computeIfAbsent(file, name -> CasualTail.unusedIn(storage, name));
        if (changes.isEmpty()) {
          (storage.size(file) == 0 ? empty : files).add(file);
        } else if (supplied.contains(file) && isUsable.getAsBoolean()) {
          settle(file);
        } else {
          inputs.accept((core, now) -> compare(core, file, changes.get()));
          texts.add(
              file
                  + " has lost recent changes of other nodes, as after a power cut; this ends when members have supplied them");
        }
      }
      if (!empty.isEmpty()) {
        texts.add(describeMissing(empty));
      }
      if (!files.isEmpty()) {
        texts.add(describeUnused(files));
      }
      List<String> copies = DirectoryCopy.in(directory);
      if (!copies.isEmpty()) {
        texts.add(
            ("invalid data was removed at a start, and the files from before are in %s; delete"
                    + " them if nothing is missing")
                .formatted(listed(copies)));
      }
    } catch (IOException e) {
      return; // The next write says what is wrong with the directory.
    }
    String text = String.join(". ", texts);
    if (text.equals(reported)) {
      return;
    }
    reported = text;
    if (!text.isEmpty()) {
      inputs.accept((core, now) ->
          core.problems().report(now.epochMillis(), ProblemCause.DISK_SET_ASIDE, SUBJECT, text));
    } else {
      inputs.accept((core, now) -> core.problems().solved(ProblemCause.DISK_SET_ASIDE, SUBJECT));
    }
  }

  private String describeUnused(List<String> files) {
    String advice =
        isUsable.getAsBoolean()
            ? "If none is missing, as when other nodes have them, only delete the files. Otherwise"
                + " --restore writes them back, also keys that were removed since then; older values"
                + " stay without \"--restore --overwrite\". Either ends this problem"
            : "The node may need the files until it can write again, so keep them";
    return "this node does not use the values in %s; \"./starling recover --data-dir %s\" shows them. %s"
        .formatted(listed(files), ShellWord.of(directory), advice);
  }

  private String describeMissing(List<String> standIns) {
    List<String> originals = standIns.stream().map(name -> name.split("\\.", 2)[0]).toList();
    return ("a start found %1$s missing or empty, so writes are lost unless members have them. If"
            + " you have the content, save it as %2$s, and run \"./starling recover --data-dir %3$s\""
            + " to show its values. Otherwise delete %2$s, which ends this problem. %4$s")
        .formatted(listed(originals), listed(standIns), ShellWord.of(directory), FROM_BACKUP);
  }

  private void compare(SwarmCore core, String file, VersionVector changes) {
    if (core.overlay().snapshot().store().vector().covers(changes)) {
      supplied.add(file);
    }
  }

  /** Keeps only the last of such logs, or daily power cuts would fill the disk unnoticed. */
  private void settle(String file) throws IOException {
    List<String> names = storage.list();
    for (String name : names) {
      String marker = name + ".restored";
      if (names.contains(marker) && CasualTail.unusedIn(storage, name).isPresent()) {
        storage.delete(name);
        storage.delete(marker);
      }
    }
    SetAsideFile.markRestored(storage, List.of(file));
  }

  private static String listed(List<String> names) {
    return names.size() <= 3
        ? String.join(", ", names)
        : String.join(", ", names.subList(0, 2)) + " and " + (names.size() - 2) + " others";
  }
}
