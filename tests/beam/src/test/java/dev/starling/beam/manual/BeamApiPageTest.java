package dev.starling.beam.manual;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.DocumentedCode;
import dev.starling.beam.support.Elixir;
import dev.starling.core.api.Quorum;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Swarm;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs each example of {@code docs/reference/beam-api.md} with stock Elixir and Erlang nodes. */
class BeamApiPageTest {
  private static final String COOKIE = "demo";

  @Test
  void everyExampleReturnsWhatThePageShows() throws Exception {
    int epmd = Ports.free();
    try (Swarm jvm =
            Swarm.builder()
                .name("jvm@127.0.0.1")
                .cookie(COOKIE)
                .epmdPort(epmd)
                .quorum(Quorum.ONE)
                .start();
        Elixir elixir = Elixir.start("app@127.0.0.1", COOKIE, epmd);
        Beam erlang = Beam.start("erl@127.0.0.1", COOKIE, epmd)) {
      Await.until(
          "there is a commander",
          Duration.ofSeconds(10),
          () -> jvm.topology().commander().isPresent());
      List<DocumentedCode> examples = DocumentedCode.of("reference/beam-api.md");
      assertTrue(examples.size() >= 15, "the page has examples");
      for (DocumentedCode example : examples) {
        switch (example.language()) {
          case "elixir" -> example.run(elixir::eval);
          case "erlang" -> example.run(code -> erlang.eval(code.replace('\n', ' ')));
          default -> throw new AssertionError("not tested: " + example);
        }
      }
    }
  }
}
