package dev.starling.testkit.support;

import static dev.starling.testkit.Internals.worldOf;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Dot;
import dev.starling.journal.Journal;
import dev.starling.journal.JournalException;
import dev.starling.journal.Options;
import dev.starling.swarm.internal.disk.JournalRecords;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.disk.VirtualDisk;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Reads what the disks of a swarm would have after a power cut now. It asks no node. */
public final class SyncedKeys {
  private record Reading(long syncs, List<byte[]> records, JournalRecords.Replay replay) {
    boolean isContinuedBy(List<byte[]> later) {
      return records.size() <= later.size()
          && IntStream.range(0, records.size())
              .allMatch(i -> Arrays.equals(records.get(i), later.get(i)));
    }
  }

  private final VirtualSwarm swarm;
  private final Map<String, Reading> readings = new HashMap<>();

  SyncedKeys(VirtualSwarm swarm) {
    this.swarm = swarm;
  }

  /** Returns those of the nodes that have synced an entry whose id contains a word. */
  public List<String> holders(Collection<String> nodes, String word) {
    return nodes.stream().filter(node -> !copies(store(node), word).isEmpty()).toList();
  }

  /** Returns the writes that give such an entry its value. */
  public static List<Dot> copies(CausalStore<OverlayKey, Value.Dictionary> store, String word) {
    List<Dot> found = new ArrayList<>();
    store.forEachKey(key -> {
      if (key.id().contains(word)) {
        store.writes(key).forEach(write -> found.add(write.dot()));
      }
    });
    return found;
  }

  /** Returns what a node has synced. */
  public CausalStore<OverlayKey, Value.Dictionary> store(String node) {
    VirtualDisk disk = worldOf(swarm).disks().journalFolder(node);
    Reading last = readings.get(node);
    if (last == null || last.syncs() != disk.syncs()) {
      List<byte[]> records = read(disk);
      // Decoding all records again after each sync would take most of a scenario's time.
      if (last == null || !last.isContinuedBy(records)) {
        last = new Reading(0, List.of(), new JournalRecords().new Replay());
      }
      records.subList(last.records().size(), records.size()).forEach(last.replay()::add);
      last = new Reading(disk.syncs(), records, last.replay());
      readings.put(node, last);
    }
    return last.replay().image().store();
  }

  private static List<byte[]> read(VirtualDisk disk) {
    VirtualDisk copy = new VirtualDisk(new SplittableRandom(0), 512);
    copy.restore(disk.syncedFiles());
    List<byte[]> records = new ArrayList<>();
    try {
      Journal.open(copy, Options.DEFAULT, records::add, () -> {}).journal().close();
    } catch (JournalException e) {
      throw new AssertionError(e);
    }
    return records;
  }
}
