package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node does not start with less protection than it was asked for. */
@Tag("slow")
@Timeout(60)
final class MissingSecretsTest {
  @TempDir Path folder;

  private static void assertRefused(String cause, Map<String, String> variables, String option) {
    Run run = Run.with(variables, "node", "--name=a@127.0.0.1", "--http=127.0.0.1:0", option);
    assertNotEquals(0, run.exitCode());
    assertTrue(run.err().contains(cause), run.err());
    assertFalse(run.err().contains("SHOP"), run.err());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "${SHOP.admin-token}",
        "$(SHOP_SECRET)",
        "$SHOP_SECRET",
        "\"${SHOP}\"",
        "{{.SHOP}}",
        "%SHOP%",
        "@SHOP@",
        "#{SHOP}"
      })
  void aPlaceholderIsNoSecret(String text) throws IOException {
    Path file = Files.writeString(folder.resolve("secret"), text + "\r\n");
    for (String option :
        new String[] {"--cookie", "--http-token", "--http-read-token", "--gossip-secret"}) {
      assertRefused("is a placeholder", Map.of(), option + "=" + text);
      if (!text.startsWith("#") || option.equals("--cookie")) {
        assertRefused("is a placeholder", Map.of(), option + "-file=" + file);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {" \n", "# the cookie of SHOP\n", "\uFEFF#put SHOP here\r\n\r\n", "#\n"})
  void aCommentOrABlankIsNoCookie(String content) throws IOException {
    Path file = Files.writeString(folder.resolve("cookie"), content);
    assertRefused("use a random secret", Map.of(), "--cookie-file=" + file);
  }

  @ParameterizedTest
  @ValueSource(strings = {"null", "NULL", "\"null\"", "nil", "None", "undefined", "<nil>"})
  void whatAToolPrintsForAMissingValueIsNoSecret(String text) throws IOException {
    Path file = Files.writeString(folder.resolve("secret"), text + "\n");
    for (String option :
        new String[] {"--cookie", "--http-token", "--http-read-token", "--gossip-secret"}) {
      assertRefused("for a missing value", Map.of(), option + "=" + text);
      assertRefused("for a missing value", Map.of(), option + "-file=" + file);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"${SHOP}", "$(SHOP)", " ", "# old", "null", "<no value>"})
  void aFormerCookieMustBeASecretToo(String former) {
    assertRefused("former-cookie", Map.of("STARLING_COOKIE", "real"), "--former-cookie=" + former);
  }

  @Test
  void aRealSecretMayHaveSuchCharacters() {
    SwarmBuilder builder =
        Swarm.builder()
            .name("a@127.0.0.1")
            .epmdPort(Ports.free())
            .discoveryGrace(Duration.ofMillis(10));
    try (Swarm node = builder.cookie("#a${b}$(c)").formerCookie("nullify").start()) {
      assertEquals("a@127.0.0.1", node.self().name());
    }
  }

  @Test
  void aModeOfTlsNeedsCertificates() {
    assertRefused("--tls-mode needs --tls-cert", Map.of(), "--tls-mode=require");
    assertRefused(
        "--tls-mode needs --tls-cert", Map.of("STARLING_TLS_CERT", ""), "--tls-mode=prefer");
  }

  @Test
  void anEmptyVariableIsHarmlessIfAnotherSourceSetsItsGuard() {
    Map<String, String> empty = Map.of("STARLING_HTTP_TOKEN", "", "STARLING_HTTP_READ_TOKEN", "");
    assertRefused("STARLING_HTTP_TOKEN has no usable value", empty, "--hidden");
    assertRefused("absent does not exist", empty, "--http-token-file=" + folder.resolve("absent"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://ann:SH/OP@h:port",
        "ann:S@SHOP@h",
        "http://ann:a SHOP@h",
        "http://h/#token=SHOP",
        "htp://ann:SHOP/@h"
      })
  void aMalformedUrlIsNotEchoed(String url) {
    Run run = Run.of("nodes", "--url", url);
    assertEquals(2, run.exitCode());
    assertFalse(run.err().contains("OP"), run.err());
  }
}
