package dev.starling.spring;

import dev.starling.erldist.support.Ports;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Swarm;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@Tag("slow")
@Isolated("reads the output of the JVM")
@ExtendWith(OutputCaptureExtension.class)
class TracePropertyTest {
  static class Empty {}

  private static Swarm start(String name, int port) {
    return Swarm.builder().name(name).cookie("x").epmd(EpmdMode.NONE).distPort(port).start();
  }

  @Test
  void aLoggingPropertyTracesANodeWithOrWithoutBrackets(CapturedOutput output) {
    int port = Ports.free();
    var context =
        new SpringApplicationBuilder(Empty.class)
            .web(WebApplicationType.NONE)
            .run(
                "--logging.level.[dev.starling.trace.traced@127.0.0.1]=debug",
                "--logging.level.dev.starling.trace.Traced_b-1@127.0.0.2=trace");
    try (context;
        Swarm a = start("traced@127.0.0.1", port);
        Swarm b = start("Traced_b-1@127.0.0.2", port)) {
      a.connect(b.self().name()).toCompletableFuture().join();
      for (Swarm peer : List.of(a, b)) {
        for (String words : List.of("sends hello to ", "receives hello from ")) {
          String line = words + peer.self().name();
          Contexts.await(line, () -> output.getAll().contains(line));
        }
      }
    }
  }
}
