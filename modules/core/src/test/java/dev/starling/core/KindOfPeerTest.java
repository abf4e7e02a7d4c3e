package dev.starling.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Rights;
import dev.starling.core.api.SwarmEvent;
import dev.starling.core.config.HealthConfig;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** A node is announced with the kind that it has shown, however long that takes. */
class KindOfPeerTest {
  private static final String B = "b@127.0.0.1";

  private final CoreBench bench = new CoreBench();

  @Test
  void aLateHelloMakesAStarlingNode() {
    bench.connect(B, 1);
    bench.advance(Duration.ofSeconds(4));
    assertEquals(List.of(), announced());

    bench.hello(B, 1_000, OptionalLong.empty());
    assertEquals(List.of(PeerKind.STARLING), announced());
  }

  @Test
  void aLateAnswerWithoutAHelloMakesABeamNode() {
    bench.connect(B, 1);
    bench.advance(Duration.ofSeconds(4));
    bench.input((core, now) -> core.sessions().handleBeamAnswer(now, B, 0));

    assertEquals(List.of(PeerKind.BEAM), announced());
  }

  @Test
  void aNodeThatShowsNothingDelaysNoElectionAndIsDisconnected() {
    bench.connect(B, 1);
    bench.advance(HealthConfig.DEFAULT.pingInterval());
    bench.input((core, now) -> assertFalse(core.peers().isAnyoneJoining()));
    assertTrue(bench.disconnects.isEmpty());

    bench.advance(HealthConfig.DEFAULT.downAfter());
    assertEquals(List.of(B), bench.disconnects);
    assertEquals(List.of(), announced());
  }

  @Test
  void aNodeThatShowsNothingIsAProblemUntilItSpeaks() {
    bench.connect(B, 1);
    bench.advance(HealthConfig.DEFAULT.downAfter().plusSeconds(1));
    bench.connect(B, 1);
    assertEquals(List.of("silent"), problemCodes());

    bench.hello(B, 1_000, OptionalLong.empty());
    assertEquals(List.of(), problemCodes());
  }

  private List<String> problemCodes() {
    return bench.core.problems().all().stream().map(Problem::code).toList();
  }

  private List<PeerKind> announced() {
    return bench.events.stream()
        .filter(SwarmEvent.NodeUp.class::isInstance)
        .map(event -> ((SwarmEvent.NodeUp) event).kind())
        .toList();
  }

  /** Raxol's sync gives all entities to each connected BEAM member. */
  @Test
  void aBeamMemberWhoseNameBecomesRestrictedDoesNotReturnBySilence() {
    bench.connect(B, 7);
    bench.input((core, now) -> core.sessions().handleBeamAnswer(now, B, 0));
    bench.input((core, now) -> core.sessions().handleRights(Rights.ALL.restrict(B)));
    for (int round = 0; round < 2; round++) {
      bench.input((core, now) -> core.sessions().handleDisconnected(now, B));
      bench.connect(B, 7);
      bench.advance(HealthConfig.DEFAULT.pingInterval());
      assertEquals(
          List.of(),
          bench.core.monitor().members().snapshot(bench.now()).stream()
              .filter(NodeHealth::connected)
              .toList());
    }
  }
}
