package dev.starling.testkit.world;

import dev.starling.core.lock.table.LockReplay;
import dev.starling.core.message.Vote;
import dev.starling.core.outbox.Handlers;
import dev.starling.core.outbox.OutboxManager;
import dev.starling.core.outbox.OutboxStore;
import dev.starling.core.port.StateJournal;
import dev.starling.swarm.internal.disk.StoredSwarm;
import dev.starling.swarm.internal.outbox.OutboxDisk;
import dev.starling.swarm.internal.outbox.OutboxLimits;
import dev.starling.testkit.disk.PowerCut;
import dev.starling.testkit.disk.VirtualDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The disks of all nodes of a {@link World}: what remains of a process, and the faults of the
 * disks.
 */
public final class Disks {
  /** What a process finds when it starts, and where it writes; null if nothing of it remains. */
  record Content(StateJournal.Image kept, @Nullable ProcessJournal journal) {}

  private final World world;
  private final WorldSettings settings;
  private final SplittableRandom random;
  private final Map<String, DataDirectory> directories = new HashMap<>();
  private final Map<String, Votes> votes = new HashMap<>();
  private final Map<String, StateJournal.Image> saved = new HashMap<>();
  private final List<Consumer<String>> lossListeners = new ArrayList<>();
  private final Map<String, OutboxDisk> outboxes = new HashMap<>();
  private OutboxLimits outboxLimits = OutboxLimits.forHeap(Long.MAX_VALUE);
  private boolean forgettingOld;

  Disks(World world, WorldSettings settings, SplittableRandom random) {
    this.world = world;
    this.settings = settings;
    this.random = random;
  }

  /** A disk that keeps only votes and locks. */
  private static final class Votes {
    final LockReplay locks = new LockReplay();
    Vote vote = Vote.NONE;

    void add(StateJournal.Entry entry) {
      if (entry instanceof StateJournal.Voted voted) {
        vote = voted.vote();
      } else if (entry instanceof StateJournal.Locks next) {
        locks.add(next.changes());
      }
    }
  }

  private boolean keepsState(String node) {
    return settings.persistentState() || world.setups.hasDisk(node);
  }

  DataDirectory directory(String node) {
    return directories.computeIfAbsent(node, name -> new DataDirectory(random.split()));
  }

  /**
   * Opens the disk of a node that starts.
   *
   * @param image the state to start with if the settings let no state remain on disks
   * @throws IOException if the disk does not work
   */
  Content open(String node, StateJournal.Image image, StoredSwarm swarm) throws IOException {
    if (settings.persistentVotes()) {
      Votes kept = votes.computeIfAbsent(node, first -> new Votes());
      return new Content(
          new StateJournal.Image(image.incarnation(), kept.vote, image.store(), kept.locks.table()),
          new VoteJournal(world, random, kept::add));
    }
    if (!keepsState(node)) {
      return new Content(image, null);
    }
    try {
      VirtualJournal journal = VirtualJournal.open(world, node, swarm);
      OutboxLimits limits = world.setups.outboxLimits(node, outboxLimits);
      outboxes.put(node, VirtualOutbox.open(world, node, limits));
      return new Content(journal.kept(), journal);
    } catch (IOException e) {
      kill(node);
      throw e;
    }
  }

  /** Sets the limits of the outboxes that start from now on. */
  public void limitOutboxes(OutboxLimits limits) {
    outboxLimits = limits;
  }

  /** Starts the outbox of a new process, and returns its store; null if it has no disk. */
  public @Nullable OutboxDisk startOutbox(SimulatedProcess process, Handlers handlers) {
    OutboxDisk store = outboxes.get(process.host());
    OutboxManager outbox = process.core().outbox();
    if (store == null) {
      outbox.start(process.now(), null, OutboxStore.Kept.NOTHING, handlers);
    } else {
      CoreInput answer = CoreInput.of(CoreInput.Kind.WRITE, process.node());
      store.start(outbox, process.now(), handlers, input -> process.input(answer, input));
    }
    return store;
  }

