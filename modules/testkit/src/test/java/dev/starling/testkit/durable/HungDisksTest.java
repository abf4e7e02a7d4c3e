package dev.starling.testkit.durable;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.Voters;
import dev.starling.testkit.VirtualNode;
import dev.starling.testkit.VirtualSwarm;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Several disks hang, and some of their nodes have not noticed that yet. The nodes are numbered by
 * age, so 0 commands, and the spares come last.
 */
@Tag("full")
class HungDisksTest {
  private static final int SEEDS =
      Integer.getInteger("starling.seeds", Boolean.getBoolean("starling.long") ? 1_500 : 16);
  private static final int FOREVER = 0;

  private enum Traffic {
    NONE,
    LOCKS,
    WRITES,
    DURABLE_WRITES
  }

  private record Stall(int node, int second, int seconds) {}

  private record History(
      long seed, int voters, int nodes, Traffic traffic, int writer, List<Stall> stalls) {}

  private record Outcome(int secondsWithoutLeader, boolean endsWithLeader, List<String> seats) {}

  @ParameterizedTest
  @CsvSource({"4, 0, 0 1 2", "5, 0, 0 2 4", "5, 8, 0 2 4", "6, 2, 0 2 4"})
  void aSpareWithAHungDiskGetsNoSeat(int nodes, int second, String seats) {
    List<Stall> stalls = List.of(new Stall(1, 0, FOREVER), new Stall(3, second, FOREVER));
    assertEquals(
        new Outcome(0, true, List.of(seats.split(" "))),
        run(new History(1, 3, nodes, Traffic.LOCKS, 2, stalls)));
  }

  /** Without any change, the first voter goes on renewing the vote that it has stored. */
  @ParameterizedTest
  @CsvSource({"1, WRITES, 14", "1, DURABLE_WRITES, 16", "0, LOCKS, 6", "0, WRITES, 14"})
  void aSecondVoterThatHasNotNoticedDoesNotCostTheCommand(int first, Traffic traffic, int second) {
    List<Stall> stalls = List.of(new Stall(first, 0, FOREVER), new Stall(2, second, FOREVER));
    assertEquals(0, run(new History(1, 3, 4, traffic, 3, stalls)).secondsWithoutLeader());
  }

  @Test
  void aSpareGetsItsSeatOnceItsDiskAnswers() {
    List<Stall> stalls =
        List.of(new Stall(1, 0, FOREVER), new Stall(3, 0, 25), new Stall(2, 100, 8));
    assertEquals(
        new Outcome(0, true, List.of("0", "2", "3")),
        run(new History(1, 3, 4, Traffic.LOCKS, 0, stalls)));
  }

  /** The probe costs the command here, so only the spare's seat lets three disks elect later. */
  @Test
  void aSeatThatRaisesNoMajorityWaitsOnlyForTheSpare() {
    List<Stall> stalls =
        List.of(new Stall(1, 0, FOREVER), new Stall(3, 14, FOREVER), new Stall(2, 14, 25));
    Outcome outcome = run(new History(1, 4, 5, Traffic.WRITES, 4, stalls));
    assertTrue(outcome.secondsWithoutLeader() > 0 && outcome.endsWithLeader(), outcome.toString());
  }

  /** With a fourth seat, the next election would need three slow disks instead of two. */
  @Test
  void aCommanderWithAFullDiskSeatsNoSpareForAVoterThatIsSlowInTheProbe() {
    for (int seed = 0; seed < 24; seed++) {
      VirtualSwarm swarm = start(new History(seed, 3, 4, Traffic.WRITES, 2, List.of()));
      worldOf(swarm).disks().fill("0");
      swarm.nodes().forEach(node -> worldOf(swarm).disks().slowDown(node, ofSeconds(4)));
      for (int second = 0; hasLeader(swarm) && second < 40; second++) {
        work(swarm.node("2"), Traffic.WRITES, second);
        swarm.advance(ofSeconds(1));
      }
      assertEquals(3, swarm.node("0").topology().voters().seats().size(), "seed " + seed);
      swarm.nodes().forEach(swarm::kill);
    }
  }

