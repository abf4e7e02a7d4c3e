package dev.starling.beam.launch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Command;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * How the program of an unpacked archive gets its class archive, with the tools of BusyBox. A
 * script stands in for Java, and the seconds of {@code sleep} are short. {@code
 * -Dstarling.bash=PATH} selects the bash.
 */
@Tag("full")
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class UnpackedArchiveTest {
  private static final Path SOURCES = Path.of("../..");
  private static final String TOOLS = "awk cat date df mkdir mv readlink rm touch";
  private static final String USED = "-XX:SharedArchiveFile=";

  /** A node runs until its input ends. The files "hold" and "broken" steer the warm-up. */
  private static final String JAVA =
      """
      case $* in
        *WarmUp)
          echo "warm-up nice=$(awk '{print $19}' /proc/$$/stat)$JAVA_TOOL_OPTIONS" >>"$TEST/log"
          while [ -e "$TEST/hold" ]; do sleep 1; done
          [ ! -e "$TEST/broken" ] || { echo the cause; exit 1; } ;;
        *AOTMode=create*) for each; do case $each in *AOTCache=*) echo x >"${each#*=}" ;; esac; done ;;
        *' node') echo $$; read -r line; exit 7 ;;
        *) echo "$@" ;;
      esac
      """;

  private final List<Process> nodes = new ArrayList<>();
  private Path folder;
  private Path app;

  @BeforeEach
  void unpack(@TempDir Path temporary) throws IOException {
    Optional<Path> found = installed("busybox");
    assumeTrue(found.isPresent(), "this package is missing: busybox");
    assumeTrue(Files.exists(Path.of("/proc/self/stat")), "the archive is for Linux");
    Path busybox = found.orElseThrow();
    folder = Files.createDirectory(temporary.toRealPath().resolve("my files"));
    for (String tool : TOOLS.split(" ", -1)) {
      program("bin/" + tool, "exec " + busybox + " " + tool + " \"$@\"");
    }
    // The BusyBox of Debian lacks them.
    for (String tool : List.of("cksum", "nice")) {
      program("bin/" + tool, "exec " + installed(tool).orElseThrow() + " \"$@\"");
    }
    String bash = System.getProperty("starling.bash", installed("bash").orElseThrow().toString());
    program("bin/bash", "exec " + bash + " \"$@\"");
    program("bin/sleep", "exec " + busybox + " usleep 50000");
    program("bin/sync", "[ -s \"$1\" ] && echo \"sync ${1##*/}\" >>\"$TEST/log\"");
    program("an archive/runtime/bin/java", JAVA);
    app = folder.resolve("an archive/app");
    copy("deploy/starling.sh", "an archive/bin/starling");
    copy("deploy/launch.sh", "an archive/app/launch.sh");
    copy("deploy/prepare.sh", "an archive/app/prepare.sh");
    copy("scripts/class-archive.sh", "an archive/app/class-archive.sh");
    write("an archive/app/starling-app.jar", "jar");
    write("an archive/app/lib/core.jar", "library");
    write("log", "");
    Files.createSymbolicLink(folder.resolve("bin/starling"), app.resolve("../bin/starling"));
  }

  @AfterEach
  void endProcesses() throws Exception {
    if (folder != null) {
      Files.deleteIfExists(folder.resolve("hold"));
      nodes.forEach(Process::destroyForcibly);
      awaitNoHelper();
    }
  }

  @Test
  void noCommandWaitsAndOneOfTwoNodesWritesAtLowPriority() throws Exception {
    write("hold", "");
    assertFalse(run("starling nodes").contains(USED));
    assertEquals(List.of(), helpers());

    Process first = node("JAVA_TOOL_OPTIONS=-Xms9g exec starling node");
    awaitWarmUps(1);
    node("exec starling node");
    assertFalse(run("starling nodes").contains(USED));
    assertEquals(0, first.children().count(), "a child of the JVM would become a zombie");
    Files.delete(folder.resolve("hold"));
    awaitNoHelper();

    assertEquals(List.of("warm-up nice=19", "sync new"), log());
    assertTrue(run("starling nodes").contains(USED + app.resolve(leftovers().get(0))));
    assertEquals(1, leftovers().size());
    first.getOutputStream().close();
    assertEquals(7, first.waitFor());
  }

  @Test
  void theWorkEndsWithAKilledNodeWhichIsNoFailure() throws Exception {
    write("hold", "");
    // Under nohup, the node would inherit that SIGHUP is ignored.
    String launcher =
        installed("env").orElseThrow()
            + " --default-signal=HUP "
            + installed("setsid").orElseThrow();
    int starts = 0;
    for (String kill : List.of("-KILL ", "-KILL -- -", "-TERM ", "-HUP -- -")) {
      Process node = node("exec " + launcher + " starling node");
      awaitWarmUps(++starts);
      run("bash -c 'kill " + kill + node.pid() + "'");
      awaitNoHelper();
      assertEquals(List.of(), leftovers(), kill);
    }
    Files.delete(folder.resolve("hold"));
    runNodeUntilHelperEnds();
    assertTrue(run("starling").contains(USED));
  }

  @Test
  void theWorkEndsWithANodeThatNobodyReaps() throws Exception {
    write("hold", "");
    Process parent = start("exec 4<&0; starling node <&4 & exec cat <&4");
    String node = parent.inputReader().readLine();
    awaitWarmUps(1);

    run("kill -KILL " + node);

    awaitNoHelper();
    assertTrue(Files.readString(Path.of("/proc", node, "stat")).contains(") Z "));
  }

  @Test
  void theHelperHoldsNoPipeOfTheNode() throws Exception {
    write("hold", "");
    program(
        "bin/sleep",
        "while [ -e \"$TEST/hold\" ]; do " + installed("sleep").orElseThrow() + " 1; done");

    String output = run("{ starling node 2>&1 5>&1; echo exit $?; } | cat");

    assertTrue(output.endsWith("exit 7\n"), output);
    assertNotEquals(List.of(), helpers());
  }

  @Test
  void aPowerCutLeavesNothingThatBlocksOrGrows() throws Exception {
    for (int boot = 0; boot < 2; boot++) {
      // The id now belongs to a process that runs.
      String work = ".preparing-" + ProcessHandle.current().pid() + "-1-boot" + boot;
      write("an archive/app/" + work + "/new", "half");
      write("an archive/app/starling-1.jsa.new-7.home/cookie", "");
      write("an archive/app/starling-app.jar", "version " + boot);

      runNodeUntilHelperEnds();

      assertEquals(1, leftovers().size(), leftovers().toString());
      assertTrue(run("starling").contains(USED));
    }
  }

  @Test
  void aFileThatIsNotOnTheDiskGetsNoName() throws Exception {
    program("bin/sync", "exit 1");

    runNodeUntilHelperEnds();

    assertFalse(run("starling").contains(USED));
  }

  @Test
  void anOutdatedArchiveIsNotUsedAndIsReplacedOnceWhateverTheClockSays() throws Exception {
    runNodeUntilHelperEnds();
    Instant future = Instant.now().plus(Duration.ofDays(9000));
    List<Callable<Path>> upgrades =
        List.of(
            () -> Files.setLastModifiedTime(app.resolve("lib/core.jar"), FileTime.from(future)),
            () -> Files.setLastModifiedTime(app.resolve("lib/core.jar"), FileTime.fromMillis(0)),
            () -> write("an archive/runtime/release", "JAVA_VERSION=25"),
            () -> write("an archive/app/starling-app.jar", "another jar"));
    for (Callable<Path> upgrade : upgrades) {
      long before = warmUps();
      upgrade.call();
      assertFalse(run("starling").contains(USED));

      runNodeUntilHelperEnds();
      runNodeUntilHelperEnds();

      assertEquals(before + 1, warmUps());
      assertTrue(run("starling").contains(USED));
      assertEquals(1, leftovers().size(), leftovers().toString());
    }
    assertFalse(run("mv 'an archive' moved && moved/bin/starling").contains(USED));
  }

  @Test
  void aFailureIsNotRepeatedUntilAnUpgrade() throws Exception {
    write("broken", "");
    for (int hour = 1; hour <= 2; hour++) {
      program("bin/date", "echo " + hour);
      runNodeUntilHelperEnds();
      assertEquals(3, warmUps());
    }
    assertFalse(run("starling").contains(USED));
    assertEquals("the cause\n", Files.readString(app.resolve(leftovers().get(0))));

    Files.delete(folder.resolve("broken"));
    write("an archive/app/starling-app.jar", "another jar");
    runNodeUntilHelperEnds();

    assertTrue(run("starling").contains(USED));
    assertEquals(1, leftovers().size());
  }

  @Test
  void anInstalledClassArchiveIsUsedAndAnEmptyOneTurnsItOff() throws Exception {
    for (String content : List.of("", "classes")) {
      write("an archive/app/starling.jsa", content);
      runNodeUntilHelperEnds();
      assertEquals(!content.isEmpty(), run("starling").contains(USED + app + "/starling.jsa"));
    }
    assertEquals(List.of(), log());
  }

  @Test
  void shortDiskOrMemorySkipsTheWorkForThisStartOnly() throws Exception {
    program("bin/df", "echo head; echo disk 900000 800000 100000 89% /");
    runNodeUntilHelperEnds();
    program("bin/df", "echo head; echo disk 900000 100000 800000 11% /");
    Files.writeString(
        app.resolve("prepare.sh"),
        Files.readString(app.resolve("prepare.sh")) + "has_memory() { false; }\n");
    runNodeUntilHelperEnds();
    assertEquals(List.of(), log());
    assertEquals(List.of(), leftovers());

    copy("deploy/prepare.sh", "an archive/app/prepare.sh");
    runNodeUntilHelperEnds();
    assertTrue(run("starling").contains(USED));
  }

  @Test
  void theWorkStopsIfMemoryRunsShortMeanwhile() throws Exception {
    write("hold", "");
    Files.writeString(
        app.resolve("prepare.sh"),
        Files.readString(app.resolve("prepare.sh")) + "has_memory() { [ $1 = 512 ]; }\n");

    runNodeUntilHelperEnds();

    assertEquals(3, leftovers().size());
    assertTrue(Files.readString(app.resolve(leftovers().get(0))).contains("memory ran short"));
  }

  @Test
  void memoryIsShortOnTheMachineOrInAnyControlGroupAbove() throws IOException {
    write("proc/self/cgroup", "4:memory:/a/b\n0::/a/b\n");
    write("proc/meminfo", "MemTotal: 9000000 kB\nMemAvailable: 500000 kB\n");
    assertFalse(hasMemory());
    write("proc/meminfo", "MemTotal: 9000000 kB\nMemAvailable: 600000 kB\n");
    assertTrue(hasMemory());

    for (String group : List.of("", "/a", "/a/b")) {
      for (String limit : List.of("max", "high", "limit_in_bytes")) {
        boolean old = limit.equals("limit_in_bytes");
        String files = "sys/fs/cgroup" + (old ? "/memory" : "") + group + "/memory.";
        write(files + limit, "1000000000\n");
        write(files + (old ? "usage_in_bytes" : "current"), "900000000\n");
        write(files + "stat", "anon 900000000\n");
        assertFalse(hasMemory(), files + limit);
        write(files + "stat", (old ? "total_" : "") + "inactive_file 800000000\n");
        assertTrue(hasMemory(), files + limit);
        write(files + limit, old ? "9223372036854771712\n" : "max\n");
      }
    }
  }

  @Test
  void theCacheKeepsOnlyTheArchivesOfOtherInstallationsThatExist() throws IOException {
    String[] owners = {"an archive", "an archive", "bin", "deleted"};
    for (int i = 0; i < owners.length; i++) {
      write("cache/starling-" + i + ".jsa", "x");
      write("cache/starling-" + i + ".jsa.owner", folder.resolve(owners[i]) + "\n");
    }

    String kept =
        withFunctions(
            "home=\"$PWD/an archive\" folder=cache archive=cache/starling-0.jsa;"
                + " remove_outdated; echo cache/*.jsa");

    assertEquals("cache/starling-0.jsa cache/starling-2.jsa\n", kept);
  }

  private boolean hasMemory() {
    return withFunctions("has_memory 512 .; echo $?").equals("0\n");
  }

  private String withFunctions(String commands) {
    return run("bash -c '. \"an archive/app/prepare.sh\"; " + commands + "'");
  }

  private void runNodeUntilHelperEnds() throws Exception {
    Process node = node("exec starling node");
    awaitNoHelper();
    node.getOutputStream().close();
    assertEquals(7, node.waitFor());
  }

  /** Returns when the JVM has taken the place of the launcher, which has printed nothing. */
  private Process node(String commands) throws IOException {
    Process node = start(commands);
    assertEquals(Long.toString(node.pid()), node.inputReader().readLine());
    return node;
  }

  private Process start(String commands) throws IOException {
    Process process = shell(commands).redirectErrorStream(true).start();
    nodes.add(process);
    return process;
  }

  private String run(String commands) {
    return Command.run(shell(commands), Duration.ofMinutes(1));
  }

  private ProcessBuilder shell(String commands) {
    ProcessBuilder shell = new ProcessBuilder("/bin/sh", "-c", commands).directory(folder.toFile());
    shell.environment().clear();
    shell.environment().put("PATH", folder.resolve("bin").toString());
    shell.environment().put("TEST", folder.toString());
    return shell;
  }

  /** Returns the running processes of this test that it did not start itself. */
  private List<ProcessHandle> helpers() {
    return ProcessHandle.allProcesses()
        .filter(process -> nodes.stream().noneMatch(node -> node.pid() == process.pid()))
        .filter(this::belongsToTest)
        .toList();
  }

  private boolean belongsToTest(ProcessHandle process) {
    try {
      byte[] environment = Files.readAllBytes(Path.of("/proc/" + process.pid() + "/environ"));
      return new String(environment, UTF_8).contains("TEST=" + folder);
    } catch (IOException endedOrForeign) {
      return false;
    }
  }

  private void awaitNoHelper() {
    // A process has no environment for a moment while it starts another program.
    int[] emptyInARow = {0};
    Await.until(
        "the end of the helper",
        Duration.ofMinutes(1),
        () -> {
          emptyInARow[0] = helpers().isEmpty() ? emptyInARow[0] + 1 : 0;
          return emptyInARow[0] >= 3;
        });
  }

  private void awaitWarmUps(int count) {
    Await.until("warm-up " + count, Duration.ofMinutes(1), () -> warmUps() == count);
  }

  private long warmUps() throws IOException {
    return log().stream().filter(line -> line.startsWith("warm-up")).count();
  }

  private List<String> log() throws IOException {
    return Files.readAllLines(folder.resolve("log"));
  }

  /** Returns the files that were not unpacked. */
  private List<String> leftovers() throws IOException {
    try (Stream<Path> files = Files.list(app)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> !name.matches("lib|.*\\.(sh|jar)"))
          .toList();
    }
  }

  private static Optional<Path> installed(String name) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
        .map(each -> Path.of(each, name).toAbsolutePath())
        .filter(Files::isExecutable)
        .findFirst();
  }

  private void copy(String source, String file) throws IOException {
    assertTrue(write(file, Files.readString(SOURCES.resolve(source))).toFile().setExecutable(true));
  }

  private void program(String file, String commands) throws IOException {
    assertTrue(write(file, "#!/bin/sh\n" + commands).toFile().setExecutable(true));
  }

  private Path write(String name, String text) throws IOException {
    Path file = folder.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }
}
