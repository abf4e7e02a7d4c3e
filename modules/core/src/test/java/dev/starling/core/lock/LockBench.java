package dev.starling.core.lock;

import dev.starling.core.api.Problem;
import dev.starling.core.api.Right;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.message.Feature;
import dev.starling.core.message.LockChanges;
import dev.starling.core.message.LockMessage;
import dev.starling.core.message.Message;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.monitor.Punctuality;
import dev.starling.core.overlay.Copies;
import dev.starling.core.overlay.Surroundings;
import dev.starling.core.port.ConnectedPeer;
import dev.starling.core.port.FakePeers;
import dev.starling.core.port.Greeting;
import dev.starling.core.port.Now;
import dev.starling.core.port.ProtocolEffects;
import dev.starling.core.problem.Problems;
import dev.starling.core.topology.LockKeeper;
import dev.starling.core.topology.SeatsBench;
import dev.starling.crdt.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The locks of the node {@code m}, which has just become commander. The test plays the others. */
public final class LockBench implements ProtocolEffects {
  private record Sent(String to, Message message) {}

  public final SeatsBench election;
  public final LockManager locks;
  final long term;
  boolean sendingParts;
  private final Problems problems = new Problems();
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
  public LockBench(String voters, String others, LockChanges kept) {
    this(voters, others, kept, bench -> {});
  }

  /** Also runs an action before the locks have learned of the term. */
  LockBench(String voters, String others, LockChanges kept, Consumer<LockBench> beforeTerm) {
    this.others = others;
    this.locks =
        new LockManager(
            "m",
            kept,
            Surroundings.noDisk(),
            now -> election().mandate(),
            copies(),
            () -> false,
            new Members(),
            new Punctuality(HealthConfig.DEFAULT, problems, node -> false),
            new LockManager.Connections((now, node) -> {}, (now, node) -> {}, node -> sendingParts),
            problems,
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
    beforeTerm.accept(this);
    others.chars().forEach(name -> connect(Character.toString(name)));
  }

  private SeatsBench election() {
    return election;
  }

  public Now now() {
    return election.now();
  }

  void connect(String node) {
    greet(node);
    locks.settle(now());
  }

  /** Connects a member, without the end of the input at which the locks learn of a new term. */
  void greet(String node) {
    Set<Feature> features = Set.of(Feature.LOCKS);
    SessionMessage.Hello hello =
        new SessionMessage.Hello(1, OptionalLong.empty(), "test", List.of(), "", null, null);
    ConnectedPeer peer = new ConnectedPeer(node, 1, true, true, 0);
    locks.handleGreeted(
        now(), new Greeting(peer, hello, Set.of(Right.WRITE), false, features, true));
  }

  public void receive(String from, LockMessage message) {
    locks.handleMessage(now(), from, message);
    locks.settle(now());
  }

  /** A member sends its table to the new commander. */
  public void copy(String from, LockChanges table) {
    receive(from, new LockMessage.Copy(term, table));
  }

  /** A member confirms the commander's present table. */
  public void confirm(String from) {
    receive(from, new LockMessage.Stored(term, locks.image().version()));
  }

  /** Lets time pass, in which the voters keep the commander in office. */
  public void advance(Duration duration) {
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

  /** Returns the text of the problem that the table is near its limit; null if there is none. */
  @Nullable String limitProblem() {
    return problems.all().stream()
        .filter(problem -> problem.code().equals("lock-table-nearly-full"))
        .map(Problem::text)
        .findAny()
        .orElse(null);
  }

  private static final class Members extends FakePeers {
    @Override
    public boolean supports(String node, Feature feature) {
      return true;
    }
  }

  private static Copies copies() {
    return new Surroundings()
        .overlay(OverlayConfig.DEFAULT, Replica.of("m", 1), new SplittableRandom(1))
        .copies();
  }
}
