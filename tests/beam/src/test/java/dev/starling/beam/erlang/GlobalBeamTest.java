package dev.starling.beam.erlang;

import static dev.starling.beam.support.ErlNodes.COOKIE;
import static dev.starling.beam.support.ErlNodes.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.ErlNodes;
import dev.starling.erldist.node.ErlNode;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a visible Starling node among Erlang nodes that use {@code global} and {@code pg}. These
 * must never wait for the Starling node. That depends on an undocumented detail of OTP.
 */
@Tag("full")
class GlobalBeamTest {
  private static final Duration SOON = Duration.ofSeconds(10);

  private static Epmd epmd;
  private static Beam a;
  private static Beam b;
  private static ErlNode node;

  @BeforeAll
  static void start() throws Exception {
    epmd = Epmd.start();
    a = Beam.start("a@127.0.0.1", COOKIE, epmd.port());
    b = Beam.start("b@127.0.0.1", COOKIE, epmd.port());
    node = ErlNodes.start("m@127.0.0.1", epmd.port());
    // The node dials one Erlang node and is dialed by the other one.
    get(node.connect("a@127.0.0.1"));
    assertEquals("pong", b.eval("net_adm:ping('m@127.0.0.1')"));
    assertEquals("pong", a.eval("net_adm:ping('b@127.0.0.1')"));
  }

  @AfterAll
  static void stop() {
    node.close();
    b.close();
    a.close();
    epmd.close();
  }

  /** Evaluates in a separate process with a timeout, so that a hang is detected. */
  private static String evalWithTimeout(Beam beam, String expression) {
    return beam.eval(
        "(fun() -> {P, M} = spawn_monitor(fun() -> exit({value, "
            + expression
            + "}) end), receive {'DOWN', M, process, P, {value, V}} -> V;"
            + " {'DOWN', M, process, P, R} -> {crashed, R}"
            + " after 10000 -> exit(P, kill), hangs end end)()");
  }

  @Test
  void syncAndNameRegistrationWork() {
    assertEquals("ok", evalWithTimeout(a, "global:sync()"));
    assertEquals("ok", evalWithTimeout(b, "global:sync()"));
    assertEquals("yes", a.eval("global:register_name(store, self())"));
    Await.until(
        "b knows the name", SOON, () -> !b.eval("global:whereis_name(store)").equals("undefined"));
    assertEquals("ok", evalWithTimeout(b, "global:unregister_name(store)"));
  }

  @Test
  void locksWorkWithAndWithoutTheStarlingNode() {
    assertEquals("true", evalWithTimeout(a, "global:set_lock({lock, self()})"));
    assertEquals("true", evalWithTimeout(b, "global:set_lock({lock, self()})"));
    assertEquals(
        "done",
        evalWithTimeout(a, "global:trans({lock, self()}, fun() -> done end, [node() | nodes()])"));
    assertEquals("done", evalWithTimeout(b, "global:trans({lock, self()}, fun() -> done end)"));
  }

  @Test
  void joiningAndLeavingDoesNotDisturbErlangNodes() throws Exception {
    for (int i = 0; i < 5; i++) {
      try (ErlNode guest = ErlNodes.start("guest@127.0.0.1", epmd.port())) {
        get(guest.connect("a@127.0.0.1"));
        assertEquals("pong", b.eval("net_adm:ping('guest@127.0.0.1')"));
        assertEquals("ok", evalWithTimeout(a, "global:sync()"));
        assertEquals("ok", evalWithTimeout(b, "global:sync()"));
        assertEquals("yes", evalWithTimeout(b, "global:register_name(visitor, self())"));
      }
      Await.until(
          "the guest has disconnected",
          SOON,
          () -> !a.eval("nodes()").contains("guest") && !b.eval("nodes()").contains("guest"));
    }
    assertEquals("ok", evalWithTimeout(a, "global:sync()"));
    assertEquals("['b@127.0.0.1','m@127.0.0.1']", a.eval("lists:sort(nodes())"));
    assertEquals("['a@127.0.0.1','m@127.0.0.1']", b.eval("lists:sort(nodes())"));
    for (Beam beam : new Beam[] {a, b}) {
      assertFalse(beam.output().contains("global"), beam::output);
      assertFalse(beam.output().contains("REPORT"), beam::output);
    }
  }

  @Test
  void processGroupsWorkBetweenErlangNodes() throws Exception {
    for (Beam beam : new Beam[] {a, b}) {
      beam.eval("{ok, PG} = pg:start(pg)");
    }
    a.eval("ok = pg:join(group, self())");
    Await.until(
        "b sees the member", SOON, () -> b.eval("length(pg:get_members(group))").equals("1"));
    try (ErlNode guest = ErlNodes.start("late@127.0.0.1", epmd.port())) {
      get(guest.connect("a@127.0.0.1"));
      b.eval("ok = pg:join(group, self())");
      Await.until("a sees both", SOON, () -> a.eval("length(pg:get_members(group))").equals("2"));
    }
    assertEquals("2", b.eval("length(pg:get_members(group))"));
    assertEquals("ok", a.eval("pg:leave(group, self())"));
  }
}
