package dev.starling.erldist.node;

import static dev.starling.erldist.node.Fixture.BOB;
import static dev.starling.erldist.node.Fixture.REF;
import static dev.starling.erldist.node.Fixture.assertSent;
import static dev.starling.erldist.node.Fixture.atom;
import static dev.starling.erldist.node.Fixture.frame;
import static dev.starling.erldist.node.Fixture.integer;
import static dev.starling.erldist.node.Fixture.tuple;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.erldist.term.Reference;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests messages whose payload was dropped, so that only the control message is known. */
class LostMessagesTest {
  private final Fixture node = new Fixture();
  private final FakeConnection beam = node.connect();
  private final LocalProcess alice = node.recorder("alice");

  @BeforeEach
  void clearEvents() {
    node.events();
  }

  @Test
  void lostMessageIsOnlyCounted() {
    node.core.lost(beam, tuple(integer(22), BOB, alice.pid()));
    node.core.lost(beam, null);
    assertEquals(2, node.stats().lostMessages());
    assertSent(beam);
    assertEquals(List.of(), node.events());
  }

  @Test
  void lostMessageToARegisteredProcessIsReported() {
    node.core.lost(beam, tuple(integer(6), BOB, atom(""), atom("starling")));
    assertEquals(List.of("lost beam@127.0.0.1 starling"), node.events());
  }

  @Test
  void monitorFiresWithoutTheLostReason() {
    Reference monitor = alice.monitor(BOB);
    node.core.lost(beam, tuple(integer(28), BOB, alice.pid(), monitor));
    assertEquals(List.of("alice down " + BOB + " undecodable"), node.events());
  }

  @Test
  void linkBreaksWithoutTheLostReason() {
    alice.link(BOB);
    node.core.lost(beam, tuple(integer(24), BOB, alice.pid()));
    assertEquals(List.of("alice exit " + BOB + " undecodable"), node.events());
  }

  @Test
  void lostSpawnRequestGetsAReply() {
    node.core.lost(
        beam, tuple(integer(29), REF, BOB, BOB, tuple(atom("m"), atom("f"), integer(1)), tuple()));
    assertSent(beam, frame(integer(31), REF, BOB, integer(0), atom("undecodable")));
  }

  @Test
  void malformedControlMessageIsCounted() {
    node.core.lost(beam, tuple(integer(29), atom("odd")));
    assertEquals(1, node.stats().malformedOperations());
  }
}
