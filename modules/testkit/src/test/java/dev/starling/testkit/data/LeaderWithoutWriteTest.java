package dev.starling.testkit.data;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.starling.core.api.LockException;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Role;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The oldest of three nodes has the right to lead, but not to write. */
class LeaderWithoutWriteTest {
  private static final String A = "a@h";
  private static final String B = "b@h";
  private static final String C = "c@h";

  private final VirtualSwarm swarm = new VirtualSwarm(1, true);

  private void start(Quorum quorum) {
    Rights rights = Rights.parse("a@h lead\nb@h all\nc@h all");
    swarm.add(A, B, C);
    for (String node : List.of(A, B, C)) {
      swarm.configure(node, it -> it.rights(rights).quorum(quorum));
      swarm.start(node);
      swarm.advance(ofSeconds(1));
    }
    swarm.advance(ofSeconds(30));
  }

  private SharedMap<String, Integer> map(String node) {
    return swarm.node(node).map("tokens", String.class, Integer.class);
  }

  private void assignToA(Role role) {
    swarm.node(C).topology().promote(A, role).toCompletableFuture().join();
    swarm.advance(ofSeconds(15));
  }

  private void assertLeadsAndServes(String leader) {
    assertEquals(Role.COMMANDER, swarm.node(leader).topology().role());
    assertEquals(Optional.empty(), map(C).putIfAbsent("k", 1));
    assertEquals(Optional.of(1), map(C).take("k"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNodeThatMayWriteLeadsBeforeAnOlderOneThatMayNot(boolean voters) {
    start(voters ? Quorum.majorityOf(3) : Quorum.ONE);
    assertLeadsAndServes(B);

    swarm.kill(B);
    swarm.advance(ofSeconds(45));
    assertLeadsAndServes(C);
  }

  @Test
  void aPromotedLeaderWithoutWriteRefusesEachCallAndNamesTheRight() {
    start(Quorum.majorityOf(3));
    assertEquals(Optional.empty(), map(B).putIfAbsent("kept", 1));
    assignToA(Role.COMMANDER);

    for (Executable call :
        List.<Executable>of(
            () -> map(B).take("kept"),
            () -> map(B).getLatest("kept"),
            () -> map(B).putIfAbsent("new", 1),
            () -> map(B).update("kept", old -> fail("the function has run")))) {
      LockException refused = assertThrows(LockException.class, call);
      assertEquals(LockException.Reason.NOT_ALLOWED, refused.reason());
      String text = String.valueOf(refused.getMessage());
      assertTrue(text.contains("the leader a@h lacks the right \"write\""), text);
    }

    assignToA(Role.AUTO);
    assertLeadsAndServes(B);
    assertEquals(Optional.of(1), map(B).take("kept"));
  }
}
