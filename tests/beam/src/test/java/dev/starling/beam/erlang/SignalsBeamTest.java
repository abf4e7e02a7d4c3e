package dev.starling.beam.erlang;

import static dev.starling.beam.support.ErlNodes.COOKIE;
import static dev.starling.beam.support.ErlNodes.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.ErlNodes;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.LocalProcess;
import dev.starling.erldist.node.Mailbox;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Reference;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests monitors, links and exit signals between processes of a stock {@code erl} and of Starling.
 */
@Tag("full")
class SignalsBeamTest {
  private static final String ERL = "erl@127.0.0.1";
  private static final String US = "us@127.0.0.1";
  private static final Duration SOON = Duration.ofSeconds(10);
  private static final Duration SHORT = Duration.ofMillis(200);

  private Epmd epmd;
  private Beam beam;
  private ErlNode node;
  private Mailbox box;

  @BeforeEach
  void start() throws Exception {
    epmd = Epmd.start();
    beam = Beam.start(ERL, COOKIE, epmd.port());
    node = ErlNodes.start(US, epmd.port());
    get(node.connect(ERL));
    box = node.mailbox(100);
    box.process().register("box");
    beam.eval("register(shell, self()), P0 = self()");
  }

  @AfterEach
  void stop() {
    node.close();
    beam.close();
    epmd.close();
  }

  /** Starts a process here, and binds its pid to the variable {@code name} in the Erlang node. */
  private LocalProcess localProcess(String name) {
    LocalProcess process = node.spawn((self, message) -> {});
    process.send("shell", ERL, process.pid());
    beam.eval(name + " = receive X" + name + " when is_pid(X" + name + ") -> X" + name + " end");
    return process;
  }

  /**
   * Starts an Erlang process that ends with the reason that it receives, and binds its pid to the
   * variable {@code name}.
   */
  private Pid erlangProcess(String name) throws InterruptedException {
    beam.eval(
        name
            + " = spawn(fun() -> receive {stop, R} -> exit(R) end end),"
            + " {box, 'us@127.0.0.1'} ! "
            + name);
    return (Pid) next();
  }

  /**
   * Waits until everything that either node has sent has arrived. {@link Beam#eval} answers through
   * a pipe, so it can return before the signals that it has sent.
   */
  private void flush() throws Exception {
    get(node.ping(ERL, SOON));
  }

  private Term next() throws InterruptedException {
    Term term = box.receive(SOON);
    assertNotNull(term, "nothing arrived");
    return term;
  }

  private static TupleTerm down(Reference monitor, Term object, String reason) {
    return TupleTerm.of(Atom.of("DOWN"), monitor, Atom.of("process"), object, Atom.of(reason));
  }

  private static TupleTerm exit(Pid from, String reason) {
    return TupleTerm.of(Atom.of("EXIT"), from, Atom.of(reason));
  }

  @Test
  void monitorsOfErlangProcessesFire() throws Exception {
    LocalProcess one = localProcess("P1");
    one.register("one");
    beam.eval("M1 = monitor(process, P1), M2 = monitor(process, {one, 'us@127.0.0.1'})");
    LocalProcess two = localProcess("P2");
    beam.eval("M3 = monitor(process, P2), demonitor(M3)");
    flush();
    one.exit(Atom.of("bye"));
    two.exit(Atom.of("bye"));

    assertEquals("bye", beam.eval("receive {'DOWN', M1, process, P1, R1} -> R1 end"));
    assertEquals(
        "bye", beam.eval("receive {'DOWN', M2, process, {one, 'us@127.0.0.1'}, R2} -> R2 end"));
    assertEquals("none", beam.eval("receive Any -> Any after 200 -> none end"));
    assertEquals(
        "noproc",
        beam.eval("M4 = monitor(process, P1), receive {'DOWN', M4, process, P1, R4} -> R4 end"));
    assertEquals(
        "noproc",
        beam.eval(
            "M5 = monitor(process, {nobody, 'us@127.0.0.1'}),"
                + " receive {'DOWN', M5, process, _, R5} -> R5 end"));
  }

  @Test
  void monitorsOfLocalProcessesFire() throws Exception {
    Pid first = erlangProcess("P1");
    Reference monitor = box.process().monitor(first);
    flush();
    beam.eval("P1 ! {stop, bye}");
    assertEquals(down(monitor, first, "bye"), next());

    Reference nobody = box.process().monitor("nobody", ERL);
    Term object = TupleTerm.of(Atom.of("nobody"), Atom.of(ERL));
    assertEquals(down(nobody, object, "noproc"), next());

    Pid second = erlangProcess("P2");
    box.process().demonitor(box.process().monitor(second));
    flush();
    beam.eval("P2 ! {stop, bye}");
    assertNull(box.receive(SHORT));
  }

