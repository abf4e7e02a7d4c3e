package dev.starling.testkit.members;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Problem;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Rights;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.VirtualNode;
import dev.starling.testkit.VirtualSwarm;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A rollout stops at a join-only voter that the others refuse, and a stopped swarm still starts.
 */
class RefusedVoterTest {
  private static final String A = "a@h";
  private static final String B = "b@h";
  private static final String C = "c@h";
  private static final String MISTYPED = "prodcution";
  private static final Rights WITHOUT_C = Rights.parse("a@h all\nb@h all\nunlisted refuse");
  private static final Rights ONLY_C = Rights.parse("c@h all\nunlisted refuse");

  private final VirtualSwarm swarm = new VirtualSwarm(1);
  private Quorum quorum = Quorum.majorityOf(3);
  private boolean listsHosts = true;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("slow")
  void aMistypedSwarmNameStopsTheRollout(boolean listsHosts) {
    this.listsHosts = listsHosts;
    found();
    for (int round = 0; round < 2; round++) {
      swarm.leave(C);
      swarm.advance(ofSeconds(10));
      restart(C, RefusedVoterTest::misname);
      assertRefused(C, "the swarm names differ");
      restart(C);
      assertBecomesReady(C);
    }
  }

  @Test
  void withoutASetOfVotersTheListedHostsCount() {
    quorum = Quorum.ofSize(2);
    found();
    restart(C, RefusedVoterTest::misname);
    assertRefused(C, "the swarm names differ");
  }

  @Test
  void theRightsOfEitherSideStopTheRollout() {
    found();
    restart(C, it -> it.rights(ONLY_C));
    assertRefused(C, "the rights of this node");
    swarm.kill(C);
    restart(A, it -> it.rights(WITHOUT_C));
    restart(B, it -> it.rights(WITHOUT_C));
    restart(C);
    assertRefused(C, "its rights do not admit");
  }

  @Test
  void theWaitEndsWhenTheRefusingVotersStop() {
    found();
    restart(C, RefusedVoterTest::misname);
    assertRefused(C, "the swarm names differ");
    swarm.kill(A);
    assertBecomesReady(C);
    restart(A);
    swarm.advance(ofMinutes(1));
    assertRefused(C, "the swarm names differ");
  }

  @Test
  void withoutJoinOnlyARefusedVoterBecomesReady() {
    found();
    restart(C, it -> misname(it.joinOnly(false)));
    assertBecomesReady(C);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStoppedSwarmStartsOneByOne(boolean anotherSwarmHasAnAddress) {
    found();
    for (int round = 0; round < 2; round++) {
      swarm.nodes().forEach(swarm::kill);
      if (anotherSwarmHasAnAddress) {
        worldOf(swarm).disks().lose(C);
        restart(C, it -> it.swarmName("staging").joinOnly(false));
      }
      for (String node : new String[] {A, B}) {
        restart(node);
        assertBecomesReady(node);
        swarm.advance(ofSeconds(20));
        assertTrue(isReady(node));
      }
      assertTrue(swarm.node(A).topology().commander().isPresent());
    }
  }

  @Test
  void silentVotersThatDiscoveryDoesNotShowDelayNothing() {
    listsHosts = false;
    found();
    swarm.nodes().forEach(swarm::cutPower);
    for (int round = 0; round < 2; round++) {
      restart(A);
      assertTrue(swarm.advanceUntil(() -> isReady(A), ofSeconds(8)), texts(A));
      assertFalse(swarm.advanceUntil(() -> reportsCandidate(A), ofMinutes(3)), texts(A));
    }
  }

  /** Without the former name, the node would refuse its data directory. */
  private static void misname(SwarmBuilder builder) {
    builder.swarmName(MISTYPED).formerSwarmName("production");
  }

  private boolean reportsCandidate(String node) {
    return swarm.node(node).problems().stream().anyMatch(it -> it.kind() == Problem.Kind.CANDIDATE);
  }

  private void found() {
    swarm.add(A, B, C);
    swarm.nodes().forEach(node -> restart(node, it -> it.joinOnly(false)));
    swarm.advance(ofSeconds(30));
    assertTrue(swarm.node(C).topology().commander().isPresent());
  }

  private void restart(String node) {
    restart(node, it -> {});
  }

  private void restart(String node, Consumer<SwarmBuilder> settings) {
    swarm.kill(node);
    swarm.configure(
        node,
        it -> {
          it.swarmName("production").quorum(quorum).joinOnly(true).dataDirectory(Path.of("data"));
          it.formerSwarmName(MISTYPED).rights(Rights.parse("*@* all"));
          if (listsHosts) {
            it.discovery("epmd", Map.of("hosts", String.join(",", A, B, C)));
          }
          settings.accept(it);
        });
    swarm.start(node);
  }

  private boolean isReady(String node) {
    return swarm.node(node).readiness().isReady();
  }

  private void assertBecomesReady(String node) {
    assertTrue(swarm.advanceUntil(() -> isReady(node), ofSeconds(90)), texts(node));
  }

  private void assertRefused(String node, String reason) {
    swarm.advance(ofMillis(10));
    assertFalse(swarm.advanceUntil(() -> isReady(node), ofMinutes(5)));
    String why = swarm.node(node).readiness().waitingFor().get(0);
    assertTrue(why.contains("voters refuse it") && why.contains(reason), why);
    assertTrue(swarm.node(node).problems().stream().anyMatch(it -> it.text().equals(why)));
    assertFalse(texts(node).contains("voters reset"), texts(node));
  }

  private String texts(String node) {
    VirtualNode shown = swarm.node(node);
    return shown.readiness() + " " + shown.problems() + " " + shown.topology().voters();
  }
}
