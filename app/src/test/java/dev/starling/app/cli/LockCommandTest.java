package dev.starling.app.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.app.Main;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Token;
import dev.starling.server.SwarmServer;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Lease;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.support.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs real commands under the locks of a real node. */
@Tag("full")
class LockCommandTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** Ignores SIGTERM, and has an orphan in another process group. Notes both process ids. */
  private static final String STUBBORN =
      "trap '' TERM; (set -m; sleep 300 & echo $! >new); echo $$ >>new; mv new pids; sleep 300";

  private static Swarm swarm;
  private static SwarmServer server;

  @TempDir private Path folder;

  @BeforeAll
  static void start() throws Exception {
    swarm =
        Swarm.builder()
            .quorum(Quorum.ONE)
            .name("locks@127.0.0.1")
            .cookie("x")
            .epmd(EpmdMode.NONE)
            .start();
    server = SwarmServer.builder(swarm).http("127.0.0.1:0").start();
    swarm.lock("first").acquire(PATIENCE).close();
  }

  @AfterAll
  static void stop() {
    server.close();
    swarm.close();
  }

  private String[] arguments(String url, String options, String script) {
    List<String> all = new ArrayList<>(List.of("lock", "--url", url));
    all.addAll(List.of(options.split(" ", -1)));
    all.addAll(List.of("--", "bash", "-c", "cd \"$0\"; " + script, folder.toString()));
    return all.toArray(String[]::new);
  }

  private Run lock(String options, String script) {
    return Run.of(arguments(server.url().toString(), options, script));
  }

  @Test
  void runsTheCommandWithTheTokenAndHoldsTheLockUntilItsChildrenHaveEnded() throws Exception {
    Run run = lock("a/ü", "(sleep 0.3; echo $STARLING_LOCK_TOKEN >token) & exit 42");
    assertEquals(new Run(42, "", ""), run);
    Token token = Token.parse(Files.readString(folder.resolve("token")).strip());
    try (Lease next = swarm.lock("a/ü").tryAcquire().orElseThrow()) {
      assertTrue(next.token().compareTo(token) > 0);
    }
    Map<String, String> inCommand = Map.of("STARLING_LOCK_TOKEN", token.toString());
    assertEquals("", Run.with(inCommand, "locks", "--url", server.url().toString()).err());
  }

  @Test
  void aTakenLockIsRefusedOrWaitedFor() throws Exception {
    CompletableFuture<Run> waiting;
    try (Lease ignored = swarm.lock("taken").ownedBy("the test").acquire(PATIENCE)) {
      waiting = CompletableFuture.supplyAsync(() -> lock("taken --wait 1m", "touch waited"));
      Run refused = lock("taken --wait 200ms", "touch refused");
      assertEquals(75, refused.exitCode());
      assertTrue(refused.err().contains("is held by locks@127.0.0.1 (the test)"), refused.err());
      assertFalse(Files.exists(folder.resolve("waited")));
    }
    assertEquals(0, waiting.get(1, TimeUnit.MINUTES).exitCode());
    assertTrue(Files.exists(folder.resolve("waited")));
    assertFalse(Files.exists(folder.resolve("refused")));
  }

  @Test
  void keepsTheMinimumAndEnforcesTheMaximum() {
    assertEquals(0, lock("hourly --at-least 1h --owner cron", "true").exitCode());
    assertEquals(75, lock("hourly", "true").exitCode());
    String list = Run.of("locks", "--url", server.url().toString()).out();
    assertTrue(list.matches("(?s).*hourly +at minimum +3\\d+ s +locks@127.0.0.1 +cron.*"), list);

    Run slow = lock("slow --at-most 100ms", "sleep 300");
    assertEquals(76, slow.exitCode());
    assertTrue(slow.err().contains("--at-most is over"), slow.err());
    assertEquals(0, lock("slow", "true").exitCode());
  }

  @Test
  void allProcessesHaveEndedWhenTheLockOfAHolderThatIsCutOffPassesOn() throws Exception {
    try (TcpProxy proxy = new TcpProxy(server.port())) {
      CompletableFuture<Run> run =
          CompletableFuture.supplyAsync(
              () -> Run.of(arguments(proxy.url(), "cut --ttl 8s", STUBBORN)));
      List<String> pids = awaitProcesses();
      proxy.refuse();
      assertEndedWhenFree("cut", pids);
      assertEquals(76, run.get(1, TimeUnit.MINUTES).exitCode());
      assertTrue(run.join().err().contains("the lock cannot be renewed"), run.join().err());
    }
  }

  @Test
  void theProcessesEndAlsoIfThisProgramIsSuspendedOrKilled() throws Exception {
    List<Process> programs = new ArrayList<>();
    try {
      programs.add(program("killed --ttl 8s", STUBBORN));
      List<String> ofKilled = awaitProcesses();
      programs.add(program("suspended --ttl 8s", STUBBORN));
      List<String> ofSuspended = awaitProcesses();
      send("KILL", programs.get(0));
      send("STOP", programs.get(1));
      assertEndedWhenFree("suspended", ofSuspended);
      assertEndedWhenFree("killed", ofKilled);
    } finally {
      programs.forEach(Process::destroyForcibly);
    }
  }

  @Test
  void signalsArePassedOnAndTheLockIsReleasedAfterwards() throws Exception {
    Process program =
        program(
            "signals",
            "trap 'touch hup' HUP; trap 'exit 7' TERM; touch ready;"
                + " for i in {1..3000}; do sleep 0.1; done");
    try {
      Await.until("the command runs", () -> Files.exists(folder.resolve("ready")));
      send("HUP", program);
      Await.until("it has the signal", () -> Files.exists(folder.resolve("hup")));
      send("TERM", program);
      assertTrue(program.waitFor(1, TimeUnit.MINUTES));
      assertEquals(7, program.exitValue());
      swarm.lock("signals").tryAcquire().orElseThrow().close();
    } finally {
      program.destroyForcibly();
    }
  }

  @Test
  void theLockOfAHolderThatIsGoneIsReleasedByItsToken() throws Exception {
    String url = server.url().toString();
    String token = swarm.lock("a/b").atMost(Duration.ofHours(12)).acquire(PATIENCE).token() + "";
    assertTrue(Run.of("locks", "--url", url).out().contains(token));
    Run other = Run.of("locks", "release", "a/b", "--token", "1.1.x@h", "--url", url);
    assertTrue(other.exitCode() == 1 && other.err().contains("not taken with"), other.err());
    assertEquals(2, Run.of("locks", "release", "a/b", "--url", url).exitCode());

    Map<String, String> secret = Map.of("STARLING_TOKEN", "secret");
    Run freed = Run.with(secret, "locks", "release", "a/b", "--token", token, "--url", url);
    assertTrue(freed.exitCode() == 0 && freed.err().startsWith("warning: "), freed.err());
    swarm.lock("a/b").tryAcquire().orElseThrow().close();
  }

  @Test
  @Tag("long")
  void aLongWaitKeepsItsPlaceInTheQueue() throws Exception {
    CompletableFuture<Run> earlier;
    CompletableFuture<Lease> later;
    try (Lease ignored = swarm.lock("queue").acquire(PATIENCE)) {
      earlier = CompletableFuture.supplyAsync(() -> lock("queue --wait 5m", "touch first"));
      Await.until("the command waits", () -> swarm.gauges().getOrDefault("locks_waiting", 0L) == 1);
      later = swarm.lock("queue").acquireAsync(Duration.ofMinutes(5));
      Thread.sleep(62_000);
    }
    try (Lease ignored = later.join()) {
      assertTrue(Files.exists(folder.resolve("first")));
    }
    assertEquals(0, earlier.join().exitCode());
  }

  @Test
  void theCommandHasTheLocaleAndTheFolderOfItsCaller() throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Path starter = folder.resolve("java");
    Files.writeString(
        starter,
        """
        #!/bin/bash
        options=()
        while [ "$1" != -jar ]; do options+=("$1"); shift; done
        exec '%s' "${options[@]}" -cp '%s' %s "${@:3}"
        """
            .formatted(java, System.getProperty("java.class.path"), Main.class.getName()));
    assertTrue(starter.toFile().setExecutable(true));
    assertEquals("unset", launch(starter, "unset LC_ALL LC_CTYPE LANG"));
    assertEquals("C", launch(starter, "export LC_ALL=C"));
    String refused = launch(starter, "cd \"$(mktemp -d)\" && rmdir \"$PWD\"");
    assertTrue(refused.contains("the current folder was deleted"), refused);
  }

  private String launch(Path java, String first) throws Exception {
    String script = ". ../deploy/launch.sh && " + first + " && launch \"$@\"";
    List<String> command =
        new ArrayList<>(List.of("bash", "-c", script, "test", java.toString(), "jar", "archive"));
    command.addAll(List.of(arguments(server.url().toString(), "place", "echo ${LC_ALL-unset}")));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return output.lines().reduce("", (earlier, last) -> last);
  }

  @Test
  void badArgumentsAreNamed() {
    assertEquals(2, Run.of("lock", "name").exitCode());
    assertTrue(lock("a --ttl 10ms", "true").err().contains("--ttl must be 1s to 168h"));
    assertEquals(2, lock("a --at-least 2s --at-most 1s", "true").exitCode());
    assertEquals(1, lock("x".repeat(129), "true").exitCode());
  }

  private Process program(String options, String script) throws IOException {
    // Under nohup, the program would inherit that SIGHUP is ignored.
    List<String> command = new ArrayList<>(List.of("env", "--default-signal=HUP"));
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp"));
    command.addAll(List.of(System.getProperty("java.class.path"), Main.class.getName()));
    command.addAll(List.of(arguments(server.url().toString(), options, script)));
    return new ProcessBuilder(command).start();
  }

  private static void send(String signal, Process process) throws Exception {
    assertEquals(
        0,
        new ProcessBuilder("sh", "-c", "kill -" + signal + " " + process.pid()).start().waitFor());
  }

  private List<String> awaitProcesses() throws Exception {
    Path file = folder.resolve("pids");
    Await.until("the command runs", () -> Files.exists(file));
    List<String> pids = Files.readAllLines(file);
    Files.delete(file);
    assertEquals(2, pids.stream().filter(LockCommandTest::runs).count());
    return pids;
  }

  private static void assertEndedWhenFree(String lock, List<String> pids) throws Exception {
    try (Lease ignored = swarm.lock(lock).acquire(PATIENCE)) {
      assertEquals(List.of(), pids.stream().filter(LockCommandTest::runs).toList());
    }
  }

  /** Unlike {@link ProcessHandle#isAlive}, this is false for a zombie. */
  private static boolean runs(String pid) {
    try {
      return !Files.readString(Path.of("/proc", pid, "stat")).contains(") Z ");
    } catch (IOException e) {
      return false;
    }
  }
}
