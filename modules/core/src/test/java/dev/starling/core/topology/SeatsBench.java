package dev.starling.core.topology;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.core.config.HealthConfig;
import dev.starling.core.message.JoinState;
import dev.starling.core.message.Profile;
import dev.starling.core.message.TopologyMessage;
import dev.starling.core.message.Vote;
import dev.starling.core.message.VoteMemory;
import dev.starling.core.message.VoteMessage;
import dev.starling.core.message.VoterSet;
import dev.starling.core.port.Now;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The node {@code m} with a stored set of voters. The test plays the other nodes. Each name is one
 * letter, and its code is the identity of that node's memory of votes.
 */
public final class SeatsBench {
  public static final Duration LEASE = HealthConfig.DEFAULT.suspectAfter();

  /** How long a voter is bound by a vote. */
  static final Duration BOUND = LEASE.plus(LEASE.dividedBy(10));

  static final long SET_ID = 3;

  /** The term of the stored vote. */
  static final long OLD_TERM = 5;

  /** A term above any that this node chooses. */
  public static final long TERM = 1L << 42;

  final TopologyBench node;

  /** The set that other nodes name in their states. */
  @Nullable VoterSet reported;

  private final int wanted;
  private final Map<String, Long> memories = new HashMap<>();

  SeatsBench(int wanted, Vote kept, LockKeeper locks) {
    this.wanted = wanted;
    this.reported = kept.voters();
    this.node = new TopologyBench(Quorum.majorityOf(wanted), kept, locks);
  }

  /** Starts the node, which last voted for {@code a}. */
  static SeatsBench restarted(VoterSet voters, LockKeeper locks) {
    return new SeatsBench(
        voters.wanted(), new Vote(OLD_TERM, "a", 1, LEASE.toMillis(), 'm', voters), locks);
  }

  /** Returns a node that may vote, and has met these older nodes, the oldest first. */
  static SeatsBench voter(VoterSet voters, String elders) {
    SeatsBench bench = restarted(voters, LockKeeper.NONE);
    bench.node.advance(BOUND);
    elders.chars().forEach(name -> bench.joinElder(Character.toString(name), 1));
    return bench;
  }

  /** Returns a node that has met these younger nodes, and has asked for their votes. */
  static SeatsBench candidate(VoterSet voters, String others, LockKeeper locks) {
    SeatsBench bench = restarted(voters, locks);
    bench.node.advance(BOUND);
    others.chars().forEach(name -> bench.joinYounger(Character.toString(name), name));
    assertTrue(!bench.request().won() && !bench.commands());
    return bench;
  }

  /** Returns a node that has just won. No voter has answered it since. */
  public static SeatsBench commander(VoterSet voters, String others, LockKeeper locks) {
    SeatsBench bench = candidate(voters, others, locks);
    VoteMessage.Request claim = bench.request();
    others.chars().forEach(name -> bench.grant(Character.toString(name), claim));
    assertTrue(bench.commands());
    return bench;
  }

  /** Returns the set that has a seat for each letter. */
  public static VoterSet voters(String names) {
    return voters(OLD_TERM, 1, names);
  }

  static VoterSet voters(long term, long version, String names) {
    List<VoterSet.Seat> seats =
        names.chars().mapToObj(name -> new VoterSet.Seat(Character.toString(name), name)).toList();
    return new VoterSet(SET_ID, term, version, seats.size(), seats.size(), seats);
  }

  void joinElder(String name, long incarnation) {
    memories.put(name, (long) name.charAt(0));
    node.connect(name);
    report(name, incarnation, name.charAt(0), JoinState.JOINED, Profile.Stage.SERVING);
  }

  /** Connects a younger node with that memory of votes. */
  public void joinYounger(String name, long memory) {
    memories.put(name, memory);
    node.connect(name);
    report(name, 1, TopologyBench.YOUNGER, JoinState.LONE, Profile.Stage.SERVING);
    report(name, 1, TopologyBench.YOUNGER, JoinState.FOUNDED, Profile.Stage.SERVING);
  }

