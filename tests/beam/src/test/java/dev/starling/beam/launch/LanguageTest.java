package dev.starling.beam.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Command;
import dev.starling.beam.support.EventLog;
import dev.starling.beam.support.JavaCommand;
import dev.starling.beam.support.Results;
import dev.starling.beam.support.StarlingProcess;
import dev.starling.erldist.internal.SystemErrors;
import dev.starling.erldist.support.Ports;
import dev.starling.journal.DirectoryStorage;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Runs real processes in locales in which the C library translates its messages. */
@Tag("full")
class LanguageTest {
  private static final Duration BOUND = Duration.ofMinutes(2);
  private static final String COOKIE = "language";

  @TempDir static Path directory;

  private static Stream<Boolean> epollInGerman() {
    return Boolean.getBoolean("starling.long") ? Stream.of(true, false) : Stream.of(true);
  }

  /** One survivor is German and one Turkish; one uses epoll and one the JDK's sockets. */
  @ParameterizedTest
  @MethodSource("epollInGerman")
  void anotherNodeCommandsAfterAKill(boolean epoll) throws Exception {
    int port = Ports.free();
    int gossip = Ports.free();
    try (StarlingProcess a = start("a@127.0.0.1", "de_DE", epoll, port, gossip);
        StarlingProcess b = start("b@127.0.0.2", "de_DE", epoll, port, gossip);
        StarlingProcess c = start("c@127.0.0.3", "tr_TR", !epoll, port, gossip)) {
      List<StarlingProcess> survivors = List.of(b, c);
      for (StarlingProcess node : survivors) {
        Await.until("a commands", BOUND, () -> commander(node).equals(a.name()));
        // Only the loss of a connection that has lasted a second causes an immediate retry.
        Await.until(
            "the connection is steady",
            BOUND,
            () -> node.node(a.name()).map(n -> n.get("rttHistoryMs").size() > 6).orElse(false));
      }
      long killed = System.nanoTime();
      a.process().destroyForcibly();
      Await.until(
          "b commands",
          BOUND,
          () -> survivors.stream().allMatch(node -> commander(node).equals(b.name())));
      Results.record(
          "kill -9 of the commander, German with " + (epoll ? "epoll" : "NIO") + ", ms",
          Long.toString((System.nanoTime() - killed) / 1_000_000));
      for (StarlingProcess node : survivors) {
        try (EventLog events = node.events()) {
          Await.until("a is down", BOUND, () -> !events.about(a.name(), "node_down").isEmpty());
          JsonNode down = events.about(a.name(), "node_down").get(0);
          assertEquals("refused", down.get("reason").asString(), node.name());
        }
      }
    }
  }

  /** Without EPMD and with a long limit, a refused connection is the only cause of a failover. */
  private static StarlingProcess start(
      String name, String locale, boolean epoll, int port, int gossip) throws IOException {
    List<String> machine = new ArrayList<>(in(locale));
    machine.add("JAVA_TOOL_OPTIONS=-Dio.netty.transport.noNative=" + !epoll);
    String[] options = {
      "--epmd=none",
      "--dist-port=" + port,
      "--gossip-port=" + gossip,
      "--ping-interval=200ms",
      "--down-after=10m"
    };
    return StarlingProcess.start(machine, name, COOKIE, Ports.free(), options);
  }

  private static String commander(StarlingProcess node) {
    return node.get("/api/v1/topology").path("commander").asString("");
  }

  @Test
  void errorsOfDisksAndPipesAreRecognized() throws IOException {
    List<String> command = new ArrayList<>(in("de_DE"));
    command.addAll(List.of("bash", "-c", "ulimit -f 64; \"$@\" 2>&1 > >(:)", "bash"));
    command.addAll(JavaCommand.with());
    command.addAll(List.of(Failing.class.getName(), directory.resolve("data").toString()));
    String output = Command.run(new ProcessBuilder(command), BOUND);
    assertTrue(output.contains("full: FULL"), output);
    assertTrue(output.contains("large: FULL"), output);
    assertTrue(output.contains("pipe: true"), output);
    assertFalse(output.contains("No space") || output.contains("Broken"), output);
  }

  /** Without the launcher, the JVM turns all such characters into the same one. */
  @Test
  void anArgumentThatTheLocaleCannotDecodeIsRefused() throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of("env", "LC_ALL=C", "sh", "-c", "\"$@\" $(printf 'M\\303\\274nchen') 1", "sh"));
    command.addAll(JavaCommand.with());
    String url = "--url=http://127.0.0.1:" + Ports.free();
    command.addAll(List.of("dev.starling.app.Main", "map", "put", url, "towns"));
    Command.Result result = Command.result(new ProcessBuilder(command), BOUND);
    assertEquals(2, result.exitCode(), result.output());
    assertTrue(result.output().contains("set LC_ALL=C.UTF-8"), result.output());
  }

  /** Writes to a full disk, beyond the limit for files, and to a pipe without a reader. */
  public static final class Failing {
    private Failing() {}

    public static void main(String[] arguments) throws IOException {
      Path data = Files.createDirectory(Path.of(arguments[0]));
      DirectoryStorage storage = DirectoryStorage.at(data);
      IOException full = overfill("/dev/full");
      System.err.println("full: " + storage.reasonOf(full) + ", " + full);
      IOException large = overfill(data.resolve("large").toString());
      System.err.println("large: " + storage.reasonOf(large) + ", " + large);
      IOException pipe = overfill(new FileOutputStream(FileDescriptor.out));
      boolean onlyPipe = SystemErrors.isBrokenPipe(pipe) && !SystemErrors.isBrokenPipe(full);
      System.err.println("pipe: " + onlyPipe + ", " + pipe);
    }

    private static IOException overfill(String file) throws IOException {
      return overfill(new FileOutputStream(file));
    }

    private static IOException overfill(OutputStream out) {
      try (out) {
        out.write(new byte[4 << 20]);
      } catch (IOException e) {
        return e;
      }
      throw new AssertionError("the write has succeeded");
    }
  }

  /** Compiles a locale, and returns the words to put before a command so that it runs in it. */
  private static List<String> in(String locale) throws IOException {
    String catalog = "/usr/share/locale/" + locale.substring(0, 2) + "/LC_MESSAGES/libc.mo";
    Path definition = Path.of("/usr/share/i18n/locales", locale);
    assumeTrue(
        Files.exists(Path.of(catalog)) && Files.exists(definition),
        "the translations of the C library are missing (locales, libc-l10n)");
    Path compiled = directory.resolve(locale + ".UTF-8");
    if (!Files.exists(compiled)) {
      // The sort order would take most of the time, and no JVM uses it.
      String source =
          Files.readString(definition)
              .replaceFirst(
                  "(?ms)^LC_COLLATE$.*^END LC_COLLATE$",
                  "LC_COLLATE\ncopy \"POSIX\"\nEND LC_COLLATE");
      Path shorter = Files.writeString(directory.resolve(locale + ".source"), source);
      Command.run(
          new ProcessBuilder("localedef", "-i", shorter + "", "-f", "UTF-8", compiled + ""), BOUND);
    }
    List<String> prefix =
        List.of("env", "LANGUAGE=", "LOCPATH=" + directory, "LC_ALL=" + locale + ".UTF-8");
    List<String> probe = new ArrayList<>(prefix);
    probe.addAll(List.of("cat", directory.resolve("absent").toString()));
    String error = Command.result(new ProcessBuilder(probe), BOUND).output();
    assertFalse(error.contains("No such file"), "the locale has no effect: " + error);
    return prefix;
  }
}
