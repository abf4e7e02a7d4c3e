package dev.starling.swarm.internal.host;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.journal.DirectoryStorage;
import dev.starling.journal.JournalException;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.internal.disk.JournalRecords;
import dev.starling.swarm.internal.text.ReadableText;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Replicated state that a node no longer uses but has kept in its data directory: state that the
 * other nodes replaced while this one was away ({@code .superseded-N}), damaged files ({@code
 * .damaged-N}, {@code .torn-N}), and state that earlier releases considered too old ({@code
 * .stale-N}).
 *
 * @param files file names in the data directory
 * @param isComplete whether all values could be read; if not, {@code values} holds the last
 *     readable value of each key
 * @param values the values by key, in no particular order
 */
public record SetAside(
    List<String> files, boolean isComplete, Map<OverlayKey, Value.Dictionary> values) {
  public SetAside {
    files = List.copyOf(files);
    values = Collections.unmodifiableMap(new LinkedHashMap<>(values));
  }

  /**
   * Reads all state that was set aside in a data directory, oldest first. Changes no file, and is
   * safe while a node uses the directory.
   *
   * @throws SwarmException if the directory cannot be read
   */
  public static List<SetAside> in(Path dataDirectory) {
    try {
      JournalRecords records = new JournalRecords();
      return dev.starling.journal.SetAsideFile.in(DirectoryStorage.at(dataDirectory)).stream()
          .map(each ->
              new SetAside(
                  each.files(),
                  each.isComplete(),
                  records.values(each.records(), each.isComplete())))
          .toList();
    } catch (JournalException e) {
      throw new SwarmException("cannot read the data directory: " + e.getMessage(), e);
    }
  }

  /**
   * Notes in the data directory that these values are in use again: the node no longer reports them
   * as a problem.
   *
   * @throws SwarmException if that cannot be written; the message says why
   */
  public void markRestored(Path dataDirectory) {
    try {
      dev.starling.journal.SetAsideFile.markRestored(DirectoryStorage.at(dataDirectory), files);
    } catch (JournalException e) {
      throw new SwarmException("cannot write to the data directory: " + e.getMessage(), e);
    }
  }

  @Override
  public String toString() {
    return "SetAside[files=%s, isComplete=%s, values=%s]"
        .formatted(files, isComplete, ReadableText.of(values));
  }
}
