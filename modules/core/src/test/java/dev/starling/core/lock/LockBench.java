package dev.starling.core.lock;

import dev.starling.core.api.OverlayConfig;
import dev.starling.core.api.Right;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.message.Feature;
import dev.starling.core.message.LockChanges;
import dev.starling.core.message.LockMessage;
import dev.starling.core.message.Message;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.overlay.Copies;
import dev.starling.core.overlay.Durability;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.port.ConnectedPeer;
import dev.starling.core.port.Greeting;
import dev.starling.core.port.Now;
import dev.starling.core.topology.LockKeeper;
import dev.starling.core.topology.SeatsBench;
import dev.starling.crdt.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** The locks of the node {@code m}, which has just become commander. The test plays the others. */
final class LockBench implements LockManager.Effects {
  private record Sent(String to, Message message) {}

  final SeatsBench election;
  final LockManager locks;
  final long term;
  final Set<String> early = new HashSet<>();
  boolean sendingParts;
  @Nullable String roomProblem;
  private final Set<String> earlier = new HashSet<>();
  private final String others;
  private final List<Sent> sent = new ArrayList<>();
  private boolean started;

  /**
   * Starts the node.
   *
   * @param voters one letter for each seat
   * @param others one letter for each connected member
   * @param kept the table on its disk
   */
  LockBench(String voters, String others, LockChanges kept) {
    this.others = others;
    this.locks =
        new LockManager(
            "m",
            kept,
            Durability.none(),
            now -> election().mandate(),
            new SplittableRandom(1)::nextLong,
            this);
    LockKeeper keeper =
        new LockKeeper() {
          @Override
          public boolean mayChangeVoters(long asked) {
            return started && locks.mayChangeVoters(asked);
          }
        };
    this.election = SeatsBench.commander(SeatsBench.voters(voters), others, keeper);
    this.term = election.mandate().ownTerm(now());
    this.started = true;
    others.chars().forEach(name -> connect(Character.toString(name)));
  }

  private SeatsBench election() {
    return election;
  }

  Now now() {
    return election.now();
  }

  /** A member starts again, with the release before large tables. */
  void downgrade(String node) {
    locks.handleDisconnected(now(), node);
    earlier.add(node);
    connect(node);
  }

  void connect(String node) {
    Set<Feature> features =
        earlier.contains(node)
            ? Set.of(Feature.LOCKS)
            : Set.of(Feature.LOCKS, Feature.LARGE_TABLES);
    SessionMessage.Hello hello =
        new SessionMessage.Hello(1, OptionalLong.empty(), "test", List.of(), "", null);
    ConnectedPeer peer = new ConnectedPeer(node, 1, true, true, 0);
    locks.handleGreeted(now(), new Greeting(peer, hello, Set.of(Right.WRITE), features, Set.of()));
    locks.settle(now());
  }

  void receive(String from, LockMessage message) {
    locks.handleMessage(now(), from, message);
    locks.settle(now());
  }

  /** A member sends its table to the new commander. */
  void copy(String from, LockChanges table) {
    receive(from, new LockMessage.Copy(term, table));
  }

  /** A member confirms the commander's present table. */
  void confirm(String from) {
    receive(from, new LockMessage.Stored(term, locks.image().version()));
  }

  /** Lets time pass, in which the voters keep the commander in office. */
  void advance(Duration duration) {
    for (long left = duration.toMillis(); left > 0; left -= 500) {
      election.advance(Duration.ofMillis(Math.min(left, 500)));
      election.answer(others);
      if (locks.untilNextNanos(now()) <= 0) {
        locks.settle(now());
      }
    }
  }

  /** Returns and forgets the messages of one type to a node. */
  <T extends Message> List<T> take(String to, Class<T> type) {
    List<Sent> found =
        sent.stream().filter(one -> one.to().equals(to) && type.isInstance(one.message())).toList();
    sent.removeAll(found);
    return found.stream().map(one -> type.cast(one.message())).toList();
  }

  @Override
  public void send(String node, Message message) {
    sent.add(new Sent(node, message));
  }

  @Override
  public void emit(SwarmEvent event) {}

  @Override
  public long pauseNanos(Now now) {
    return 0;
  }

  @Override
  public boolean mayLock() {
    return true;
  }

  @Override
  public boolean lacksForcedRelease(String node) {
    return false;
  }

  @Override
  public boolean releasesEarly(String node) {
    return early.contains(node);
  }

  @Override
  public boolean lacksLargeTables(String node) {
    return earlier.contains(node);
  }

  @Override
  public boolean isSendingParts(String node) {
    return sendingParts;
  }

  @Override
  public void reportRoom(Now now, @Nullable String problem) {
    roomProblem = problem;
  }

  @Override
  public boolean lacksLocks(String node) {
    return false;
  }

  @Override
  public void connect(Now now, String node) {}

  @Override
  public void reportShards(Now now, String group, @Nullable String problem) {}

  @Override
  public Copies copies() {
    TacticalOverlay.Effects alone =
        new TacticalOverlay.Effects() {
          @Override
          public void send(String node, Message message) {}

          @Override
          public void emit(SwarmEvent event) {}
        };
    return new TacticalOverlay(
            OverlayConfig.DEFAULT, Replica.of("m", 1), new SplittableRandom(1), alone)
        .copies();
  }

  @Override
  public List<String> voters() {
    return election.written().names();
  }

  @Override
  public void connectToVoters(Now now) {}

  @Override
  public boolean lacksData() {
    return false;
  }

  @Override
  public void reportData(Now now, @Nullable String problem) {}

  @Override
  public void reportUnsafe(Now now, String what) {}
}
