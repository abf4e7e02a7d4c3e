package dev.starling.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who can use the API of a node that was given no token. */
@Tag("full")
final class LocalUsersTest {
  private static final List<String> ROOT = List.of();
  private static final List<String> STRANGER =
      List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups");

  /** May read the classes of this build, wherever they are. */
  private static final List<String> SERVICE =
      List.of(
          "setpriv",
          "--reuid=10001",
          "--regid=10001",
          "--clear-groups",
          "--inh-caps=+dac_override",
          "--ambient-caps=+dac_override");

  /** Hides the tables of sockets from one process, as if it ran on another system than Linux. */
  private static final List<String> WITHOUT_TABLES =
      List.of("unshare", "-m", "sh", "-c", "mount -t tmpfs none /proc/$$/net && exec \"$@\"", "sh");

  @TempDir Path home;

  @BeforeEach
  void requireRoot() throws Exception {
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/setpriv")), "setpriv is missing");
    assumeTrue(run(SERVICE, "echo", "ok").equals("ok\n"), "only root can act as other users");
    assumeTrue(run(ROOT, "sh", "-c", "command -v curl").startsWith("/"), "curl is missing");
  }

  @Test
  void onlyRootAndTheUserOfTheNodeAreServed() throws Exception {
    Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwxrwxrwx"));
    try (SmallJvm node = SmallJvm.node(home, SERVICE)) {
      String url = node.fact("http");
      String entry = url + "/api/v1/maps/wages/ann";
      assertEquals("204", status(SERVICE, "-XPUT", "-d3000", entry));
      for (String path : List.of("/api/v1/maps/wages/ann", "/api/v1/backup", "/api/v1/events")) {
        assertEquals("403", status(STRANGER, url + path), path);
      }
      assertEquals("403", status(STRANGER, "-XDELETE", entry));
      // Linux lists a socket as that of root once its client has closed it.
      String hasty =
          "for i in {1..20}; do printf 'DELETE /api/v1/maps/wages/ann HTTP/1.1\\r\\nHost: localhost\\r\\n\\r\\n' >/dev/tcp/127.0.0.1/$0; done";
      assertEquals("", run(STRANGER, "bash", "-c", hasty, "" + URI.create(url).getPort()));
      for (String path : List.of("/", "/health/live", "/metrics")) {
        assertEquals("200", status(STRANGER, url + path), path);
      }
      assertEquals("200", status(ROOT, entry));
      assertFalse(Files.exists(home.resolve(".starling")) || node.output().contains("#token"));
    }
  }

  @Test
  void aNodeThatCannotTellUsersMakesATokenThatItsUsersCommandsRead() throws Exception {
    assumeTrue(run(WITHOUT_TABLES, "echo", "ok").equals("ok\n"), "unshare -m does not work");
    try (SmallJvm node = SmallJvm.node(home, WITHOUT_TABLES)) {
      String url = node.fact("http");
      Path file = home.resolve(".starling/127.0.0.1-" + URI.create(url).getPort() + ".token");
      String token = Files.readString(file);
      assertEquals(url + "/#token=" + token, node.fact("dashboard"));
      assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
      assertEquals("401", status(ROOT, url + "/api/v1/node"));
      assertEquals(
          "200", status(STRANGER, "-HAuthorization: Bearer " + token, url + "/api/v1/node"));
      assertEquals("200", status(STRANGER, url + "/metrics"));
      for (String same : List.of(url, url.replace("127.0.0.1", "localhost"))) {
        try (SmallJvm command = new SmallJvm(home, ROOT, "topology", "--url", same)) {
          assertEquals(0, command.exitCode(), command.output());
        }
      }
      Run ofOther = Run.of("topology", "--url", url);
      assertTrue(ofOther.err().contains("~/.starling/" + file.getFileName()), ofOther.err());
      node.stop();
      assertFalse(Files.exists(file));
    }
  }

  @Test
  void aNodeWhoseUserStandsForAllUnmappedOnesAsksForItsToken() throws Exception {
    List<String> nobody = List.of("unshare", "-U", "--map-user=65534", "--map-group=65534");
    assumeTrue(run(nobody, "echo", "ok").equals("ok\n"), "unshare -U does not work");
    try (SmallJvm node = SmallJvm.node(home, nobody)) {
      String url = node.fact("http");
      assertEquals("401", status(SERVICE, url + "/api/v1/backup"));
      try (SmallJvm command = new SmallJvm(home, nobody, "topology", "--url", url)) {
        assertEquals(0, command.exitCode(), command.output());
      }
    }
  }

  private static String status(List<String> user, String... arguments) throws Exception {
    List<String> curl = new ArrayList<>(user);
    curl.addAll(List.of("curl", "-qs", "--noproxy", "*", "-m30", "-o/dev/null", "-w%{http_code}"));
    return run(curl, arguments);
  }

  private static String run(List<String> prefix, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(prefix);
    command.addAll(List.of(arguments));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    process.waitFor();
    return output;
  }
}
