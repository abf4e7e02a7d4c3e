package dev.starling.testkit.world;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.value.SharedKey;
import dev.starling.journal.JournalException;
import dev.starling.journal.SetAsideFile;
import dev.starling.swarm.internal.disk.JournalRecords;
import dev.starling.swarm.internal.disk.MoveRecords;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Reads what a simulated node has set aside. */
public final class SetAsideContent {
  private SetAsideContent() {}

  /** Returns the keys of the entries of collections, and the ids of the messages. */
  public static Set<String> of(World world, String node) throws JournalException {
    Set<String> found = new HashSet<>();
    for (SetAsideFile file : SetAsideFile.in(world.disks().directory(node).disk)) {
      for (OverlayKey key :
          new JournalRecords().values(file.records(), file.isComplete()).keySet()) {
        Optional.ofNullable(SharedKey.of(key)).ifPresent(place -> found.add(place.key()));
      }
      for (byte[] record : file.records()) {
        MoveRecords.message(record).ifPresent(message -> found.add(message.id()));
      }
    }
    return found;
  }
}
