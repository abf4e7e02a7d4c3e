package dev.starling.core.overlay.catchup;

import dev.starling.core.message.Feature;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.overlay.peer.OverlayMembers;
import dev.starling.core.overlay.store.OverlayReplica;
import dev.starling.core.port.Now;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Receives state that does not fit into one message. This node takes it from one member at a time,
 * and asks others to wait; they get its version vector afterwards. An ordinary node does not wait
 * for a leaf that is farther away, whose transfer can take many minutes.
 */
public final class SnapshotTransfer {
  /**
   * A source that sends nothing for this time is replaced by another one. The time doubles until a
   * range arrives, because a single value can take longer on a slow link.
   */
  private static final long STALL_NANOS = 10_000_000_000L;

  private static final long LONGEST_STALL_NANOS = 160_000_000_000L;

  /**
   * Pause after a store that was too large for the memory of this node. It doubles each time, since
   * the next attempt may transfer as much in vain.
   */
  static final long FIRST_PAUSE_NANOS = 10_000_000_000L;

  static final long LONGEST_PAUSE_NANOS = 300_000_000_000L;

  /** Round trips that differ by less say nothing about which link is faster. */
  private static final long NEARER_NANOS = 10_000_000;

  private final OverlayReplica replica;
  private final RandomGenerator random;
  private final BiConsumer<String, OverlayMessage> output;
  private final OverlayMembers members;
  private final StateSender states;
  private final ToLongFunction<String> roundTripNanos;

  /**
   * Members that offered a snapshot or more changes while this node was receiving from another one.
   */
  private final Set<String> postponed = new LinkedHashSet<>();

  /**
   * Leaves whose snapshot has given way to another, which replaces the ranges that had arrived. The
   * next attempt does not give way, or regular imports would never let it end.
   */
  private final Set<String> interrupted = new HashSet<>();

  private @Nullable String source;
  private long progressNanos;
  private long stallNanos = STALL_NANOS;

  /** Whether ranges were requested from the source. A second request would restart the transfer. */
  private boolean asked;

  /** The latest attempt, and what all attempts have brought. Both outlast the connection. */
  private @Nullable SnapshotReceiver pull;

  private ReceivedRanges received = new ReceivedRanges();

  /** Whether this node requests nothing before {@link #resumeNanos}. */
  private boolean paused;

  private long resumeNanos;
  private long pauseNanos = FIRST_PAUSE_NANOS;

  /**
   * Sends the version vector of this node to a member.
   *
   * <p>{@code full} is false to send only what is new since the last time.
   */
  public interface StateSender {
    void send(Now now, String node, boolean full);
  }

  public SnapshotTransfer(
      OverlayReplica replica,
      RandomGenerator random,
      BiConsumer<String, OverlayMessage> output,
      OverlayMembers members,
      StateSender states,
      ToLongFunction<String> roundTripNanos) {
    this.replica = replica;
    this.random = random;
    this.output = output;
    this.members = members;
    this.states = states;
    this.roundTripNanos = roundTripNanos;
  }

  /** Returns when a member last offered or sent a part of its state; 0 before the first. */
  public long progressNanos() {
    return progressNanos;
  }

  public boolean isBusy() {
    return source != null || paused;
  }

  public boolean isSource(String node) {
    return node.equals(source);
  }

  /** Returns whether a member gets a state when the present source has finished. */
  public boolean isPostponed(String node) {
    return postponed.contains(node);
  }

  /**
   * A member sent changes.
   *
   * @param more whether it has more of them
   * @param unique whether they are its own, and all new here
   * @return whether the sender may continue
   */
  public boolean handleBatch(Now now, String from, boolean more, boolean unique) {
    if (more && (source == null || isSource(from) || (!asked && !unique && overtakes(from)))) {
      source = from;
      progressNanos = now.nanos();
      return true;
    }
    // The snapshot of a leaf goes on beside such changes, or frequent imports would never let it
    // end.
    if (more && (asked || !unique) && !overtakes(from)) {
      postponed.add(from);
      return false;
    }
    if (isSource(from) && !asked) {
      finish(now);
    }
    return true;
  }

  /** Returns whether the source is a leaf, and the member an ordinary node that is nearer. */
  private boolean overtakes(String member) {
    return source != null
        && members.isLeaf(source)
        && !members.isLeaf(member)
        && roundTripNanos.applyAsLong(source) - roundTripNanos.applyAsLong(member) >= NEARER_NANOS;
  }