  @Test
  void stallsOfUpToTwoVotersAndOfSparesEndWithALeader() {
    int first = Integer.getInteger("starling.firstSeed", 0);
    int withSeatedSpare = 0;
    for (int seed = first; seed < first + SEEDS; seed++) {
      History history = randomHistory(seed);
      Outcome outcome = run(history);
      long hungVoters =
          history.stalls().stream().filter(it -> it.node() < history.voters()).count();
      assertTrue(outcome.endsWithLeader() || hungVoters > 2, history + " " + outcome);
      withSeatedSpare += outcome.seats().contains(String.valueOf(history.voters())) ? 1 : 0;
    }
    assertTrue(withSeatedSpare >= SEEDS / 5, withSeatedSpare + " spares have got a seat");
  }

  private static History randomHistory(int seed) {
    SplittableRandom random = new SplittableRandom(seed);
    int voters = List.of(3, 3, 3, 4, 5).get(random.nextInt(5));
    int nodes = random.nextInt(voters + 1, 7);
    List<Integer> working = new ArrayList<>(IntStream.range(0, nodes).boxed().toList());
    List<Stall> stalls = new ArrayList<>();
    for (int left = random.nextInt(4) == 0 ? 3 : 2; left > 0; left--) {
      int node = working.remove(random.nextInt(stalls.isEmpty() ? voters : working.size()));
      int second = stalls.isEmpty() || random.nextInt(4) == 0 ? 0 : random.nextInt(32);
      int seconds = random.nextBoolean() ? FOREVER : random.nextInt(8, 46);
      stalls.add(new Stall(node, second, seconds));
    }
    Traffic traffic = Traffic.values()[random.nextInt(Traffic.values().length)];
    int writer = working.get(random.nextInt(working.size()));
    return new History(seed, voters, nodes, traffic, writer, stalls);
  }

  private static Outcome run(History history) {
    VirtualSwarm swarm = start(history);
    VirtualNode writer = swarm.node(String.valueOf(history.writer()));
    int end = history.stalls().stream().mapToInt(it -> it.second() + it.seconds()).max().orElse(0);
    int secondsWithoutLeader = 0;
    for (int second = 0; second < end + 55; second++) {
      for (Stall stall : history.stalls()) {
        if (stall.second() == second) {
          var time = stall.seconds() == FOREVER ? ofDays(1) : ofSeconds(stall.seconds());
          worldOf(swarm).disks().stall(String.valueOf(stall.node()), time);
        }
      }
      work(writer, history.traffic(), second);
      swarm.advance(ofSeconds(1));
      secondsWithoutLeader += hasLeader(swarm) ? 0 : 1;
    }
    List<String> seats =
        writer.topology().voters().seats().stream().map(Voters.Voter::node).toList();
    Outcome outcome = new Outcome(secondsWithoutLeader, hasLeader(swarm), seats);
    swarm.nodes().forEach(swarm::kill);
    return outcome;
  }

  private static VirtualSwarm start(History history) {
    Quorum quorum = Quorum.majorityOf(history.voters());
    VirtualSwarm swarm = new VirtualSwarm(history.seed(), true, quorum);
    String[] nodes =
        IntStream.range(0, history.nodes()).mapToObj(String::valueOf).toArray(String[]::new);
    swarm.add(nodes);
    boolean durableAcks = history.traffic() == Traffic.DURABLE_WRITES;
    for (int i = 0; i < nodes.length; i++) {
      swarm.configure(
          nodes[i],
          it -> it.quorum(quorum).durableAcks(durableAcks).dataDirectory(Path.of("data")));
      swarm.start(nodes[i]);
      swarm.advance(ofMillis(i == history.voters() - 1 ? 9_000 : 700));
    }
    swarm.advance(ofSeconds(6));
    assertEquals("0", swarm.node("0").topology().commander().orElseThrow().node());
    return swarm;
  }

  /** Only the voters store locks, while all nodes store writes. */
  private static void work(VirtualNode writer, Traffic traffic, int second) {
    if (traffic == Traffic.LOCKS && second % 5 == 0) {
      var unused = writer.lock("job" + second).atMost(ofSeconds(60)).acquireAsync(ofSeconds(1));
    } else if (traffic == Traffic.WRITES || traffic == Traffic.DURABLE_WRITES) {
      var unused = writer.map("m", String.class, Integer.class).put("k", second);
    }
  }

  private static boolean hasLeader(VirtualSwarm swarm) {
    return swarm.nodes().stream()
        .anyMatch(node ->
            swarm
                .node(node)
                .topology()
                .commander()
                .filter(it -> it.node().equals(node))
                .isPresent());
  }
}
