package dev.starling.app.cli;

import static dev.starling.app.cli.ServedSwarm.done;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import dev.starling.app.Main;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups in pipes, devices and gzip, and commands that a signal ends. */
@Tag("slow")
class BackupStreamsTest {
  /** The text output of commands would escape these characters. */
  private static final String KEY = "\u0085\u202e";

  @TempDir private Path folder;
  private ServedSwarm node;

  @BeforeEach
  void start() throws Exception {
    node = new ServedSwarm();
    node.put("prices", KEY, 10);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  /** Starts a script in the folder, in which "$@" stands for the program. */
  private Process start(String url, String script) throws IOException {
    ProcessBuilder shell =
        new ProcessBuilder(
            "bash",
            "-eo",
            "pipefail",
            "-c",
            script,
            "bash",
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            Main.class.getName());
    shell.environment().put("STARLING_URL", url);
    return shell.directory(folder.toFile()).start();
  }

  private static Run end(Process process) throws Exception {
    try {
      assertTrue(process.waitFor(2, TimeUnit.MINUTES), "the script has not ended");
      return new Run(
          process.exitValue(),
          new String(process.getInputStream().readAllBytes(), UTF_8),
          new String(process.getErrorStream().readAllBytes(), UTF_8));
    } finally {
      process.destroyForcibly();
    }
  }

  private Run shell(String script) throws Exception {
    return end(start(node.server.url().toString(), script));
  }

  private String path(String name) {
    return folder.resolve(name).toString();
  }

  private List<String> files() {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private byte[] saved() throws IOException {
    assertEquals(0, node.run("backup", path("saved")).exitCode());
    return Files.readAllBytes(folder.resolve("saved"));
  }

  private static byte[] gzip(byte[] plain) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(packed)) {
      out.write(plain);
    }
    return packed.toByteArray();
  }

  private static void assertFails(String cause, Run run) {
    assertEquals(1, run.exitCode(), run.toString());
    assertTrue(run.err().contains(cause), run.err());
  }

  @Test
  void aBackupGoesThroughGzipAndBack() throws Exception {
    Run backup = shell("\"$@\" backup - | gzip >night.gz");
    assertEquals(0, backup.exitCode(), backup.err());
    assertTrue(
        backup.err().endsWith("1 entries of shop@127.0.0.1 to standard output\n"), backup.err());
    assertEquals(List.of("night.gz"), files());
    done(node.map("prices").remove(KEY));

    Run restore = shell("cat night.gz | \"$@\" restore -");
    assertEquals("restored 1 values; 0 were there already\n", restore.out(), restore.err());
    assertFalse(restore.err().contains("interrupted"), restore.err());
    assertEquals(Map.of(KEY, 10), node.map("prices").entries());
  }

  @Test
  @Tag("full")
  void linksToDescriptorsStayLinks() throws Exception {
    Run run =
        shell(
            """
            ln -s /dev/fd/1 out; ln -s /dev/fd/2 err
            "$@" backup out >redirected
            "$@" inspect - <redirected
            "$@" backup err 2>refusal || true
            test -L out; test -L err
            """);
    assertEquals(0, run.exitCode(), run.err());
    assertTrue(run.out().contains("its checksum is correct"), run.out());
    assertTrue(Files.readString(folder.resolve("refusal")).contains("name the file itself"));
  }

  @Test
  void aNamedPipeStaysAPipe() throws Exception {
    assertEquals(0, shell("mkfifo pipe; ln -s pipe link").exitCode());
    for (String name : List.of("pipe", "link")) {
      Process reader = start("", "cat pipe >copy");
      try {
        assertEquals(0, node.run("backup", path(name)).exitCode());
        assertEquals(0, shell("test -p pipe; test -L link").exitCode());
      } finally {
        end(reader);
      }
      assertEquals(0, Run.of("inspect", path("copy")).exitCode());
    }
  }

  @Test
  void aLinkToAFileIsReplacedAndDotSlashNamesAFile() throws Exception {
    Path earlier = Files.writeString(folder.resolve("earlier"), "last night");
    Path link = Files.createSymbolicLink(folder.resolve("-"), earlier);
    assertEquals(0, node.run("backup", path("./-")).exitCode());
    assertFalse(Files.isSymbolicLink(link));
    assertEquals("last night", Files.readString(earlier));
    assertEquals(0, Run.of("inspect", path("./-")).exitCode());
  }

  @Test
  void aCharacterDeviceIsWrittenAndABlockDeviceRefused() throws Exception {
    // The numbers are those of /dev/null and /dev/full, and of no disk.
    Run made =
        shell(
            "[ $(uname) = Linux ]; mknod null c 1 3; mknod full c 1 7; mknod disk b 0 0; : >null");
    assumeTrue(made.exitCode() == 0, "needs Linux, and the right to create and open devices");
    assertEquals(0, node.run("backup", path("null")).exitCode());
    assertFails("has not received a usable backup", node.run("backup", path("full")));
    assertFails("is a block device", node.run("backup", path("disk")));
    assertEquals(0, shell("test -c null; test -c full; test -b disk").exitCode());
  }