  public void handleOffer(Now now, String from) {
    if (paused) {
      return;
    }
    if (source != null && !isSource(from)) {
      if (!overtakes(from) || (asked && interrupted.contains(source))) {
        postponed.add(from);
        return;
      } else if (asked) {
        interrupted.add(source);
      }
    }
    if (asked && isSource(from)) {
      return;
    }
    SnapshotReceiver current = pull;
    endFetch();
    if (current != null) {
      postponed.add(current.source);
    }
    current =
        new SnapshotReceiver(from, random.nextLong(1, Long.MAX_VALUE), received, replica.store());
    pull = current;
    awaitRanges(now, from);
    output.accept(from, current.request());
  }

  private void awaitRanges(Now now, String from) {
    source = from;
    asked = true;
    progressNanos = now.nanos();
  }

  /**
   * Adds a range of a member's store, and merges the store after the last one.
   *
   * @param checksum of the whole range if writes were left out; otherwise null
   * @return whether the store was merged
   * @throws dev.starling.core.overlay.store.StoreLimits.NoMemoryException if there is no memory for
   *     the store
   */
  public boolean handleRange(
      Now now,
      String from,
      OverlayMessage.Range range,
      OverlayMessage.@Nullable Checksum checksum) {
    return take(now, from, current -> current.take(range, checksum, replica.store()));
  }

  /** Same as {@link #handleRange} for checksums. */
  public boolean handleChecksums(Now now, String from, OverlayMessage.Checksums checksums) {
    return take(now, from, current -> current.take(checksums));
  }

  private boolean take(Now now, String from, Predicate<SnapshotReceiver> adds) {
    SnapshotReceiver current = pull;
    if (current == null || !current.source.equals(from) || !adds.test(current)) {
      return false;
    }
    // It may have seemed to stall, and another member may have begun to send deltas since.
    if (source != null && !isSource(from)) {
      postponed.add(source);
    }
    awaitRanges(now, from);
    stallNanos = STALL_NANOS;
    replica.limits().checkArriving(replica.store(), received.bytes());
    if (!current.isComplete()) {
      askForMore(current);
      return false;
    }
    replica.merge(now, current.store());
    pauseNanos = FIRST_PAUSE_NANOS;
    interrupted.remove(from);
    postponed.add(from);
    abandon(now, from);
    return true;
  }

  private void askForMore(SnapshotReceiver current) {
    for (var next = current.pollInspection(); next != null; next = current.pollInspection()) {
      output.accept(current.source, next);
    }
  }

  /** There is no memory for the store of a member. Requests no store for a while. */
  public void handleNoMemory(Now now, String from) {
    paused = true;
    resumeNanos = now.nanos() + pauseNanos;
    pauseNanos = Math.min(2 * pauseNanos, LONGEST_PAUSE_NANOS);
    abandon(now, from);
  }

  /** Stops receiving from a member, and drops what has arrived. */
  public void abandon(Now now, String node) {
    if (pull != null && pull.source.equals(node)) {
      endFetch();
      pull = null;
      received = new ReceivedRanges();
    }
    if (isSource(node)) {
      finish(now);
    }
  }

  /** Lets the source stop sending, and drop its snapshot. */
  private void endFetch() {
    if (pull != null && members.supports(pull.source, Feature.OVERLAY)) {
      output.accept(pull.source, new OverlayMessage.Fetch(pull.exchange(), List.of()));
    }
  }

  private void finish(Now now) {
    source = null;
    asked = false;
    List<String> waiting = List.copyOf(postponed);
    postponed.clear();
    for (String node : waiting) {
      states.send(now, node, false);
    }
  }

  public void handleDisconnected(Now now, String node) {
    postponed.remove(node);
    interrupted.remove(node);
    if (isSource(node)) {
      finish(now);
    }
  }

  public void advance(Now now) {
    paused &= resumeNanos - now.nanos() > 0;
    String stalled = source;
    if (stalled != null && untilStalledNanos(now) <= 0) {
      stallNanos = asked ? Math.min(2 * stallNanos, LONGEST_STALL_NANOS) : stallNanos;
      postponed.remove(stalled);
      finish(now);
      states.send(now, stalled, false);
    } else if (source == null && pull != null && pull.isObsolete(replica.vector())) {
      String former = pull.source;
      abandon(now, former);
      states.send(now, former, false);
    }
  }

  /** Returns the nanoseconds until {@link #advance} is due; {@link Long#MAX_VALUE} if never. */
  public long untilNextNanos(Now now) {
    long until = paused ? resumeNanos - now.nanos() : Long.MAX_VALUE;
    return Math.min(until, untilStalledNanos(now));
  }

  private long untilStalledNanos(Now now) {
    return source == null
        ? Long.MAX_VALUE
        : (asked ? stallNanos : STALL_NANOS) - (now.nanos() - progressNanos);
  }
}
