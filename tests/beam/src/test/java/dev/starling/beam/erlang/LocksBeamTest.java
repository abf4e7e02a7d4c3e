package dev.starling.beam.erlang;

import static dev.starling.beam.support.ErlNodes.COOKIE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Epmd;
import dev.starling.core.api.HeldLock;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Right;
import dev.starling.core.api.Rights;
import dev.starling.swarm.Lease;
import dev.starling.swarm.Swarm;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Processes of real Erlang nodes hold named locks. */
@Tag("full")
class LocksBeamTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** {@code Hold(Name, Options)} returns a process that has the lock, and monitors it. */
  private static final String PRELUDE =
      """
      S = {starling, 'jvm@127.0.0.1'}, pong = net_adm:ping('jvm@127.0.0.1'), Me = self(),
      Call = fun(Request) -> gen_server:call(S, Request, 50000) end,
      Hold = fun(Name, Options) ->
        {Pid, _} = spawn_monitor(fun() ->
          Me ! {self(), Call({lock, Name, Options})}, receive stop -> ok end end),
        receive {Pid, Answer} -> {ok, _} = Answer, Pid end end,
      Reason = fun(Pid) -> receive {'DOWN', _, _, Pid, Why} -> Why end end, ok\
      """
          .replace('\n', ' ');

  @Test
  void aLockEndsWithItsHolderAndAHolderWithItsLock() throws Exception {
    Rights rights = Rights.NONE.grant("jvm@*", Right.values()).grant("erl*@*", Right.WRITE);
    try (Epmd epmd = Epmd.start();
        Swarm jvm =
            Swarm.builder()
                .quorum(Quorum.ONE)
                .name("jvm@127.0.0.1")
                .cookie(COOKIE)
                .epmdPort(epmd.port())
                .rights(rights)
                .leaveTimeout(Duration.ofSeconds(4))
                .start();
        Beam erl = Beam.start("erl@127.0.0.1", COOKIE, epmd.port())) {
      jvm.lock("first").acquire(PATIENCE).close();
      erl.eval(PRELUDE);
      locksExcludeEachOther(jvm, erl);
      badRequestsAreRefused(erl);
      aLossIsAnExitSignal(erl);
      aLateWriteReplacesNothing(jvm, erl);

      erl.eval("Hold(normal, #{}) ! stop, exit(Hold(killed, #{}), kill)");
      jvm.lock("normal").acquire(PATIENCE).close();
      jvm.lock("killed").acquire(PATIENCE).close();

      // Both sides notice the end of the connection. Only a maximum outlasts it.
      erl.eval("Cut = Hold(cut, #{}), Hold(bounded, #{at_most => 3600000})");
      erl.eval("erlang:disconnect_node('jvm@127.0.0.1')");
      assertEquals("noconnection", erl.eval("Reason(Cut)"));
      jvm.lock("cut").acquire(PATIENCE).close();
      assertTrue(jvm.lock("bounded").tryAcquire().isEmpty());

      try (Beam reader = Beam.start("reader@127.0.0.1", COOKIE, epmd.port())) {
        reader.eval(PRELUDE);
        assertTrue(reader.eval("Call({lock, a})").contains("has no right to write"));
      }

      erl.eval("Last = Hold(last, #{})");
      jvm.close();
      assertEquals(
          "{lock_lost,<<\"last\">>,<<\"this node is leaving the swarm\">>}",
          erl.eval("Reason(Last)"));
    }
  }

  private static void locksExcludeEachOther(Swarm jvm, Beam erl) throws Exception {
    try (Lease ignored = jvm.lock("job").acquire(PATIENCE)) {
      assertTrue(erl.eval("Call({lock, job})").startsWith("{error,{taken,"));
      // A waiter that ends is withdrawn, or its minimum would keep the lock taken.
      erl.eval("catch gen_server:call(S, {lock, job, #{wait => 50000, at_least => 3600000}}, 50)");
      assertEquals("ok", erl.eval("Call({unlock, job})"));
    }
    erl.eval("{ok, First} = Call({lock, <<\"job\">>, #{wait => 40000, owner => <<\"me\">>}})");
    assertTrue(jvm.lock("job").tryAcquire().isEmpty());
    assertEquals(1, jvm.gauges().get("locks_held"));
    erl.eval("[#{name := <<\"job\">>, owner := <<\"me\">>, token := First}] = Call(locks)");
    assertTrue(erl.eval("Call({lock, job})").contains("already holds"));
    assertEquals("ok", erl.eval("Call({unlock, job})"));

    erl.eval("{ok, Second} = rpc:call('jvm@127.0.0.1', starling, lock, [job])");
    assertEquals("true", erl.eval("Second > First"));
    assertTrue(jvm.lock("job").tryAcquire().isEmpty());
    assertEquals("ok", erl.eval("rpc:call('jvm@127.0.0.1', starling, unlock, [job])"));
  }

  private static void badRequestsAreRefused(Beam erl) {
    for (String request :
        new String[] {
          "{unlock, job}",
          "{lock, <<>>}",
          "{lock, a, #{wiat => 1}}",
          "{lock, a, #{wait => -1}}",
          "{lock, a, [{wiat, 1}]}",
          "{lock, a, #{at_least => 2, at_most => 1}}",
          "{ack, all, {lock, a}}"
        }) {
      assertTrue(erl.eval("Call(" + request + ")").startsWith("{error,<<"), request);
    }
    assertEquals("[]", erl.eval("Call(locks)"));
  }

  private static void aLossIsAnExitSignal(Beam erl) {
    erl.eval("{lock_lost, <<\"short\">>, _} = Reason(Hold(short, #{at_most => 2000}))");
    erl.eval("Trapped = process_flag(trap_exit, true), Call({lock, t, #{at_most => 2000}})");
    erl.eval("receive {'EXIT', _, {lock_lost, <<\"t\">>, _}} -> ok end");
    erl.eval("{ok, _} = Call({lock, t, [{wait, <<\"40s\">>}]}), ok = Call({unlock, t})");

    // A holder that has unlinked is done with the lock, although its unlock has not arrived.
    erl.eval("{links, Before} = process_info(self(), links)");
    erl.eval(
        "{ok, _} = Call({lock, u, #{at_most => 2000}}),"
            + " [unlink(P) || P <- element(2, process_info(self(), links)) -- Before]");
    erl.eval(
        "(fun Wait() -> case Call({remaining, u, self()}) of"
            + " {ok, _} -> timer:sleep(20), Wait(); _ -> ok end end)(), Call({unlock, u})");
    assertEquals("none", erl.eval("receive {'EXIT', _, _} = Exit -> Exit after 0 -> none end"));
    erl.eval("process_flag(trap_exit, Trapped)");
  }

  private static void aLateWriteReplacesNothing(Swarm jvm, Beam erl) throws Exception {
    String put = "Call({put, <<\"m\">>, <<\"n\">>, 1})";
    erl.eval("Trapped = process_flag(trap_exit, true), {ok, _} = Call({lock, late})");
    assertEquals("ok", erl.eval(put));
    erl.eval("Call({all, <<\"listed\">>})");
    HeldLock held =
        jvm.locks().toCompletableFuture().join().stream()
            .filter(lock -> lock.name().equals("late"))
            .findAny()
            .orElseThrow();
    assertTrue(jvm.lock("late").forceRelease(held.token()).toCompletableFuture().join());
    try (Lease next = jvm.lock("late").acquire(PATIENCE)) {
      jvm.map("m", String.class, Integer.class)
          .guardedBy(next)
          .put("n", 50)
          .toCompletableFuture()
          .join();
    }
    erl.eval(
        "receive {'EXIT', _, {lock_lost, <<\"late\">>, _}} -> process_flag(trap_exit, Trapped) end");
    assertTrue(erl.eval(put).contains("would replace a later one"));
    erl.eval("Call({all, <<\"other\">>}), {ok, _} = Call({lock, next})");
    erl.eval("{error, _} = Call({remaining, late, self()})");
    assertEquals("ok", erl.eval(put), "it answers only to the later lock");
    assertEquals("ok", erl.eval("Call({unlock, next})"));
    assertTrue(erl.eval(put).contains("would replace a later one"));
    for (String map : List.of("listed", "other")) {
      jvm.map(map, String.class, Integer.class).put("n", 50).toCompletableFuture().join();
    }
    assertTrue(erl.eval(put.replace("m", "listed")).contains("would replace a later one"));
    assertEquals("ok", erl.eval(put.replace("m", "other")), "the process knows of its loss");
    assertTrue(erl.eval("Call({unlock, late})").startsWith("{error,{unavailable,"));
    assertEquals("ok", erl.eval(put));
    aReleaseInTheHoldersNameKeepsItsGuard(jvm, erl, put);
  }

  private static void aReleaseInTheHoldersNameKeepsItsGuard(Swarm jvm, Beam erl, String put)
      throws InterruptedException {
    for (String end : List.of("{error, _} =", "{ok, _} = Call({lock, late}), ok =")) {
      erl.eval("{ok, _} = Call({lock, late}), ok = " + put);
      erl.eval("Call({expired, late}), ok = Call({unlock, late})");
      try (Lease next = jvm.lock("late").acquire(PATIENCE)) {
        jvm.map("m", String.class, Integer.class)
            .guardedBy(next)
            .put("n", 50)
            .toCompletableFuture()
            .join();
        erl.eval("{error, {taken, _}} = Call({lock, late})");
      }
      assertTrue(erl.eval(put).contains("would replace a later one"));
      erl.eval(end + " Call({unlock, late})");
      assertEquals("ok", erl.eval(put));
    }
  }
}
