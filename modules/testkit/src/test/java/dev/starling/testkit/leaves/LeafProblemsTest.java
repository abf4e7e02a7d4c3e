package dev.starling.testkit.leaves;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Quorum;
import dev.starling.core.leaf.LeafProblems;
import dev.starling.core.message.ProblemMessage;
import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.Star;
import dev.starling.testkit.world.CoreInput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a base learns of the problems of its leaves, and what that costs. */
@Tag("full")
class LeafProblemsTest {
  private static final ProblemCause JAM = ProblemCause.INBOX_STALLED;

  private final Star star = new Star(1);
  private final VirtualSwarm swarm = star.swarm;
  private final List<String> sent = new ArrayList<>();

  @BeforeEach
  void start() {
    star.bases(Quorum.ONE, "base", "office");
    star.leaf("t1", "base", "office");
    star.leaf("t2", "base");
    star.awaitAll();
    for (String node : swarm.nodes()) {
      worldOf(swarm)
          .requireProcess(node)
          .lose((to, message) -> {
            if (message instanceof ProblemMessage) {
              sent.add(node + ">" + to);
            }
            return false;
          });
    }
  }

  private void on(String node, BiConsumer<SwarmCore, Now> input) {
    worldOf(swarm).requireProcess(node).input(CoreInput.TIMER, input);
  }

  private void jam(String node, String subject, String text) {
    on(node, (core, now) -> core.problems().report(now.epochMillis(), JAM, subject, text));
    swarm.advance(ofSeconds(3));
  }

  private void solve(String node) {
    on(node, (core, now) -> core.problems().solved(JAM, "door"));
    swarm.advance(ofSeconds(3));
  }

  private List<Problem> known(String base, String leaf) {
    LeafProblems.Reported report = star.core(base).leafProblems().all().get(leaf);
    return report == null ? List.of() : report.problems();
  }

  private List<String> jams(String base, String leaf) {
    return known(base, leaf).stream()
        .filter(each -> each.code().equals(JAM.code()))
        .map(Problem::text)
        .toList();
  }

  @Test
  void onlyChangesTravelAndOnlyToTheBasesOfTheLeaf() {
    for (int round = 0; round < 2; round++) {
      sent.clear();
      jam("t2", "door", "stuck");
      assertEquals(List.of("stuck"), jams("base", "t2"));
      swarm.advance(ofMinutes(6));
      assertEquals(List.of("t2>base"), sent);
      assertEquals(List.of(), swarm.node("base").problems());

      solve("t2");
      assertEquals(List.of(), known("base", "t2"));
    }
  }

  @Test
  void aReportOutlastsAnOutageAndIsThenRenewed() {
    for (int round = 0; round < 2; round++) {
      jam("t2", "door", "stuck");
      swarm.cut("t2", "base");
      swarm.advance(ofMinutes(3));
      solve("t2");
      assertEquals(List.of("stuck"), jams("base", "t2"));

      sent.clear();
      swarm.healAll();
      star.awaitAll();
      swarm.advance(ofSeconds(10));
      assertEquals(List.of(), known("base", "t2"));
      assertEquals(List.of(), sent, "a contact without problems costs nothing");
    }
  }

  @Test
  void aRestartedBaseLearnsTheProblemAndItsAgeDespiteAWrongClock() {
    long began = worldOf(swarm).requireProcess("base").now().epochMillis();
    jam("t2", "door", "stuck");
    swarm.stepClock("t2", Duration.ofDays(-3));
    for (int round = 0; round < 2; round++) {
      swarm.kill("base");
      swarm.start("base");
      swarm.advance(ofMinutes(1));
      Problem jam =
          known("base", "t2").stream()
              .filter(each -> each.code().equals(JAM.code()))
              .findAny()
              .orElseThrow();
      assertTrue(Math.abs(jam.sinceMillis() - began) < 2_000, jam::toString);
    }
  }

  @Test
  void aBaseDropsTheReportOfALeafThatIsHealthyElsewhere() {
    jam("t1", "door", "stuck");
    for (int round = 0; round < 2; round++) {
      assertEquals(List.of("stuck"), jams("base", "t1"));
      swarm.cut("t1", "base");
      swarm.advance(ofMinutes(4));
      assertEquals(List.of(), jams("base", "t1"));
      assertEquals(List.of("stuck"), jams("office", "t1"));
      swarm.healAll();
      swarm.advance(ofMinutes(2));
    }
  }

