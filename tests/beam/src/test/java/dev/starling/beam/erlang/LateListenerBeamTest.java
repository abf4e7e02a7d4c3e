package dev.starling.beam.erlang;

import static dev.starling.beam.support.ErlNodes.COOKIE;
import static dev.starling.core.api.Priority.CRITICAL;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Epmd;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Critical and stored messages wait for the Erlang process that takes them. */
@Tag("full")
class LateListenerBeamTest {
  private static final String TRUCK = "truck@127.0.0.1";
  private static final String BASE = "base@127.0.0.1";
  private static final Duration SOON = ofSeconds(30);
  private static final String LISTEN =
      "register(swarm_comms, spawn(fun L() -> receive {swarm_msg, N} -> Me ! {got, N}, N =:= 0 andalso exit(poison), L() end end))";
  private static final String GOT =
      "(fun G() -> receive {got, N} -> [N | G()] after 500 -> [] end end)()";

  private static SwarmBuilder base(Epmd epmd) {
    return Swarm.builder()
        .name(BASE)
        .cookie(COOKIE)
        .epmdPort(epmd.port())
        .pingInterval(ofMillis(200));
  }

  private static boolean waits(Swarm base) {
    return base.problems().stream().anyMatch(problem -> problem.code().equals("listener-missing"));
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void theyWaitAtTheStartAndAfterACrash(boolean stored, @TempDir Path data) throws Exception {
    try (Epmd epmd = Epmd.start();
        Swarm base = base(epmd).dataDirectory(data).start();
        Beam truck = Beam.start(TRUCK, COOKIE, epmd.port())) {
      truck.eval("Me = self(), ok");
      base.connect(TRUCK).toCompletableFuture().join();
      // The last message of each round crashes the process, and must not come again.
      for (int round = 0; round < 2; round++) {
        List<CompletableFuture<SendOutcome>> outcomes = new ArrayList<>();
        for (int order : List.of(1, 2, 0)) {
          if (stored) {
            base.outbox()
                .send(TRUCK, Value.of(order), Duration.ofDays(1))
                .toCompletableFuture()
                .join();
          } else {
            outcomes.add(
                base.comms()
                    .send(TRUCK, Value.of(order), CRITICAL)
                    .completion()
                    .toCompletableFuture());
          }
        }
        Await.until("the problem", SOON, () -> waits(base));
        assertEquals(
            3,
            base.outbox().pending().size()
                + outcomes.stream().filter(each -> !each.isDone()).count());

        truck.eval(LISTEN);
        Await.until("nothing waits", SOON, () -> !waits(base) && base.outbox().pending().isEmpty());
        outcomes.forEach(each -> assertEquals(SendOutcome.DELIVERED, each.join()));
        assertEquals("[1,2,0]", truck.eval(GOT));
      }
      base.comms().send(TRUCK, Value.of(3), CRITICAL);
      assertEquals(List.of(), base.leave().missed());
    }
  }

  @Test
  void aLateSubscriberGetsWhatHasWaitedForAHandler() throws Exception {
    try (Epmd epmd = Epmd.start();
        Swarm base = base(epmd).start();
        Beam app = Beam.start(TRUCK, COOKIE, epmd.port())) {
      for (int i = 1; i <= 3; i++) {
        base.comms().send(BASE, Value.of(i), CRITICAL).outcome().toCompletableFuture().join();
      }
      app.eval("gen_server:call({starling, '" + BASE + "'}, {subscribe, messages, self()})");
      base.comms().send(BASE, Value.of(4), CRITICAL);

      assertEquals(
          "[1,2,3,4]",
          app.eval(
              "[receive {starling, {message, _, _, N}} -> N after 5000 -> none end || _ <- [1, 2, 3, 4]]"));
    }
  }
}
