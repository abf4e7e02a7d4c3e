package dev.starling.beam.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.starling.beam.support.Command;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The launchers and {@code ./test} on a system with only the tools of POSIX, which BusyBox
 * provides. Scripts stand in for Java and Maven. {@code -Dstarling.bash=PATH} selects the bash.
 */
@Tag("full")
class PortableScriptsTest {
  private static final Path SOURCES = Path.of("../..");
  private static final List<String> SCRIPTS =
      List.of(
          "starling",
          "test",
          "deploy/launch.sh",
          "deploy/prepare.sh",
          "deploy/starling.sh",
          "docs/internals/protocols/model/check.sh",
          "lint/run",
          "scripts/class-archive.sh",
          "scripts/isolated/bin/java",
          "scripts/long-tests.sh",
          "scripts/maven/mvn",
          "scripts/queues.sh",
          "scripts/release-list.sh",
          "scripts/run-job.sh",
          "scripts/run-tests.sh",
          "scripts/subjects.sh",
          "scripts/toolchain.sh",
          "tests/subjects.txt");
  private static final String TOOLS =
      "awk cat date dirname env find grep id mkdir mv readlink rm sed sleep sort tail tee touch xargs";

  /** What BusyBox or a new bash accepts, but POSIX or bash 3.2 does not. */
  private static final Pattern NOT_PORTABLE =
      Pattern.compile(
          "readlink -|sed -i|grep -\\w*[aoPr]| -(quit|delete|mmin|maxdepth|printf)\\b|sleep 0\\."
              + "|mapfile|readarray|(declare|local) -[Agn]|wait -n|&>>|\\|&|;;&|\\$\\{\\w+(,|\\^|@[A-Z])"
              + "|\\[-1]|BASHPID|EPOCHSECONDS");

  private static final String JAVA =
      """
      case $* in
        -version) echo 'openjdk version "25.0.1"' >&2 ;;
        *WarmUp) echo "warm-up${STARLING_DATA_DIR:-}" >>"$LOG"; [ -z "${BROKEN:-}" ] ;;
        *AOTMode=create*) for each; do case $each in *AOTCache=*) echo x >"${each#*=}" ;; esac; done ;;
        *ConsoleLauncher*)
          echo "$@" >>"$LOG.junit"
          printf '%s\\n' '<testcase name="a(String)[2]" classname="x.ATest$Inner" time="1.5">' ${FAILING:+'<failure>'} \\
            '<testcase name="b()" classname="x.ATest" time="0">' >"$REPORTS/TEST-junit-jupiter.xml"
          [ -z "${FAILING:-}" ] ;;
        *) printf '[%s]' "$@"; echo ;;
      esac
      """;

  /** With RIVAL set, the build lasts until another process waits for it. */
  private static final String MAVEN =
      """
      echo build >>"$LOG"
      until [ -z "${RIVAL:-}" ] || grep -q waiting "$RIVAL"; do sleep 1; done
      mkdir -p "$CLONE/app/target/lib" "$CLONE/app/target/surefire-reports"
      echo library.jar >"$CLONE/app/target/test.classpath"
      echo jar >"$CLONE/app/target/starling-app.jar"
      echo "$@" >>"$LOG.maven"
      echo '<testcase name="a" classname="x.ATest$Inner" time="1.5"/>' >"$CLONE/app/target/surefire-reports/TEST-a.xml"
      echo '[INFO] Building Starling app 1.0 [1/1]'
      """;

  private Path folder;
  private Path clone;

