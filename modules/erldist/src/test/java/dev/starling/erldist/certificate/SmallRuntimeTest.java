package dev.starling.erldist.certificate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A runtime with only the modules that jlink takes for the library. */
@Tag("full")
final class SmallRuntimeTest {
  /** Reads a certificate and its key. */
  public static void main(String[] files) throws IOException {
    System.out.println(KeyPairWithChain.read(Path.of(files[0]), Path.of(files[1])));
  }

  @Test
  void aGoodKeyIsNotCalledDamaged(@TempDir Path folder) throws Exception {
    assumeTrue(Runtime.version().feature() < 22, "a JDK whose elliptic curves are a module");
    PrivateAuthority authority = PrivateAuthority.open(folder);
    authority.issue("a@localhost", List.of(), Duration.ofDays(1));

    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--limit-modules=java.base,java.logging,java.naming",
                "--class-path=" + System.getProperty("java.class.path"),
                SmallRuntimeTest.class.getName(),
                authority.certificate("a@localhost").toString(),
                authority.key("a@localhost").toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    process.waitFor();

    assertTrue(output.contains("add the module jdk.crypto.ec"), output);
    assertFalse(output.contains("damaged"), output);
  }
}
