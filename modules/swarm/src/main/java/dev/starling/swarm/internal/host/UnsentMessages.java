package dev.starling.swarm.internal.host;

import dev.starling.core.api.Value;
import dev.starling.journal.DirectoryStorage;
import dev.starling.journal.JournalException;
import dev.starling.journal.SetAsideFile;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.internal.disk.MoveRecords;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads the messages that a leaf has set aside when it moved to another swarm. */
public final class UnsentMessages {
  /** A message, and the name of the file that has it. */
  public record Found(String file, String id, String to, Value body) {}

  private UnsentMessages() {}

  /**
   * Returns them in the order in which they were set aside.
   *
   * @throws SwarmException if the directory cannot be read
   */
  public static List<Found> in(Path directory) {
    // After a power cut, a message may have been set aside twice.
    Map<String, Found> byId = new LinkedHashMap<>();
    try {
      for (SetAsideFile each : SetAsideFile.in(DirectoryStorage.at(directory))) {
        String file = each.files().get(0);
        for (byte[] record : each.records()) {
          MoveRecords.message(record)
              .ifPresent(it -> byId.put(it.id(), new Found(file, it.id(), it.to(), it.body())));
        }
      }
    } catch (JournalException e) {
      throw new SwarmException("cannot read the data directory: " + e.getMessage(), e);
    }
    return List.copyOf(byId.values());
  }
}