  @BeforeEach
  void createSystem(@TempDir Path temporary) throws IOException {
    Optional<Path> busybox = installed("busybox");
    assumeTrue(busybox.isPresent(), "this package is missing: busybox");
    folder = Files.createDirectory(temporary.toRealPath().resolve("my files"));
    clone = folder.resolve("a clone");
    Path bin = Files.createDirectory(folder.resolve("bin"));
    for (String tool : TOOLS.split(" ", -1)) {
      program(bin.resolve(tool), "exec " + busybox.orElseThrow() + " " + tool + " \"$@\"");
    }
    // The BusyBox of Debian lacks it.
    program(bin.resolve("cksum"), "exec " + installed("cksum").orElseThrow());
    String bash = System.getProperty("starling.bash", installed("bash").orElseThrow().toString());
    program(bin.resolve("bash"), "exec " + bash + " \"$@\"");
    program(bin.resolve("java"), JAVA);
    program(bin.resolve("javac"), "");
    program(bin.resolve("nice"), "shift 2; exec \"$@\"");
    maven("3.10.0", MAVEN);
    for (String script : SCRIPTS) {
      copy(script, clone.resolve(script));
    }
    for (String name : List.of("class-times", "failed-tests", "plan-jobs", "skipped-tests")) {
      copy("scripts/" + name + ".awk", clone.resolve("scripts/" + name + ".awk"));
    }
    for (String times : List.of("tests/times/usual.txt", "tests/times/full.txt")) {
      executable(clone.resolve(times), "600 x.LongTest\n");
    }
    executable(clone.resolve("app/src/test/java/x/ATest.java"), "");
    copy(
        "docs/internals/protocols/model/voters.pml",
        clone.resolve("docs/internals/protocols/model/voters.pml"));
    for (String module :
        "crdt journal erldist core discovery swarm testkit server".split(" ", -1)) {
      module(clone.resolve("modules").resolve(module));
    }
    module(clone.resolve("modules/bom"));
    module(clone.resolve("app"));
    module(clone);
  }

  @Test
  void buildsOnceForTwoStartsThroughLinks() throws IOException {
    Files.createSymbolicLink(folder.resolve("bin/first"), Path.of("../a clone/starling"));
    Files.createSymbolicLink(folder.resolve("second"), folder.resolve("bin/first"));
    // The lock of a process that was killed.
    Files.createFile(Files.createDirectory(clone.resolve("app/target")).resolve(".lock-99999999"));

    String output =
        run(
            "export RIVAL=$PWD/out STARLING_DATA_DIR=/data; : >out;"
                + " first node 'a b' >>out 2>&1 & ./second >>out 2>&1 && wait $! && cat out");

    assertEquals(List.of("build", "warm-up"), log(), output);
    assertTrue(output.contains("[@" + clone + "/deploy/node.jvmopts]"), output);
    assertTrue(output.contains("[" + clone + "/app/target/starling-app.jar][node][a b]\n"), output);
    assertTrue(output.contains("[" + clone + "/app/target/starling-app.jar]\n"), output);
    String again = run("cd 'a clone' && bash starling nodes");
    assertTrue(again.startsWith("[") && again.contains("SharedArchiveFile=" + clone), again);
    assertEquals(List.of("build", "warm-up"), log());

    Instant later = Instant.now().plus(Duration.ofDays(1));
    Files.setLastModifiedTime(clone.resolve("app/pom.xml"), FileTime.from(later));
    run("./second");
    assertEquals(2, log().stream().filter(line -> line.equals("build")).count());
  }

  @Test
  void buildsWithTheWrapperIfMavenIsMissing() throws IOException {
    Files.move(folder.resolve("bin/mvn"), clone.resolve("mvnw"));
    String refused = run("'a clone/starling'; echo exit $?");
    assertTrue(refused.contains("unzip") && refused.endsWith("exit 1\n"), refused);

    program(folder.resolve("bin/unzip"), "");
    String output = run("'a clone/starling'");

    assertEquals(List.of("build", "warm-up"), log(), output);
  }

  @Test
  void buildsWithTheWrapperIfMavenIsTooOld() throws IOException {
    Files.move(folder.resolve("bin/mvn"), clone.resolve("mvnw"));
    program(folder.resolve("bin/unzip"), "");
    maven("3.9.16", "exit 1");

    String output = run("'a clone/starling'");

    assertEquals(List.of("build", "warm-up"), log(), output);
  }

  @Test
  void anOlderJdkIsRefusedAlsoIfItHasAnArchiveOfAnEarlierBuild() throws IOException {
    program(folder.resolve("bin/cksum"), "echo 1"); // Both JDKs get the same archive.
    run("'a clone/starling'");
    program(folder.resolve("bin/java"), JAVA.replace("25.0.1", "24.0.2"));
    Path jar = clone.resolve("app/target/starling-app.jar");

    for (Path changed : List.of(clone.resolve("app/pom.xml"), jar)) {
      Files.setLastModifiedTime(changed, FileTime.from(Instant.now().plus(Duration.ofDays(1))));
      String output = run("'a clone/starling'; echo exit $?");

      assertTrue(output.contains("version 25 or later") && output.endsWith("exit 1\n"), output);
      assertEquals(List.of("build", "warm-up"), log(), output);
    }
  }

