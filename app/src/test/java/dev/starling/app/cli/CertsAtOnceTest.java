package dev.starling.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.Main;
import dev.starling.erldist.certificate.PrivateAuthority;
import dev.starling.erldist.internal.DirectoryLock;
import dev.starling.erldist.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Several runs of {@code starling certs} in one directory. */
@Tag("full")
@Timeout(120)
class CertsAtOnceTest {
  @TempDir Path certs;
  private final List<Process> processes = new ArrayList<>();

  /** Holds the lock of a directory until it is killed. */
  static final class Holder {
    private Holder() {}

    public static void main(String[] arguments) throws IOException {
      DirectoryLock lock = DirectoryLock.take(Path.of(arguments[0]), System.out::println);
      try (lock) {
        System.out.println("holds");
        System.in.readAllBytes();
      }
    }
  }

  @AfterEach
  void endProcesses() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
  }

  private Process start(Class<?> main, String... words) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of("-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path")));
    command.add(main.getName());
    command.addAll(List.of(words));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    processes.add(process);
    return process;
  }

  private static void awaitLine(Process process, String text) {
    assertTrue(process.inputReader(UTF_8).lines().anyMatch(line -> line.contains(text)), text);
  }

  private String[] words(String... more) {
    return Stream.concat(Stream.of("certs", "--dir=" + certs), Stream.of(more))
        .toArray(String[]::new);
  }

  private Run succeed(String... more) {
    Run run = Run.of(words(more));
    assertEquals(0, run.exitCode(), run.err());
    return run;
  }

  private long revoked() {
    return succeed("--list").out().lines().filter(line -> line.contains("revoked")).count();
  }

  @Test
  void processesWaitForAHolderUntilItIsKilledAndLoseNoRevocation() throws Exception {
    for (int round = 0; round < 2; round++) {
      List<String> names = List.of("a" + round + "@f", "b" + round + "@f", "c" + round + "@f");
      succeed(names.toArray(String[]::new));
      Process holder = start(Holder.class, certs.toString());
      awaitLine(holder, "holds");
      List<Process> runs = new ArrayList<>();
      for (String name : names) {
        runs.add(start(Main.class, words("--revoke", name)));
      }
      runs.forEach(run -> awaitLine(run, "waiting for another run"));
      assertEquals(3L * round, revoked(), "--list does not wait");

      holder.destroyForcibly();
      for (Process run : runs) {
        assertEquals(0, run.waitFor());
      }
      assertEquals(3L * round + 3, revoked());
      assertFalse(Files.exists(certs.resolve(".lock")));
    }
  }

  @Test
  void aRunThatStillReadsItsNamesBlocksNobody() throws Exception {
    Process reading = start(Main.class, words("--revoke", "--names-from", "-"));
    // More than a pipe holds, so that the run has begun to read when this returns.
    reading.getOutputStream().write("# none\n".repeat(100_000).getBytes(UTF_8));
    assertEquals("", succeed("a@f").err());
    reading.getOutputStream().write("a@f\n".getBytes(UTF_8));
    reading.getOutputStream().close();
    assertEquals(0, reading.waitFor());
    assertEquals(1, revoked());
  }

  @Test
  void threadsMakeOneAuthorityAndLoseNoRevocation() throws Exception {
    List<Callable<Path>> tasks =
        IntStream.range(0, 8)
            .<Callable<Path>>mapToObj(i ->
                () -> {
                  PrivateAuthority authority = PrivateAuthority.open(certs);
                  authority.issue(i + "@f", List.of(), Duration.ofDays(1));
                  authority.revoke(i + "@f");
                  return authority.certificate();
                })
            .toList();
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      for (Future<Path> each : threads.invokeAll(tasks)) {
        assertEquals(
            8, PemFiles.revocationLists(each.get()).get(0).getRevokedCertificates().size());
      }
    } finally {
      threads.shutdown();
    }
  }

  @Test
  void keepsALockFileThatItHasNotMade() throws IOException {
    Path file = certs.resolve(".lock");
    for (String content : List.of("", "4711\n")) {
      Files.writeString(file, content);
      assertEquals("", succeed(content.length() + "@f").err());
      assertEquals("", succeed("--revoke", content.length() + "@f").err());
      assertEquals(content, Files.readString(file));
    }
  }

  @Test
  void withoutALockItWarnsOnceAndGoesOn() throws IOException {
    Files.createDirectory(certs.resolve(".lock"));
    for (Run run : List.of(succeed("a@f", "b@f"), succeed("--revoke", "a@f", "b@f"))) {
      assertTrue(run.err().matches(".*warning: .* cannot be locked .*\\R"), run.err());
    }
    assertEquals(2, revoked());
  }
}