  @Test
  void linksBreakInBothDirections() throws Exception {
    Pid first = erlangProcess("P1");
    box.process().link(first);
    flush();
    beam.eval("P1 ! {stop, bye}");
    assertEquals(exit(first, "bye"), next());
    box.process().link(first);
    assertEquals(exit(first, "noproc"), next());

    LocalProcess ours = localProcess("P2");
    beam.eval("process_flag(trap_exit, true), link(P2)");
    flush();
    ours.exit(Atom.of("bye"));
    assertEquals("bye", beam.eval("receive {'EXIT', P2, R2} -> R2 end"));
    assertEquals("noproc", beam.eval("link(P2), receive {'EXIT', P2, R3} -> R3 end"));
  }

  @Test
  void unlinkWorksInBothDirections() throws Exception {
    Pid first = erlangProcess("P1");
    box.process().link(first);
    box.process().unlink(first);
    box.process().link(first);
    box.process().unlink(first);
    flush();
    beam.eval("P1 ! {stop, bye}");
    assertNull(box.receive(SHORT));

    LocalProcess ours = localProcess("P2");
    beam.eval("process_flag(trap_exit, true), link(P2), unlink(P2)");
    flush();
    ours.exit(Atom.of("bye"));
    assertEquals("none", beam.eval("receive Any -> Any after 200 -> none end"));
  }

  @Test
  void exitSignalsEndProcessesUnlessTrapped() throws Exception {
    LocalProcess plain = localProcess("P1");
    beam.eval("exit(P1, normal), exit(P1, stop)");
    Await.until("the process has ended", SOON, () -> !plain.isAlive());

    beam.eval("S = self(), {box, 'us@127.0.0.1'} ! S");
    Pid shell = (Pid) next();
    localProcess("P2");
    node.send("shell", ERL, box.process().pid());
    beam.eval("B = receive X when is_pid(X) -> X end, exit(B, stop)");
    assertEquals(exit(shell, "stop"), next());
    assertTrue(box.process().isAlive());
    beam.eval("exit(B, kill)");
    Await.until("the mailbox was killed", SOON, () -> !box.process().isAlive());
  }

  @Test
  void endOfANodeFiresAllMonitorsAndLinks() throws Exception {
    Pid first = erlangProcess("P1");
    Reference monitor = box.process().monitor(first);
    Reference byName = box.process().monitor("shell", ERL);
    Pid second = erlangProcess("P2");
    box.process().link(second);
    flush();
    beam.kill9();

    Set<Term> seen = Set.of(next(), next(), next());
    Term object = TupleTerm.of(Atom.of("shell"), Atom.of(ERL));
    assertEquals(
        Set.of(
            down(monitor, first, "noconnection"),
            down(byName, object, "noconnection"),
            exit(second, "noconnection")),
        seen);
    assertTrue(node.nodes().isEmpty());
    Reference late = box.process().monitor(first);
    assertEquals(down(late, first, "noconnection"), next());
  }

  /** The process ends on another thread than the event loop, right after its last message. */
  @Test
  void theEndOfAProcessNeverOvertakesItsLastMessage() {
    beam.eval(
        "First = fun(P, Name) -> M = monitor(process, Name), P ! go,"
            + " receive {'DOWN', M, _, _, _} -> overtaken; B when is_binary(B) ->"
            + " receive {'DOWN', M, _, _, R} -> {byte_size(B), R} end end end");
    for (int i = 0; i < 40; i++) {
      int size = i % 2 == 0 ? 10 : 300_000;
      LocalProcess worker =
          node.spawn((self, message) ->
              new Thread(
                      () -> {
                        self.send("shell", ERL, BinaryTerm.of(new byte[size]));
                        self.exit(Atom.of("done"));
                      })
                  .start());
      worker.register("worker");
      worker.send("shell", ERL, worker.pid());
      String monitored = i % 4 < 2 ? "W" : "{worker, 'us@127.0.0.1'}";
      String first =
          beam.eval("(fun() -> receive W when is_pid(W) -> First(W, " + monitored + ") end end)()");
      assertEquals("{" + size + ",done}", first);
    }
  }
}