  @Test
  void aCrowdedChannelCarriesNoReportOfThat() {
    var crowded = ProblemCause.CHANNEL_CROWDED;
    on("t2", (core, now) -> core.problems().report(0, crowded, "radio", "slow"));
    swarm.advance(ofMinutes(1));
    assertEquals(List.of(), sent);
  }

  @Test
  void aReportEndsWithItsMember() {
    jam("t2", "door", "stuck");
    swarm.leave("t2");
    assertTrue(swarm.advanceUntil(() -> star.status("base", "t2") == null, ofMinutes(30)));
    swarm.advance(ofSeconds(1));
    assertEquals(List.of(), known("base", "t2"));
  }

  @Test
  void changingFiguresAndFlappingCostLittleAndTheLastStateArrives() {
    for (int i = 0; i < 50; i++) {
      jam("t2", "door", "stuck " + i);
    }
    swarm.advance(ofMinutes(3));
    assertEquals(2, sent.size());
    assertEquals(List.of("stuck 49"), jams("base", "t2"));

    for (int i = 0; i < 50; i++) {
      jam("t2", "door", "stuck");
      solve("t2");
    }
    swarm.advance(ofSeconds(32));
    assertTrue(sent.size() <= 24, sent::toString);
    assertEquals(List.of(), known("base", "t2"));
  }

  @Test
  void manyLongProblemsAreCutAndHideNoOtherCause() {
    on(
        "t2",
        (core, now) -> {
          for (int i = 0; i < 20; i++) {
            core.problems().report(0, JAM, i + "ü".repeat(500), "🚚".repeat(500));
          }
          core.problems().report(0, ProblemCause.SHARDS, "jobs", "refused");
        });
    swarm.advance(ofSeconds(3));

    assertEquals(Collections.nCopies(7, "🚚".repeat(99) + "..."), jams("base", "t2"));
    assertEquals("refused", known("base", "t2").get(1).text());
    assertEquals(13, star.core("base").leafProblems().all().get("t2").more());
  }

  @Test
  void aBaseReadsOnlyTheLastOfAFloodAsPlainTextAndOnlyFromLeaves() {
    for (int i = 0; i < 100; i++) {
      var entry =
          new ProblemMessage.Entry(
              0, Problem.Kind.DISK, "a [" + JAM.code() + "]", i + "\033[2J\n\u202ex");
      for (String from : List.of("t2", "office")) {
        on(
            "base",
            (core, now) ->
                core.sessions().handleMessage(now, from, new ProblemMessage(List.of(entry), 0)));
      }
      swarm.advance(ofMillis(5));
      assertEquals(List.of(), known("base", "t2"));
    }
    swarm.advance(ofSeconds(1));
    assertEquals(List.of("99 [2J  x"), jams("base", "t2"));
    assertEquals(List.of(), known("base", "office"));
  }

  @Test
  void aLeafThatStillJoinsThroughAJamDoesNotAddToIt() {
    on("t2", (core, now) -> core.problems().report(0, ProblemCause.QUORUM, "jam", "no base"));
    swarm.advance(ofMinutes(1));
    assertEquals(List.of(), sent);
    swarm.advance(ofMinutes(2));
    assertEquals(List.of("t2>base"), sent);
  }

  @Test
  void aTextThatKeepsChangingIsToldLessAndLessOften() {
    for (int round = 0; round < 2; round++) {
      sent.clear();
      for (int i = 0; i < 25; i++) {
        jam("t2", "door", "stuck " + i);
        swarm.advance(ofMinutes(1));
      }
      assertEquals(3, sent.size());
      solve("t2");
    }
  }

  @Test
  void otherSettingsForTheElectionAreAFaultAndALostMajorityIsNot() {
    for (String subject : List.of("majority", "settings")) {
      Problem problem = new Problem(0, Problem.Kind.QUORUM, "quorum", subject, "");
      assertEquals(
          subject.equals("settings") ? 1 : 0,
          new LeafProblems.Reported(List.of(problem), 0).faults());
    }
  }
}