  /** Writes the last outcomes of a node that stops cleanly. */
  void closeOutbox(String node) {
    OutboxDisk store = outboxes.remove(node);
    try {
      if (store != null) {
        store.close();
      }
    } catch (IOException | PowerCut e) {
      world.log("outbox not closed", node);
    }
  }

  /** Returns the folder of a node's outbox. A power cut within an operation ends its process. */
  public VirtualDisk outboxFolder(String node) {
    return directory(node).outbox;
  }

  /** Returns the folder of a node's journal. */
  public VirtualDisk journalFolder(String node) {
    return directory(node).disk;
  }

  /** Saves a copy of the current state of a node, as if its disk were copied. */
  public void save(String node) {
    SimulatedProcess process = world.process(node);
    if (keepsState(node)) {
      directory(node).save();
    } else if (process != null) {
      saved.put(
          node,
          new StateJournal.Image(
              process.core().incarnation(),
              Vote.NONE,
              process.core().overlay().snapshot().store()));
    }
  }

  /** Replaces the contents of a disk by the saved copy, and returns the saved state. */
  StateJournal.Image restore(String node) {
    if (keepsState(node)) {
      directory(node).restore();
      lossListeners.forEach(each -> each.accept(node));
    }
    return saved.getOrDefault(node, StateJournal.Image.EMPTY);
  }

  /**
   * Plants a bug that an early release had: a node starts empty if its disk was not used for a day,
   * by the wall clock.
   */
  public void plantForgettingOfOld() {
    forgettingOld = true;
  }

  boolean isForgettingOld() {
    return forgettingOld;
  }

  /** Ends the use by a process. Data that it passed to the operating system is written. */
  void kill(String node) {
    if (keepsState(node)) {
      directory(node).folders().forEach(VirtualDisk::kill);
    }
  }

  /** Loses data that was not synced. */
  void cutPower(String node) {
    if (keepsState(node)) {
      world.log("power cut", node);
      directory(node).folders().forEach(VirtualDisk::crash);
    }
  }

  /** Replaces the disk of a node that does not run by an empty one. */
  public void lose(String node) {
    if (keepsState(node) && world.process(node) == null) {
      world.log("disk lost", node);
      directory(node).folders().forEach(VirtualDisk::lose);
      lossListeners.forEach(each -> each.accept(node));
    }
  }

  /** Swaps the disks of two nodes that do not run. */
  public void swap(String one, String other) {
    DataDirectory ofOne = directory(one);
    directories.put(one, directory(other));
    directories.put(other, ofOne);
  }

  /** Registers a listener that receives the name of each node whose disk loses synced data. */
  public void onLoss(Consumer<String> listener) {
    lossListeners.add(listener);
  }

  public void fill(String node) {
    world.log("disk full", node);
    directory(node).fill();
  }

  public void makeReadOnly(String node) {
    world.log("disk read-only", node);
    directory(node).folders().forEach(folder -> folder.setReadOnly(true));
  }

  /** Makes each sync take a random time of at most {@code most}. */
  public void slowDown(String node, Duration most) {
    world.log("disk slow", node + " by " + most);
    directory(node).slowDown(most.toNanos());
  }

  /** Lets no operation of the disk end for some time. {@link #heal} does not shorten that. */
  public void stall(String node, Duration time) {
    world.log("disk stalls", node + " for " + time);
    directory(node).stallUntil(world.nowNanos() + time.toNanos());
  }

  /** Makes one of the next five operations of the disk fail. */
  public void fail(String node) {
    world.log("disk fails", node);
    directory(node).failSoon();
  }

  /** Ends all faults of a disk. Its contents do not change. */
  public void heal(String node) {
    world.log("disk healed", node);
    directory(node).heal();
  }

  void healAll() {
    world.nodes().stream().filter(this::keepsState).forEach(this::heal);
  }
}
