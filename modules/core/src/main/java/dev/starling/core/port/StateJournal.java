package dev.starling.core.port;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.LockChanges;
import dev.starling.core.message.Vote;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.VersionVector;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Stores state on disk, in the order of the calls. Calls return immediately; their results are
 * later inputs to {@code Storage}.
 *
 * <p>After a failure, the entries without a result may or may not be on disk, and nothing more is
 * stored until {@link #replace} is called again.
 */
public interface StateJournal {
  /** An entry of the journal. */
  sealed interface Entry {}

  /** The incarnation of this node, at its start and whenever it changes. */
  record IncarnationChanged(long incarnation) implements Entry {}

  /** The last vote of this node. It replaces the previous one. */
  record Voted(Vote vote) implements Entry {}

  /** The next version of the table of locks. */
  record Locks(LockChanges changes) implements Entry {}

  /**
   * Changes of the shared state. After a crash, either all of them are found or none.
   *
   * @param guarded the values among them that add to {@link Image#unconfirmed}
   */
  record Changes(List<Delta<OverlayKey, Value.Dictionary>> deltas, Map<Dot, Dot> guarded)
      implements Entry {
    public Changes {
      deltas = List.copyOf(deltas);
    }

    /** Creates changes that are under no lease of this node. */
    public Changes(List<Delta<OverlayKey, Value.Dictionary>> deltas) {
      this(deltas, Map.of());
    }
  }

  /** A majority has the changes of one writer of this node, up to this one. */
  record Confirmed(Dot upTo) implements Entry {}

  /**
   * Writes that were removed by a merge, although other members may never have seen them. They are
   * not part of the stored state. The journal writes them to a separate place, where an operator
   * can read and restore them.
   */
  record Superseded(CausalStore<OverlayKey, Value.Dictionary> writes) implements Entry {}

  /** What the directory remembers of its swarm. It replaces the previous entry. */
  record HomeChanged(Home home) implements Entry {}

  /** What a leaf had from an earlier swarm. It goes to the same place as {@link Superseded}. */
  sealed interface LeftBehind extends Entry {}

  /** The shared data of an earlier swarm. */
  record LeftValues(CausalStore<OverlayKey, Value.Dictionary> writes) implements LeftBehind {}

  /** Some of the messages that were meant for an earlier swarm. */
  record LeftMessages(List<UnsentMessage> messages) implements LeftBehind {}

  /**
   * The store of a restricted leaf that has since started as a replica.
   *
   * @param node the name under which it has done that
   */
  record Aside(String node, CausalStore<OverlayKey, Value.Dictionary> store) {}

  /**
   * The complete stored state.
   *
   * @param incarnation the highest incarnation of this node
   * @param vote its last vote
   * @param store the shared state
   * @param locks its copy of the table of locks
   * @param home the swarm to which it belongs
   * @param aside null unless it was a restricted leaf, and has met no other replica since
   * @param unconfirmed the values that it has written under leases, and that no majority is known
   *     to have, oldest first. Each maps to the write with which its key had begun to exist
   */
  record Image(
      long incarnation,
      Vote vote,
      CausalStore<OverlayKey, Value.Dictionary> store,
      LockChanges locks,
      Home home,
      @Nullable Aside aside,
      Map<Dot, Dot> unconfirmed) {
    public static final Image EMPTY = new Image(0, Vote.NONE, CausalStore.empty());

    /**
     * Returns the swarm that a join-only node may resume; null if there is none. A node that has
     * run alone, without a name and without data, has none. A package starts it so when it is
     * installed, before anybody has told it which swarm to join.
     */
    public @Nullable LastReady resumable() {
      LastReady last = home.lastReady();
      boolean isBlank =
          last != null
              && last.swarm().isEmpty()
              && !last.hadPartners()
              && store.vector().equals(VersionVector.EMPTY);
      return isBlank ? null : last;
    }

    /** Creates an image with only one store. */
    public Image(
        long incarnation,
        Vote vote,
        CausalStore<OverlayKey, Value.Dictionary> store,
        LockChanges locks,
        Home home) {
      this(incarnation, vote, store, locks, home, null, Map.of());
    }

    /** Creates an image that remembers no swarm. */
    public Image(
        long incarnation,
        Vote vote,
        CausalStore<OverlayKey, Value.Dictionary> store,
        LockChanges locks) {
      this(incarnation, vote, store, locks, Home.NONE);
    }

    /** Creates an image without locks. */
    public Image(long incarnation, Vote vote, CausalStore<OverlayKey, Value.Dictionary> store) {
      this(incarnation, vote, store, LockChanges.NONE);
    }

    /**
     * Returns this image with an entry applied, apart from {@link Locks} (see {@code LockReplay})
     * and {@link #unconfirmed}.
     */
    public Image with(Entry entry) {
      if (entry instanceof Changes changes) {
        CausalStore<OverlayKey, Value.Dictionary> after = store;
        for (Delta<OverlayKey, Value.Dictionary> delta : changes.deltas()) {
          after = after.apply(delta);
        }
        return new Image(incarnation, vote, after, locks, home, aside, unconfirmed);
      } else if (entry instanceof Voted promised) {
        return new Image(incarnation, promised.vote(), store, locks, home, aside, unconfirmed);
      } else if (entry instanceof IncarnationChanged changed) {
        return new Image(
            Math.max(incarnation, changed.incarnation()),
            vote,
            store,
            locks,
            home,
            aside,
            unconfirmed);
      } else if (entry instanceof HomeChanged changed) {
        return new Image(incarnation, vote, store, locks, changed.home(), aside, unconfirmed);
      }
      return this;
    }
  }

  /**
   * Adds an entry.
   *
   * @param number identifies the call; numbers ascend
   */
  void add(long number, Entry entry);

  /**
   * Same as {@link #add}, but the entry only has to reach the operating system. It is synced to the
   * disk with the next call of another method, and may have no result before.
   */
  default void addUnsynced(long number, Entry entry) {
    add(number, entry);
  }

  /**
   * Syncs the entries of {@link #addUnsynced}.
   *
   * @param upTo the number of the last one
   */
  default void sync(long upTo) {}

  /**
   * Notes that somebody may rely on the entries of {@link #addUnsynced} from now on, so that their
   * loss is damage. Syncs nothing.
   *
   * @param upTo the number of the last call
   */
  default void markReliedOn(long upTo) {}

  /**
   * Replaces all earlier entries by an image.
   *
   * @param number identifies the call; numbers ascend
   */
  void replace(long number, Image image);
}
