package dev.starling.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.Role;
import dev.starling.testkit.VirtualSwarm;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** After a power cut, a voter can have the last atomic call only as a proposal. */
@Tag("slow")
class UnsettledCallsTest {
  @ParameterizedTest
  @CsvSource({"a, b", "b, c", "c, a"})
  void aVoterSavesNoTakenKeyWhileItRunsAlone(String alone, String next) throws IOException {
    VirtualSwarm swarm = new VirtualSwarm(1, true, Quorum.majorityOf(3));
    swarm.add("a", "b", "c");
    swarm.nodes().forEach(node -> swarm.configure(node, it -> it.dataDirectory(Path.of("data"))));
    swarm.start("a", "b", "c");
    swarm.advance(ofSeconds(15));
    var tokens = swarm.node("b").map("tokens", String.class, String.class);
    tokens.putIfAbsent("token", "unspent");
    swarm.advance(ofSeconds(20));
    tokens.take("token");
    swarm.advance(ofSeconds(1));
    boolean led = swarm.node(alone).topology().role() == Role.COMMANDER;
    swarm.nodes().forEach(swarm::cutPower);
    swarm.start(alone);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      BackupWriter.write(swarm.node(alone), out);
      assertFalse(led, "the leader has synced only the proposal");
    } catch (BackupException refusal) {
      assertTrue(refusal.getMessage().contains("reaches no leader"), refusal.getMessage());
    }

    swarm.start(next);
    swarm.advance(ofSeconds(15));
    BackupWriter.write(swarm.node(alone), out);
    assertFalse(out.toString(UTF_8).contains("unspent"));
    swarm.nodes().forEach(swarm::kill);
  }
}
