package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.core.restricted.base.HistoryWait;
import dev.starling.erldist.support.Ports;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.Swarm;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which commands tell bases that they need not wait for history. */
@Tag("slow")
class RestoreWaitTest {
  private static final Rights FLEET = Rights.parse("base@* all\ntruck@* restricted read:maps/a/*");

  @TempDir private Path folder;

  /** Makes a backup of a new node, restores twice, and returns the note that bases go by. */
  private Value.@Nullable Dictionary noteAfter(Rights rights, String... arguments) {
    try (Swarm base =
            Swarm.builder()
                .name("base@127.0.0.1")
                .cookie("secret")
                .epmdPort(Ports.free())
                .rights(rights)
                .start();
        SwarmServer server = SwarmServer.builder(base).http("127.0.0.1:0").start()) {
      String url = "--url=" + server.url();
      assertEquals(0, Run.of("backup", url, backup()).exitCode());
      for (int i = 0; i < 2; i++) {
        Run run =
            Run.of(
                Stream.concat(Stream.of("restore", url), Stream.of(arguments))
                    .toArray(String[]::new));
        assertEquals(0, run.exitCode(), run.err());
      }
      assertEquals(0, base.overlay().snapshot().size());
      return base.overlay().snapshot().store().get(HistoryWait.KEY);
    }
  }

  private String backup() {
    return folder.resolve("backup").toString();
  }

  @Test
  void anyRestoreEndsTheWaitAlsoBeforeALeafHasCome() {
    assertEquals(HistoryWait.ENDED, noteAfter(FLEET, "--none"));
    assertEquals(HistoryWait.ENDED, noteAfter(FLEET, "--values-only", backup()));
  }

  @Test
  void aSwarmWithoutRestrictedLeavesGetsNoNote() {
    assertNull(noteAfter(Rights.ALL, backup()));
  }

  @Test
  void eitherAFileOrNoneIsNeeded() {
    assertEquals(2, Run.of("restore").exitCode());
    assertEquals(2, Run.of("restore", "--none", backup()).exitCode());
    assertEquals(2, Run.of("restore", "--none", "--overwrite").exitCode());
  }
}
