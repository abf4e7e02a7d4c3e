package dev.starling.core.overlay.sending;

import dev.starling.core.message.OverlayMessage.Ack;
import dev.starling.core.overlay.peer.SyncPeer;
import dev.starling.core.overlay.store.Disk;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * The acknowledgements of a node with {@code durableAcks} that wait for its disk.
 *
 * <p>Those for one member leave in order, also the ones that need no disk. One that overtook could
 * be taken for the answer to an earlier delta, which a power cut can still take back.
 */
final class HeldAcks {
  /**
   * Beyond so many for one member, each new one takes the place of the last. The member asks again
   * for what it still waits for.
   */
  static final int MAX_PER_MEMBER = 256;

  /** Needs no disk, not even one that works. */
  private static final long NO_MARK = Long.MIN_VALUE;

  private record Held(long mark, Ack ack) {}

  private final Disk disk;
  private final Map<SyncPeer, Deque<Held>> held = new LinkedHashMap<>();
  private long releasedMark;
  private Predicate<String> mayConfirmTo = node -> true;

  /** Whether {@link #mayConfirmTo} holds back one that the disk may have stored. */
  private boolean isBlocked;

  HeldAcks(Disk disk) {
    this.disk = disk;
  }

  void confirmOnlyTo(Predicate<String> test) {
    mayConfirmTo = test;
  }

  private boolean mayConfirmTo(SyncPeer peer) {
    boolean may = mayConfirmTo.test(peer.node());
    isBlocked |= !may;
    return may;
  }

  /**
   * Holds an acknowledgement back. Returns false if it can be sent at once.
   *
   * @param awaited whether the member takes it as the proof that its changes are stored
   */
  boolean hold(SyncPeer peer, Ack ack, boolean awaited) {
    Deque<Held> queue = held.get(peer);
    long mark = awaited ? disk.mark() : NO_MARK;
    if (queue == null) {
      if (mark <= disk.storedMark() && (!awaited || mayConfirmTo(peer))) {
        return false;
      }
      queue = new ArrayDeque<>();
      held.put(peer, queue);
    } else if (queue.size() == MAX_PER_MEMBER) {
      mark = Math.max(mark, queue.removeLast().mark());
    }
    return queue.add(new Held(mark, ack));
  }

  /** Sends those whose changes are stored. */
  void release(BiConsumer<SyncPeer, Ack> send) {
    long stored = disk.storedMark();
    if (held.isEmpty() || (stored == releasedMark && !isBlocked)) {
      return;
    }
    releasedMark = stored;
    isBlocked = false;
    // A connection may end within a call that sends to it.
    List<Runnable> due = new ArrayList<>();
    new LinkedHashMap<>(held)
        .forEach((peer, queue) -> {
          while (!queue.isEmpty() && queue.getFirst().mark() <= stored && mayConfirmTo(peer)) {
            Ack ack = queue.removeFirst().ack();
            due.add(() -> send.accept(peer, ack));
          }
        });
    held.values().removeIf(Deque::isEmpty);
    due.forEach(Runnable::run);
  }

  void handleDisconnected(SyncPeer peer) {
    held.remove(peer);
  }
}
