package dev.starling.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the application of {@code docs/guides/spring-boot.md} in two processes. */
@Tag("full")
class SpringBootPageTest {
  private static final Path PAGE = Path.of("..", "..", "docs", "guides", "spring-boot.md");

  @TempDir Path folder;
  private final List<Process> processes = new ArrayList<>();

  @AfterEach
  void end() {
    processes.forEach(Process::destroyForcibly);
    processes.forEach(process -> process.onExit().join());
  }

  @Test
  void anotherInstanceContinuesAfterAKill() throws Exception {
    compileApplication();
    int port = Ports.free();
    Path a = start("a", port);
    await(a, ".*a@127.0.0.1 commands and runs the methods with @CommanderOnly.*");
    await(a, "sending invoices");
    Path b = start("b", port);
    await(a, "met b@127.0.0.1");
    await(b, "met a@127.0.0.1");
    assertFalse(Files.readString(b).contains("sending"), "only one instance runs the job");
    processes.get(0).destroyForcibly().onExit().join();
    await(b, "sending invoices");
  }

  @Test
  @Tag("long")
  void anInstanceWithoutAQuorumLogsWhyTheJobDoesNotRun() throws Exception {
    compileApplication();
    Path alone = start("a", Ports.free(), "--starling.quorum-size=", "--starling.voters=3");
    await(
        alone,
        ".*there is no commander, so methods with @CommanderOnly do not run; a commander needs 2 votes.*");
  }

  private void compileApplication() throws IOException {
    Matcher program =
        Pattern.compile("```java\n(package .*?)```", Pattern.DOTALL)
            .matcher(Files.readString(PAGE));
    assertTrue(program.find(), "the page has an application");
    Path source = Files.writeString(folder.resolve("Invoices.java"), program.group(1));
    String properties = Files.readString(PAGE).split("```properties\n", 2)[1].split("```", 2)[0];
    Files.writeString(folder.resolve("application.properties"), properties);
    int compiled =
        ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                null,
                null,
                "-proc:none",
                "-parameters",
                "-cp",
                System.getProperty("java.class.path"),
                "-d",
                folder.toString(),
                source.toString());
    assertEquals(0, compiled);
  }

  private Path start(String name, int epmdPort, String... options) throws IOException {
    Path output = folder.resolve(name + ".log");
    ProcessBuilder builder =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                folder + ":" + System.getProperty("java.class.path"),
                "com.example.Invoices",
                "--starling.name=" + name + "@127.0.0.1",
                "--starling.cookie=invoices",
                "--spring.main.log-startup-info=false")
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.command().addAll(List.of(options));
    builder.environment().put("ERL_EPMD_PORT", Integer.toString(epmdPort));
    processes.add(builder.start());
    return output;
  }

  private static void await(Path output, String line) throws IOException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (Files.readAllLines(output).stream().noneMatch(each -> each.matches(line))) {
      if (System.nanoTime() > end) {
        throw new AssertionError("no \"" + line + "\" within 60 s in\n" + Files.readString(output));
      }
      LockSupport.parkNanos(10_000_000);
    }
  }
}