  @Test
  void aFailedBuildShowsACauseThatMavenDoesNotMarkAsAnError() throws IOException {
    for (String cause :
        List.of("Too small maximum heap", "[WARNING] A.java:[1,1] found raw type")) {
      maven("3.10.0", "echo '[INFO] Scanning'; echo '" + cause + "'; exit 137");
      for (String script : List.of("'a clone/starling'", "'a clone/test' --quick")) {
        String output = run(script + "; echo exit $?");

        assertTrue(output.contains(cause) && output.contains("exit code 137"), output);
        assertFalse(output.contains("Scanning"), output);
        assertTrue(output.endsWith("exit 1\n"), output);
      }
    }
  }

  @Test
  void aLaterBuildKeepsTheLogOfOneThatFailed() throws IOException {
    maven("3.10.0", "[ -e \"$LOG\" ] || { : >\"$LOG\"; echo cause; exit 1; }");

    String output = run("'a clone/test' --long simulator locks; true");

    String file = output.replaceFirst("(?s).*its whole output is in ([^\n]*).*", "$1");
    assertEquals("cause\n", Files.readString(Path.of(file)), output);
  }

  @Test
  void aJavaThatDoesNotStartShowsWhy() throws IOException {
    program(folder.resolve("bin/java"), "echo 'Too small maximum heap'; exit 1");

    String output = run("'a clone/starling'; echo exit $?");

    assertEquals("Java does not start:\nToo small maximum heap\nexit 1\n", output);
  }

  @Test
  void theJavaOfMavenStartsWithTheHeapAndCollectorOfTheUser() throws IOException {
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    copy(".mvn/jvm.config", clone.resolve(".mvn/jvm.config"));
    // Maven's launcher passes the options in this order.
    maven(
        "3.10.0",
        java + " $(cat \"$CLONE/.mvn/jvm.config\") $MAVEN_OPTS -Xlog:gc -version; exit 1");

    Map.of(
            "MAVEN_OPTS=-Xmx512m", "Using Serial",
            "MAVEN_OPTS=-XX:MaxRAM=512m", "Using Serial",
            "MAVEN_OPTS='-Xmx768m -XX:+UseG1GC'", "Using G1",
            "JAVA_TOOL_OPTIONS='-Xmx512m -XX:+UseParallelGC'", "Using Parallel")
        .forEach((options, collector) -> {
          String output = run(options + " 'a clone/starling'; true");
          assertTrue(output.contains(collector) && output.contains(" version \""), output);
        });
  }

  @Test
  void theAdviceForAMissingJdkFitsTheSystem() throws IOException {
    Files.delete(folder.resolve("bin/javac"));
    program(folder.resolve("bin/cygpath"), "echo \"$2\"");

    Map.of("darwin24", "brew install", "msys", "winget install", "linux-musl", "adoptium.net")
        .forEach((system, advice) -> {
          String output = run("OSTYPE=" + system + " 'a clone/starling'; echo exit $?");
          assertTrue(output.contains(advice) && output.endsWith("exit 1\n"), output);
          assertFalse(output.contains("apt-get"), output);
        });
  }

  @Test
  void javaGetsThePathsOfWindowsInGitBash() throws IOException {
    Path converted = Files.createSymbolicLink(folder.resolve("drive"), clone);
    program(folder.resolve("bin/cygpath"), "echo '" + converted + "'");

    String output = run("OSTYPE=msys 'a clone/starling' node");

    assertTrue(output.contains("flags=@" + converted + "/deploy/node.jvmopts"), output);
    assertFalse(output.contains(clone.toString()), output);
  }

  @Test
  void aCheckoutWithAutocrlfChangesNoFile() throws IOException {
    Optional<Path> git = installed("git");
    assumeTrue(git.isPresent(), "this package is missing: git");
    program(folder.resolve("bin/git"), "exec " + git.orElseThrow() + " \"$@\"");
    List<String> files =
        List.of(".gitattributes", "starling", "deploy/Dockerfile", "mvnw", "mvnw.cmd");
    for (String file : files) {
      copy(file, clone.resolve(file));
    }

    run(
        "cd 'a clone' && git init -q && git add . && git -c core.autocrlf=true checkout-index -a --prefix=../copy/");

    for (String file : files) {
      assertEquals(-1, Files.mismatch(SOURCES.resolve(file), folder.resolve("copy/" + file)), file);
    }
  }