  /** A younger node begins to leave. */
  void leave(String name) {
    report(name, 1, TopologyBench.YOUNGER, JoinState.FOUNDED, Profile.Stage.LEAVING);
  }

  /** A younger node says whom it follows. */
  void follow(String name, @Nullable Commander leader) {
    report(name, 1, TopologyBench.YOUNGER, JoinState.FOUNDED, Profile.Stage.SERVING, leader);
  }

  private void report(
      String name, long incarnation, long birth, JoinState standing, Profile.Stage stage) {
    report(name, incarnation, birth, standing, stage, null);
  }

  private void report(
      String name,
      long incarnation,
      long birth,
      JoinState standing,
      Profile.Stage stage,
      @Nullable Commander leader) {
    Profile profile =
        new Profile(
            Profile.Mode.SEATS, wanted, memory(name), LEASE.toMillis(), true, stage, reported);
    node.receive(
        name,
        new TopologyMessage.State(
            incarnation,
            birth,
            standing,
            0,
            Role.AUTO,
            birth,
            VoteMemory.KEPT,
            null,
            leader,
            leader == null ? List.of() : List.of(leader.node()),
            profile,
            false));
  }

  private long memory(String name) {
    return Objects.requireNonNull(memories.get(name));
  }

  /** A candidate asks for a vote. Returns the rule that denies it, "granted" or "no answer". */
  String ask(String from, long term, @Nullable VoterSet voters) {
    return answerTo(from, term, 1, false, voters);
  }

  /** A candidate repeats its request. Returns the same as {@link #ask}. */
  String askAgain(String from, long term, @Nullable VoterSet voters) {
    return answerTo(from, term, 2, false, voters);
  }

  /** A commander asks to renew its lease. Returns the same as {@link #ask}. */
  String renew(String from, long term, @Nullable VoterSet voters) {
    return answerTo(from, term, 1, true, voters);
  }

  private String answerTo(
      String from, long term, long number, boolean won, @Nullable VoterSet voters) {
    int before = node.sent.size();
    node.receive(
        from,
        new VoteMessage.Request(
            term,
            number,
            from.charAt(0),
            won,
            LEASE.toMillis(),
            voters,
            VoteMessage.Verdict.NONE,
            false));
    for (TopologyBench.Sent sent : node.sent.subList(before, node.sent.size())) {
      if (sent.to().equals(from) && sent.message() instanceof VoteMessage.Granted) {
        return "granted";
      } else if (sent.to().equals(from) && sent.message() instanceof VoteMessage.Denied denied) {
        return String.valueOf(denied.rule());
      }
    }
    return "no answer";
  }

  /** Returns the last request of this node. */
  VoteMessage.Request request() {
    List<VoteMessage.Request> all = node.sent(VoteMessage.Request.class);
    return all.get(all.size() - 1);
  }

  void grant(String from, VoteMessage.Request request) {
    grant(from, request, Duration.ZERO);
  }

  void grant(String from, VoteMessage.Request request, Duration debt) {
    node.receive(
        from,
        new VoteMessage.Granted(
            request.term(),
            request.number(),
            request.leaseMillis(),
            memory(from),
            debt.toMillis()));
  }

  /** These nodes grant the last request, and each one that follows from that. */
  public void answer(String names) {
    long number;
    do {
      VoteMessage.Request last = request();
      number = last.number();
      names.chars().forEach(name -> grant(Character.toString(name), last));
    } while (request().number() != number);
  }

  /** Returns the set in the last vote that this node has given to its disk. */
  public VoterSet written() {
    return Objects.requireNonNull(lastVote().voters());
  }

  Vote lastVote() {
    return node.beingKept.get(node.beingKept.size() - 1);
  }

  /** Returns whether this node commands at this instant. */
  boolean commands() {
    return mandate().commandTerm(now()) != 0;
  }

  public Mandate mandate() {
    return node.topology.mandate(now());
  }

  public Now now() {
    return node.now();
  }

  /** An operator asks the commander for that many voters. */
  public void resize(int seats) {
    node.receive("a", new VoteMessage.Resize(seats));
  }

  public void advance(Duration duration) {
    node.advance(duration);
  }
}
