package dev.starling.swarm.internal.beam;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.Term;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.internal.beam.Requests.Handler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** A client must be able to tell a node that leaves from a request that is wrong. */
class NotReadyTest {
  private final NotReady leaving = new NotReady(() -> true, () -> true, null);

  @Test
  void whatAClosedNodeRefusesCanGoToAnother() {
    SwarmException closed = new SwarmException("a@h is closed");
    Handler throwing =
        args -> {
          throw closed;
        };

    assertTrue(answer(throwing).toString().contains("not_ready"));
    assertTrue(
        answer(args -> CompletableFuture.failedStage(closed)).toString().contains("not_ready"));
  }

  @Test
  void otherAnswersAndErrorsStay() {
    assertEquals(Atom.of("ok"), answer(args -> CompletableFuture.completedStage(Atom.of("ok"))));
    assertThrows(
        CompletionException.class,
        () -> answer(args -> CompletableFuture.failedStage(new IllegalArgumentException("wrong"))));
  }

  private Term answer(Handler handler) {
    return leaving.guard("subscribe", handler).handle(null).toCompletableFuture().join();
  }
}