  @Test
  void aCloneStartsWithoutAClassArchiveThatFails() throws IOException {
    program(folder.resolve("bin/date"), "echo $HOUR");

    String output = run("for hour in 1 1 2; do HOUR=$hour BROKEN=1 'a clone/starling'; done");

    assertEquals(6, log().stream().filter(line -> line.equals("warm-up")).count(), output);
    assertEquals(3, output.lines().filter(line -> line.endsWith("app.jar]")).count(), output);
    assertFalse(output.contains("SharedArchiveFile"), output);
  }

  @Test
  void runsTheTestsAndCountsThem() throws IOException {
    program(clone.resolve("lint/run"), "");
    Files.createSymbolicLink(folder.resolve("link"), Path.of("a clone/test"));

    String output = run("./link --full");

    assertTrue(output.contains("[INFO] Building Starling app"), output);
    assertTrue(output.contains("skipped: the models"), output);
    assertTrue(output.contains("slowest classes:\n    1.5 s  x.ATest\n"), output);
    assertTrue(output.endsWith("2 passed, 0 failed\n"), output);
  }

  @Test
  void theLongestTestsComeFirst() throws IOException {
    executable(clone.resolve("app/src/test/java/x/LongTest.java"), "");

    run("TESTS_AT_ONCE=1 'a clone/test'");

    assertEquals(
        List.of("x.LongTest", "x.ATest"),
        junitRuns().stream()
            .map(line -> line.replaceAll(".*--select-class=(\\S+).*", "$1"))
            .toList());
  }

  @Test
  void thePlainFormTakesSmokeTestsAndSixSeedsAndLeavesTheFormatToTheFullOne() throws IOException {
    for (String module : List.of("tests/beam", "tests/simulator")) {
      executable(clone.resolve(module + "/target/test.classpath"), "library.jar");
    }
    executable(clone.resolve("tests/beam/src/test/java/x/SmokeTest.java"), "@Tag(\"smoke\")");
    executable(clone.resolve("tests/beam/src/test/java/x/OtherTest.java"), "");
    executable(clone.resolve("tests/simulator/src/test/java/x/FaultsTest.java"), "");
    for (String name : List.of("bin/erl", "bin/elixir", "a clone/lint/run")) {
      program(folder.resolve(name), "");
    }

    run("'a clone/test'");

    assertEquals(
        List.of(
            "--include-tag=smoke --select-class=x.SmokeTest",
            "--include-tag=smoke|!(slow|full) --select-class=x.ATest",
            "-Dstarling.seeds=6 --include-tag=smoke|!(slow|full) --select-class=x.FaultsTest"),
        junitRuns().stream()
            .map(line ->
                Stream.of(line.split(" "))
                    .filter(word -> word.matches("-Dstarling.*|--include.*|--select.*"))
                    .collect(Collectors.joining(" ")))
            .sorted()
            .toList());
    assertFalse(Files.readString(folder.resolve("log.maven")).contains("spotless"));
    run("'a clone/test' --full");
    assertTrue(Files.readString(folder.resolve("log.maven")).contains("spotless:check"));
  }

  @Test
  void repeatsOnlyWhatHasFailed() throws IOException {
    program(
        clone.resolve("lint/run"),
        "echo \"$2\" >>\"$LOG.lint\"; [ $2 = tests ] || [ -z \"${FAILING:-}\" ]");

    String first = run("FAILING=1 'a clone/test' --full; echo exit $?");
    assertTrue(first.endsWith("1 passed, 1 failed\nexit 1\n"), first);
    Files.delete(folder.resolve("log.lint"));

    for (String environment : List.of("FAILING=1", "")) {
      run(environment + " 'a clone/test' --failed; true");
      String selection = junitRuns().getLast().replaceAll(".*upgrade | --reports-dir.*", "");
      assertEquals("--select-class=x.ATest$Inner --include-methodname=.*#a", selection);
    }
    assertEquals(List.of("sources", "sources"), Files.readAllLines(folder.resolve("log.lint")));
    assertEquals("nothing has failed in the last run\n", run("'a clone/test' --failed"));
  }