  @Test
  void aResponseThatEndsEarlyOrIsDamagedFailsInAStream() throws Exception {
    String whole = new String(saved(), UTF_8).replace(KEY, "k");
    String cut = whole.substring(0, whole.lastIndexOf('{'));
    assertEquals(0, shell("mkfifo pipe").exitCode());
    String head = "HTTP/1.1 200 OK\r\nStarling-Api: 1\r\nContent-Length: %d\r\n\r\n%s";
    for (var answer :
        Map.of(
                "broke off", head.formatted(whole.length(), cut),
                "is incomplete", head.formatted(cut.length(), cut),
                "checksum is wrong", head.formatted(whole.length(), whole))
            .entrySet()) {
      Process reader = start("", "cat pipe");
      try (FixedResponseServer server = new FixedResponseServer(answer.getValue())) {
        assertFails(answer.getKey(), Run.of("backup", path("pipe"), "--url", server.url()));
      } finally {
        end(reader);
      }
    }
  }

  @Test
  void damagedGzipChangesNothing() throws Exception {
    byte[] plain = saved();
    byte[] packed = gzip(plain);
    byte[] wrongTrailer = packed.clone();
    wrongTrailer[packed.length - 6] ^= 1;
    Map<String, byte[]> damaged =
        Map.of(
            "has damaged gzip data", wrongTrailer,
            "gzip data end too early", Arrays.copyOf(packed, packed.length - 4),
            "is incomplete", Arrays.copyOf(packed, 2),
            "checksum is wrong",
                gzip(new String(plain, UTF_8).replace("prices", "prizes").getBytes(UTF_8)),
            "is no backup", new byte[0]);
    done(node.map("prices").remove(KEY));
    for (var each : damaged.entrySet()) {
      String file = Files.write(folder.resolve("damaged"), each.getValue()).toString();
      assertFails(each.getKey(), Run.of("inspect", file));
      assertFails(each.getKey(), node.run("restore", file));
      assertEquals(Map.of(), node.map("prices").entries());
    }
  }

  @Test
  void gzipInSeveralMembersIsReadFromAPipe() throws Exception {
    saved();
    assertEquals(0, shell("mkfifo pipe").exitCode());
    Process writer =
        start("", "(head -n 1 saved | gzip; sleep 0.2; tail -n +2 saved | gzip) >pipe");
    Run run = Run.of("inspect", path("pipe"));
    assertEquals(0, run.exitCode(), run.err());
    assertEquals(0, end(writer).exitCode());
  }

  @Test
  @Tag("full")
  void anInterruptedBackupLeavesOnlyTheEarlierFile() throws Exception {
    Files.writeString(folder.resolve("saved"), "last night");
    try (StalledNode stalled = new StalledNode()) {
      Process backup = start(stalled.url(), "exec \"$@\" backup saved");
      stalled.awaitRequest();
      assertEquals(2, files().size());
      assertEquals(143, interrupt(backup).exitCode());
    }
    assertEquals(List.of("saved"), files());
    assertEquals("last night", Files.readString(folder.resolve("saved")));
  }

  @Test
  @Tag("full")
  void anInterruptedRestoreSaysWhetherTheNodeGoesOn() throws Exception {
    byte[] saved = saved();
    try (StalledNode stalled = new StalledNode()) {
      Process restore = start(stalled.url(), "exec \"$@\" restore saved");
      stalled.awaitRequest();
      assertTrue(stalled.received.await(1, TimeUnit.MINUTES));
      String err = interrupt(restore).err();
      assertTrue(err.contains("does not stop the restore"), err);
    }
    try (StalledNode stalled = new StalledNode()) {
      Process restore = start(stalled.url(), "exec \"$@\" restore -");
      restore.getOutputStream().write(saved);
      restore.getOutputStream().write(new byte[1 << 18]); // Fills the buffers of the command.
      restore.getOutputStream().flush();
      stalled.awaitRequest();
      String err = interrupt(restore).err();
      assertTrue(err.contains("nothing was restored"), err);
      assertEquals(1, stalled.received.getCount());
    }
  }

  /** Sends SIGTERM, which a JVM treats like Ctrl-C. A background job may ignore SIGINT. */
  private static Run interrupt(Process process) throws Exception {
    process.toHandle().destroy();
    return end(process);
  }

  /** Reads a request for a backup or restore, and never answers it. */
  private static final class StalledNode implements AutoCloseable {
    final CountDownLatch received = new CountDownLatch(1);

    private final CompletableFuture<Boolean> requested = new CompletableFuture<>();
    private final HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    StalledNode() throws IOException {
      server.createContext(
          "/",
          exchange -> {
            if (exchange.getRequestMethod().equals("OPTIONS")) {
              exchange.getResponseHeaders().set("Starling-Api", "1");
              exchange.sendResponseHeaders(204, -1);
              exchange.close();
            } else {
              requested.complete(true);
              exchange.getRequestBody().readAllBytes();
              received.countDown();
            }
          });
      server.start();
    }

    String url() {
      return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    void awaitRequest() throws Exception {
      requested.get(1, TimeUnit.MINUTES);
    }

    @Override
    public void close() {
      server.stop(0);
    }
  }
}
