package dev.starling.discovery.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks the examples and limits in {@code docs/internals/protocols/gossip.md}. */
class GossipPageTest {
  private static final Path PAGE = Path.of("../../docs/internals/protocols/gossip.md");
  private static final Pattern EXAMPLE =
      Pattern.compile("```hex (heartbeat|sealed) (\\S+)\n([0-9a-f \n]+)```");

  @Test
  void examplesAreCorrect() throws Exception {
    List<String> kinds = new ArrayList<>();
    int proven = 0;
    for (MatchResult example : EXAMPLE.matcher(page()).results().toList()) {
      byte[] bytes = HexFormat.of().parseHex(example.group(3).replaceAll("\\s", ""));
      byte[] plain =
          example.group(1).equals("sealed") ? new SealedHeartbeat("s3cret").decrypt(bytes) : bytes;
      assertNotNull(plain, example.group());
      Heartbeat heartbeat = Heartbeat.decode(plain);
      assertEquals(example.group(2), heartbeat.node, example.group());
      kinds.add(example.group(1));
      proven += HeartbeatProof.isValid(new GossipRecorder("b@127.0.0.1"), heartbeat) ? 1 : 0;
    }
    assertEquals(List.of("heartbeat", "heartbeat", "heartbeat", "heartbeat", "sealed"), kinds);
    String copy = HexFormat.of().formatHex(Heartbeat.copyForBeam("a@127.0.0.1"));
    assertTrue(page().replace(" ", "").contains(copy));
    assertEquals(1, proven, "examples with a valid proof");
  }

  @Test
  void limitsMatchTheCode() throws Exception {
    String page = page();
    assertTrue(page.contains("| datagram | 1,158 bytes, sealed 1,184, authenticated 1,061 |"));
    assertEquals(1_061, AuthenticatedHeartbeats.MAX_BYTES);
    assertEquals(1_158, Heartbeat.MAX_BYTES);
    assertEquals(1_184, SealedHeartbeat.MAX_BYTES);
    assertTrue(page.contains("| names remembered | 8,192 |"));
    assertEquals(8_192, SightingFilter.MAX_NAMES);
    assertTrue(page.contains("| names reported when first heard | 64 a second |"));
    assertEquals(64, SightingFilter.NEW_NAMES_PER_SECOND);
    assertTrue(page.contains("| reports | 512 a second |"));
    assertEquals(512, SightingFilter.REPORTS_PER_SECOND);
    assertEquals(30, SightingFilter.VALIDITY.toSeconds());
    assertTrue(page.contains("| datagrams read | 10,000 a second |"));
    assertEquals(10_000, RunningGossip.DATAGRAMS_PER_SECOND);
  }

  private static String page() throws Exception {
    return Files.readString(PAGE);
  }
}
