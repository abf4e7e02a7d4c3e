package dev.starling.app.crypto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.internal.FirstTlsCaller;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Provider;
import java.security.Security;
import java.security.Signature;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Decides on the provider in a JVM of its own, and compares its whole output. */
@Tag("slow")
@EnabledOnOs(
    value = OS.LINUX,
    architectures = {"amd64", "aarch64"})
class NativeCryptoTest {
  private static final Path SHIPPED = NativeCrypto.shippedFolder();
  private static final String FALLBACK =
      "INFO TLS uses the slower signatures of the JDK, because the native library does not load: ";

  @TempDir Path directory;

  /** Prints who signs after two callers have come. */
  static final class Program {
    public static void main(String[] arguments)
        throws GeneralSecurityException, InterruptedException {
      if (Boolean.getBoolean("configured")) {
        Security.insertProviderAt(new Configured(), 1);
      }
      NativeCrypto.useForCallers(() -> Path.of(arguments[0]));
      FirstTlsCaller.handleCaller();
      FirstTlsCaller.handleCaller();
      for (Thread thread : Thread.getAllStackTraces().keySet()) {
        if (thread.getName().equals("native-crypto")) {
          thread.join();
        }
      }
      System.err.println(Signature.getInstance("SHA384withECDSA").getProvider().getName());
    }
  }

  /** Stands for a FIPS module. */
  private static final class Configured extends Provider {
    private static final long serialVersionUID = 1;

    Configured() {
      super("Module", "1", "");
      putService(
          new Service(this, "Signature", "SHA384withECDSA", "", null, null) {
            @Override
            public Object newInstance(Object unused) {
              return new EcdsaSignature(jdk(), jdk());
            }
          });
    }

    private static Signature jdk() {
      try {
        return Signature.getInstance("SHA384withECDSA", EcdsaProvider.JDK);
      } catch (GeneralSecurityException e) {
        throw new AssertionError(e);
      }
    }
  }

  @Test
  void needsNoTemporaryFolder() throws IOException {
    List<String> lines =
        run(SHIPPED, "-Djava.io.tmpdir=" + Files.createFile(directory.resolve("f")));
    assertTrue(lines.get(0).startsWith("INFO TLS uses the native signatures"), lines::toString);
    assertEquals(List.of("StarlingEcdsa"), lines.subList(1, lines.size()));
  }

  @Test
  void thePropertyTurnsItOff() throws IOException {
    assertEquals(List.of("SunEC"), run(SHIPPED, "-Ddev.starling.tls.nativeCrypto=false"));
  }

  @Test
  void aConfiguredProviderStays() throws IOException {
    assertEquals(
        List.of("INFO TLS uses the signatures of the configured provider Module", "Module"),
        run(SHIPPED, "-Dconfigured=true"));
  }

  @Test
  void withoutTheFolderTheJdkSigns() throws IOException {
    assertFallsBack("there is no " + directory);
  }

  @Test
  void withALibraryThatTheSystemRefusesTheJdkSigns() throws IOException {
    try (Stream<Path> files = Files.walk(SHIPPED)) {
      for (Path file :
          files.filter(it -> SHIPPED.relativize(it).toString().startsWith("linux")).toList()) {
        // Each platform gets the files of the other.
        String name = SHIPPED.relativize(file).toString();
        Files.copy(
            file,
            directory.resolve(
                name.startsWith("linux-x86_64")
                    ? name.replace("linux-x86_64", "linux-aarch_64")
                    : name.replace("linux-aarch_64", "linux-x86_64")));
      }
    }
    assertFallsBack("libamazonCorrettoCryptoProvider.so");
  }

  private void assertFallsBack(String reason) throws IOException {
    List<String> lines = run(directory, "-Dconfigured=false");
    assertTrue(lines.get(0).startsWith(FALLBACK) && lines.get(0).contains(reason), lines::toString);
    assertEquals(List.of("SunEC"), lines.subList(1, lines.size()));
  }

  private static List<String> run(Path folder, String option) throws IOException {
    Process jvm =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-Duser.language=en",
                "-Djava.util.logging.SimpleFormatter.format=%4$s %5$s%6$s%n",
                option,
                "-cp",
                System.getProperty("java.class.path"),
                Program.class.getName(),
                folder.toString())
            .redirectErrorStream(true)
            .start();
    // Netty and some JVMs remark on the temporary folder by themselves.
    return jvm.inputReader()
        .lines()
        .filter(line -> !line.matches(".*(java.io.tmpdir|get the temporary directory).*"))
        .toList();
  }
}
