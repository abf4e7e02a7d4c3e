package dev.starling.testkit.world;

import dev.starling.core.SwarmCore;
import dev.starling.core.message.Vote;
import dev.starling.core.port.Now;
import dev.starling.core.port.StateJournal;
import dev.starling.journal.JournalException;
import dev.starling.journal.OpenedJournal;
import dev.starling.journal.Options;
import dev.starling.swarm.internal.disk.JournalRecords;
import dev.starling.swarm.internal.disk.MoveRecords;
import dev.starling.swarm.internal.disk.StoredSwarm;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The journal of one process on a virtual disk, with the production file format but without a
 * thread. Entries that arrive while the disk is busy are written as one batch.
 */
final class VirtualJournal implements ProcessJournal {
  /** Small, so that checkpoints are frequent. */
  private static final long LONG_LOG_BYTES = 8_192;

  private static final long LOG_BYTES_PER_NODE = 64;

  private record Item(long number, @Nullable Entry entry, @Nullable Image image, boolean syncs) {}

  private final World world;
  private final DataDirectory directory;
  private final dev.starling.journal.Journal files;
  private final JournalRecords records = new JournalRecords();
  private final Image kept;
  private final Queue<Item> queue = new ArrayDeque<>();
  private @Nullable SimulatedProcess process;
  private boolean busy;
  private boolean broken;
  private boolean checkpointAsked;

  private VirtualJournal(
      World world, DataDirectory directory, dev.starling.journal.Journal files, Image kept) {
    this.world = world;
    this.directory = directory;
    this.files = files;
    this.kept = kept;
  }

  /**
   * Opens the journal of a node and reads its contents.
   *
   * @throws JournalException if the disk fails
   */
  static VirtualJournal open(World world, String node, StoredSwarm swarm) throws JournalException {
    DataDirectory directory = world.disks().directory(node);
    JournalRecords.Replay sum = new JournalRecords().new Replay();
    OpenedJournal opened =
        dev.starling.journal.Journal.open(
            directory.disk, Options.DEFAULT, sum::add, () -> swarm.admit(sum.image()));
    Image kept = swarm.admit(sum.image());
    if (directory.isConsideredTooOld(world.clockOf(node).millis())
        && world.disks().isForgettingOld()) {
      kept = new Image(kept.incarnation(), kept.vote(), Image.EMPTY.store());
    }
    return new VirtualJournal(world, directory, opened.journal(), kept);
  }

  /** Returns the state that earlier processes stored. */
  Image kept() {
    return kept;
  }

  /** Stores the incarnation first, as production does. */
  @Override
  public void begin(SimulatedProcess owner) {
    process = owner;
    try {
      files.append(
          records.encode(new StateJournal.IncarnationChanged(owner.core().incarnation())).get(0));
      files.sync();
    } catch (JournalException e) {
      failed(e);
    }
  }

  @Override
  public void add(long number, Entry entry) {
    enqueue(new Item(number, entry, null, true));
  }

  @Override
  public void addUnsynced(long number, Entry entry) {
    enqueue(new Item(number, entry, null, false));
  }

  @Override
  public void sync(long upTo) {
    enqueue(new Item(upTo, null, null, true));
  }

  @Override
  public void replace(long number, Image image) {
    enqueue(new Item(number, null, image, true));
  }

  private void enqueue(Item item) {
    if (!broken) {
      queue.add(item);
      writeNextBatch();
    }
  }

  private void writeNextBatch() {
    if (busy || queue.isEmpty() || broken) {
      return;
    }
    busy = true;
    List<Item> batch = new ArrayList<>(queue);
    queue.clear();
    directory.after(world, directory.latencyNanos() / 2, () -> append(batch));
  }

  private void append(List<Item> batch) {
    if (isOver()) {
      return;
    }
    try {
      for (Item item : batch) {
        if (item.image() != null) {
          files.checkpoint(records.encode(item.image()));
          checkpointAsked = false;
        } else if (item.entry() instanceof Superseded superseded) {
          files.writeAside(records.encode(new Image(0, Vote.NONE, superseded.writes())));
        } else if (item.entry() instanceof LeftBehind left) {
          files.writeAside(MoveRecords.encode(left));
        } else if (item.entry() != null) {
          for (byte[] record : records.encode(item.entry())) {
            files.append(record);
          }
        }
      }
      if (batch.stream().noneMatch(Item::syncs)) {
        files.flush();
        busy = false;
        writeNextBatch();
        return;
      }
    } catch (JournalException e) {
      failed(e);
      return;
    }
    long last = batch.get(batch.size() - 1).number();
    directory.after(world, directory.latencyNanos() / 2, () -> force(last));
  }

  private void force(long last) {
    if (isOver()) {
      return;
    }
    try {
      files.sync();
    } catch (JournalException e) {
      failed(e);
      return;
    }
    busy = false;
    // The base of a large fleet would otherwise do little else.
    long longBytes = Math.max(LONG_LOG_BYTES, LOG_BYTES_PER_NODE * world.nodes().size());
    boolean ask = files.logBytes() > longBytes && !checkpointAsked;
    checkpointAsked |= ask;
    reportToCore(
        CoreInput.of(CoreInput.Kind.KEPT, Long.toString(last)),
        (core, now) -> {
          core.storage().handleStored(now, last);
          if (ask) {
            core.storage().handleCheckpointDue();
          }
        });
    writeNextBatch();
  }

  private void failed(JournalException why) {
    broken = true;
    busy = false;
    checkpointAsked = false;
    queue.clear();
    reportToCore(
        CoreInput.of(CoreInput.Kind.NOT_KEPT, why.reason().name()),
        (core, now) -> {
          broken = false;
          core.storage().handleFailed(now, String.valueOf(why.getMessage()));
        });
  }

  @Override
  public boolean isIdle() {
    return !busy && queue.isEmpty();
  }

  private boolean isOver() {
    return process == null || process.isDead();
  }

  private void reportToCore(CoreInput input, BiConsumer<SwarmCore, Now> action) {
    if (process != null) {
      process.input(input, action);
    }
  }
}
