package dev.starling.swarm.internal.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Token;
import dev.starling.core.api.Value;
import dev.starling.core.message.LockChanges;
import dev.starling.core.message.LockEntry;
import dev.starling.core.message.Vote;
import dev.starling.core.port.StateJournal;
import dev.starling.core.port.StateJournal.Image;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Change;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Replica;
import dev.starling.fuzz.Parts;
import dev.starling.fuzz.Samples;
import dev.starling.fuzz.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The records of a node, as {@link Parts}. Replay throws only {@link IllegalArgumentException}, and
 * reading them for {@code starling recover} throws nothing. The state with which a node starts
 * needs no second repair, and survives a checkpoint.
 */
public final class JournalRecordsTarget implements Target {
  private final JournalRecords records = new JournalRecords();

  @Override
  public List<byte[]> seeds() {
    LockEntry lock = new LockEntry("job", "", new Token(7, 2, "a@h"), 5, 1, 900, 800, 0);
    List<byte[]> seeds = new ArrayList<>();
    List<byte[]> log = new ArrayList<>();
    for (StateJournal.Entry entry :
        List.of(
            new StateJournal.IncarnationChanged(5),
            new StateJournal.Voted(new Vote(3, "a@h", 5, 1_000, 9, Samples.VOTERS)),
            new StateJournal.Locks(new LockChanges(7, 2, false, List.of(lock))),
            new StateJournal.Locks(new LockChanges(7, 3, true, List.of(lock), 5, true)),
            new StateJournal.Locks(new LockChanges(7, 4, false, List.of(), 9_000_000, true)),
            new StateJournal.Changes(Samples.changes().subList(0, 4)))) {
      seeds.add(Parts.join(records.encode(entry)));
      log.addAll(records.encode(entry));
    }
    seeds.add(Parts.join(log));
    List<byte[]> checkpoint = new ArrayList<>();
    records.encode(replay(log)).forEach(checkpoint::add);
    checkpoint.addAll(records.encode(new StateJournal.Changes(Samples.changes().subList(4, 10))));
    seeds.add(Parts.join(checkpoint));
    Replica implausible = Replica.of("a@h", Long.MAX_VALUE - 1);
    CausalStore<OverlayKey, Value.Dictionary> store = replay(log).store();
    OverlayKey key = new OverlayKey(OverlayKind.ENTITY, "k");
    Change<OverlayKey, Value.Dictionary> change =
        store.put(implausible, 1, key, Value.map(Map.of()));
    log.addAll(records.encode(new StateJournal.Changes(List.of(Delta.of(change)))));
    seeds.add(Parts.join(log));
    return seeds;
  }

  @Override
  public boolean check(byte[] input) {
    List<byte[]> all = Parts.split(input);
    records.values(all, true);
    records.values(all, false);
    Image stored;
    try {
      stored = replay(all);
    } catch (IllegalArgumentException e) {
      return false;
    }
    Image kept = ImageRepair.repair(stored, Samples.NOW_MILLIS);
    assertEquals(kept, ImageRepair.repair(kept, Samples.NOW_MILLIS));
    assertEquals(kept, replay(records.encode(kept)));
    return true;
  }

  private Image replay(Iterable<byte[]> all) {
    JournalRecords.Replay replay = records.new Replay();
    all.forEach(replay::add);
    return replay.image();
  }

  @Override
  public long maxAllocatedBytes(int length) {
    return 100_000 + 3_000L * length;
  }
}
