package dev.starling.swarm.internal.host;

import dev.starling.journal.DirectoryStorage;
import dev.starling.journal.SetAsideFile;
import dev.starling.journal.Storage;
import dev.starling.swarm.internal.disk.JournalRecords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;

/** Tells {@code starling recover} about a data directory, which a node may be using. */
public final class LeafDirectory {
  /** A running node can replace its snapshot between the listing and the reading. */
  private static final int ATTEMPTS = 3;

  private LeafDirectory() {}

  /** Returns whether it belongs to a restricted leaf; false if its snapshot is unreadable. */
  public static boolean isRestricted(Path directory) {
    Storage storage = DirectoryStorage.at(directory);
    byte[] mark = new JournalRecords().restricted();
    AtomicBoolean found = new AtomicBoolean();
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      try {
        for (String file : storage.list()) {
          if (file.matches("snapshot-[1-9]\\d{0,16}")) {
            SetAsideFile.scan(
                storage,
                file,
                record -> found.compareAndSet(false, Arrays.equals(record, mark)),
                gap -> {});
          }
        }
        break;
      } catch (IOException e) {
        // What was set aside can be restored without the snapshot.
      }
    }
    return found.get();
  }

  /** Returns whether {@link SetAside#markRestored} was called for these values. */
  public static boolean isRestored(Path directory, SetAside values) {
    return values.files().stream()
        .allMatch(file -> Files.exists(directory.resolve(file + ".restored")));
  }
}