  @Test
  void continuousIntegrationRunsAllTestsAndFailsWithALinterOrTheSite() throws IOException {
    copy(".ci/run", clone.resolve(".ci/run"));
    program(folder.resolve("bin/chromium-headless-shell"), "");
    program(folder.resolve("bin/micromamba"), "");
    program(clone.resolve("scripts/site.sh"), "");
    program(clone.resolve("lint/run"), "exit 1");

    String output = run("'a clone/.ci/run'; echo exit $?");

    assertTrue(output.endsWith("0 failed\nexit 1\n"), output);
    assertTrue(run("'a clone/test'; echo exit $?").endsWith("exit 0\n"));
    assertEquals(
        List.of(false, true), junitRuns().stream().map(it -> it.contains("(slow|full)")).toList());

    program(clone.resolve("lint/run"), "");
    for (int status : List.of(0, 1)) {
      program(clone.resolve("scripts/site.sh"), "exit " + status);
      assertTrue(run("'a clone/.ci/run'; echo exit $?").endsWith("exit " + status + "\n"));
    }
  }

  @Test
  void aPartOfTheLongFormFailsWithItsProgramAndTheOthersStillRun() throws IOException {
    program(clone.resolve("scripts/fuzz.sh"), "exit 1");

    String output = run("'a clone/test' --long fuzz simulator; echo exit $?");

    assertTrue(output.contains("part fuzz: FAILED"), output);
    assertTrue(output.contains("part simulator: passed after"), output);
    assertTrue(output.endsWith("1 passed, 0 failed\nexit 1\n"), output);
  }

  @Test
  void anUnknownModuleOrPartIsRefusedBeforeAnyBuild() {
    for (String arguments : List.of("cor", "--quick cor", "--long simulator cor")) {
      String output = run("'a clone/test' " + arguments + "; echo exit $?");
      assertTrue(output.contains("'cor'") && output.endsWith("exit 2\n"), output);
    }
    assertFalse(Files.exists(folder.resolve("log")));
  }

  @Test
  void usesNothingThatBash32OrPosixLacks() throws IOException {
    for (String script : SCRIPTS) {
      List<String> lines = Files.readAllLines(SOURCES.resolve(script));
      assertEquals(List.of(), lines.stream().filter(NOT_PORTABLE.asPredicate()).toList(), script);
    }
  }

  private String run(String commands) {
    ProcessBuilder shell = new ProcessBuilder("/bin/sh", "-c", commands).directory(folder.toFile());
    shell.environment().clear();
    shell.environment().put("PATH", folder.resolve("bin").toString());
    shell.environment().put("LOG", folder.resolve("log").toString());
    shell.environment().put("CLONE", clone.toString());
    String output = Command.run(shell, Duration.ofMinutes(2));
    assertFalse(output.contains("not found") || output.contains("BusyBox"), output);
    return output;
  }

  private void maven(String version, String commands) throws IOException {
    String answer = "[ \"$1\" != -v ] || { echo 'Apache Maven " + version + "'; exit; }\n";
    program(folder.resolve("bin/mvn"), answer + commands);
  }

  private List<String> junitRuns() throws IOException {
    return Files.readAllLines(folder.resolve("log.junit"));
  }

  private List<String> log() throws IOException {
    return Files.readAllLines(folder.resolve("log"));
  }

  private static Optional<Path> installed(String name) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
        .map(each -> Path.of(each, name).toAbsolutePath())
        .filter(Files::isExecutable)
        .findFirst();
  }

  private static void module(Path module) throws IOException {
    Files.createDirectories(module.resolve("src/main"));
    Files.createFile(module.resolve("pom.xml"));
  }

  private static void copy(String source, Path file) throws IOException {
    executable(file, Files.readString(SOURCES.resolve(source)));
  }

  private static void program(Path file, String commands) throws IOException {
    executable(file, "#!/bin/sh\n" + commands);
  }

  private static void executable(Path file, String text) throws IOException {
    Files.createDirectories(file.getParent());
    assertTrue(Files.writeString(file, text).toFile().setExecutable(true));
  }
}
