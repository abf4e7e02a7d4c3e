package dev.starling.erldist.node;

import static dev.starling.erldist.node.Fixture.BOB;
import static dev.starling.erldist.node.Fixture.NONE;
import static dev.starling.erldist.node.Fixture.REF;
import static dev.starling.erldist.node.Fixture.alias;
import static dev.starling.erldist.node.Fixture.assertSent;
import static dev.starling.erldist.node.Fixture.atom;
import static dev.starling.erldist.node.Fixture.integer;
import static dev.starling.erldist.node.Fixture.tuple;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.connection.contract.CloseReason;
import dev.starling.erldist.connection.contract.Doorkeeper;
import dev.starling.erldist.connection.contract.PeerInfo;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Sends each signal of Erlang from a peer that is screened. */
class SignalScreenTest {
  // A new operation belongs in one of these lists, and in docs/internals/protocols/door.md.
  private static final Set<String> ANSWERS =
      Set.of("ALIAS_SEND", "SPAWN_REPLY", "MONITOR_P_EXIT", "PAYLOAD_MONITOR_P_EXIT");
  private static final Set<String> REFUSED =
      Set.of(
          """
          LINK UNLINK UNLINK_ID UNLINK_ID_ACK MONITOR_P DEMONITOR_P GROUP_LEADER
          SEND SEND_TT SEND_SENDER SEND_SENDER_TT REG_SEND REG_SEND_TT ALIAS_SEND_TT
          EXIT EXIT_TT EXIT2 EXIT2_TT PAYLOAD_EXIT PAYLOAD_EXIT_TT PAYLOAD_EXIT2 PAYLOAD_EXIT2_TT
          SPAWN_REQUEST SPAWN_REQUEST_TT SPAWN_REPLY_TT
          """
              .split("\\s+"));

  private final Fixture node = new Fixture();
  private final FakeConnection leaf = node.connect();
  private final FakeConnection other = node.connect("other@127.0.0.1");
  private final LocalProcess process = node.recorder("process");
  private int drops;

  private final class Keeper implements Doorkeeper, NodeListener {
    @Override
    public boolean listens() {
      return true;
    }

    @Override
    public boolean screens(String peer) {
      return peer.equals(leaf.peer().node());
    }

    @Override
    public boolean admits(String name, Term message) {
      return message.equals(atom("granted"));
    }

    @Override
    public boolean answersPing(String peer, Term tag) {
      return true;
    }

    @Override
    public void dropped(String peer) {
      drops++;
    }

    @Override
    public void up(PeerInfo peer) {}

    @Override
    public void down(PeerInfo peer, CloseReason reason) {}
  }

  @BeforeEach
  void screen() {
    node.core.addListener(new Keeper());
    process.register("process");
    node.events();
  }

  @Test
  void eachOperationIsClassified() throws IllegalAccessException {
    for (Field field : Operation.class.getDeclaredFields()) {
      if (!Modifier.isPrivate(field.getModifiers())) {
        String name = field.getName();
        assertTrue(ANSWERS.contains(name) || REFUSED.contains(name), "not classified: " + name);
        drops = 0;
        TupleTerm control =
            tuple(integer(field.getInt(null)), BOB, process.pid(), atom("process"), REF);
        node.core.received(leaf, control, atom("kill"));
        node.core.lost(leaf, control);
        node.turn();
        assertEquals(REFUSED.contains(name) ? 2 : 0, drops, name);
        assertEquals(List.of(), node.events(), name);
        assertSent(leaf);
      }
    }
    node.receiveWith(
        leaf, atom("granted"), integer(Operation.REG_SEND), BOB, NONE, atom("process"));
    assertEquals(List.of("process got granted"), node.events());
  }

  @Test
  void onlyTheCallsToThatPeerCanBeAnswered() throws ReflectiveOperationException {
    for (String name : ANSWERS) {
      for (FakeConnection called : List.of(leaf, other)) {
        CompletableFuture<Term> result = new CompletableFuture<>();
        node.core
            .calls()
            .rpc(
                called.peer().node(),
                atom("m"),
                atom("f"),
                List.of(),
                Duration.ofSeconds(5),
                result);
        Term call = called.taken().get(0).control().get(1);
        node.receiveWith(
            leaf,
            tuple(call, NONE),
            integer(Operation.class.getDeclaredField(name).getInt(null)),
            call,
            call,
            call,
            NONE);
        assertEquals(called.equals(leaf), result.isDone(), name);
      }
    }
  }

  @Test
  void aPingIsAnsweredOnlyToItsSender() {
    Atom third = atom(other.peer().node());
    for (Term from :
        List.of(
            tuple(process.pid(), REF),
            tuple(BOB, alias(Reference.of(third, 3, 1, 2, 3))),
            tuple(BOB, alias(REF)))) {
      node.receiveWith(
          leaf,
          tuple(Atoms.GEN_CALL, from, tuple(Atoms.IS_AUTH, BOB.node())),
          integer(Operation.REG_SEND),
          BOB,
          NONE,
          Atoms.NET_KERNEL);
    }
    node.turn();
    assertEquals(1, leaf.taken().size());
    assertEquals(List.of(), node.events());
    assertSent(other);
  }
}
