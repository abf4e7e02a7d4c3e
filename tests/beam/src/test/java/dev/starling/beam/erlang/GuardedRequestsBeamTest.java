package dev.starling.beam.erlang;

import static dev.starling.beam.support.ErlNodes.COOKIE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Epmd;
import dev.starling.core.api.Quorum;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A process of a real Erlang node writes under a lease that another one holds. */
class GuardedRequestsBeamTest {
  /**
   * {@code Own} asks for the only shard until it has it, and {@code Put} writes as a new process.
   */
  private static final String PRELUDE =
      """
      S = {starling, 'jvm@127.0.0.1'}, pong = net_adm:ping('jvm@127.0.0.1'), Me = self(),
      Call = fun(Request) -> gen_server:call(S, Request, 50000) end,
      Own = fun Again() -> case Call({own, <<"g">>, 1, #{}}) of
        {ok, #{0 := Token}, _} -> Token; _ -> timer:sleep(20), Again() end end,
      Ask = fun(Lease, Request) ->
        Pid = spawn(fun() -> Me ! {self(), Call({guarded, Lease, Request})} end),
        receive {Pid, Answer} -> Answer end end,
      Put = fun(Lease, N) -> Ask(Lease, {ack, majority, {put, <<"m">>, <<"n">>, N}}) end, ok\
      """
          .replace('\n', ' ');

  @Test
  void aLateWriteReplacesNoValueOfTheNextOwner() throws Exception {
    try (Epmd epmd = Epmd.start();
        Swarm jvm =
            Swarm.builder()
                .quorum(Quorum.ONE)
                .name("jvm@127.0.0.1")
                .cookie(COOKIE)
                .epmdPort(epmd.port())
                .start();
        Beam erl = Beam.start("erl@127.0.0.1", COOKIE, epmd.port())) {
      jvm.lock("first").acquire(Duration.ofMinutes(1)).close();
      SharedMap<String, Integer> map = jvm.map("m", String.class, Integer.class);
      erl.eval(PRELUDE);

      erl.eval("{ok, T} = Call({lock, <<\"l\">>}), Lock = {lock, <<\"l\">>, T}");
      assertEquals("ok", erl.eval("Put(Lock, 1)"));
      erl.eval("Call({unlock, <<\"l\">>})");
      assertLate(map, erl, "Lock");

      erl.eval("Shard = {shard, <<\"g\">>, 0, Own()}");
      assertEquals("ok", erl.eval("Put(Shard, 1)"));
      erl.eval("Call({disown, <<\"g\">>}), Next = {shard, <<\"g\">>, 0, Own()}");
      assertLate(map, erl, "Shard");
      assertEquals("ok", erl.eval("Put(Next, 30)"));

      assertTrue(erl.eval("Put({lock, <<\"other\">>, T}, 2)").contains("has granted"));
      assertEquals(Optional.of(30), map.get("n"));
    }
  }

  private static void assertLate(SharedMap<String, Integer> map, Beam erl, String lease) {
    map.put("n", 20).toCompletableFuture().join();
    assertTrue(erl.eval("Put(" + lease + ", 2)").contains("has ended"));
    assertTrue(
        erl.eval("Ask(" + lease + ", {take, <<\"m\">>, <<\"n\">>, #{}})").contains("has ended"));
    assertEquals(Optional.of(20), map.get("n"));
  }
}
