package dev.starling.beam.support;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Runs a command in a real terminal and reads its screen. Needs tmux. */
public final class Tmux implements AutoCloseable {
  private static final Duration SOON = Duration.ofSeconds(60);

  private final Path directory;

  private Tmux(Path directory) {
    this.directory = directory;
  }

  /**
   * Runs {@code ./starling ARGUMENTS} in a terminal of this size. After its end, the screen shows
   * its exit code, and whether the terminal has its former settings.
   *
   * @param directory an empty directory for this terminal
   * @param setting shell command that runs first, such as {@code export NO_COLOR=1}
   */
  public static Tmux start(
      Path directory, int width, int height, String setting, String... arguments)
      throws IOException {
    Tmux tmux = new Tmux(directory);
    assumeTrue(isInstalled(), "the Debian package tmux is not installed");
    List<String> command = JavaCommand.with("-Xmx128m");
    command.add("dev.starling.app.Main");
    command.addAll(List.of(arguments));
    Path script = directory.resolve("run.sh");
    Files.writeString(
        script,
        """
        cd '%s'
        %s
        before=$(stty -g)
        sh -c 'echo $$ >pid; exec "$@"' starling '%s'
        echo "exit code $?"
        [ "$before" = "$(stty -g)" ] && echo 'terminal as before'
        exec cat
        """
            .formatted(directory, setting, String.join("' '", command)));
    tmux.run(
        "new-session",
        "-d",
        "-x",
        Integer.toString(width),
        "-y",
        Integer.toString(height),
        "sh '" + script + "'");
    return tmux;
  }

  private static boolean isInstalled() {
    try {
      return new ProcessBuilder("tmux", "-V").start().waitFor() == 0;
    } catch (IOException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Waits until the screen meets a condition. */
  public String await(String what, Predicate<String> wanted) {
    try {
      Await.until(what, SOON, () -> wanted.test(screen()));
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + "; the screen:\n" + screen(), e);
    }
    return screen();
  }

  /** Waits until a line contains all of these parts in this order. */
  public String awaitLine(String... parts) {
    return await(
        "a line contains " + String.join(" … ", parts),
        screen -> screen.lines().anyMatch(line -> hasInOrder(line, parts)));
  }

  private static boolean hasInOrder(String line, String... parts) {
    int at = 0;
    for (String part : parts) {
      at = line.indexOf(part, at);
      if (at < 0) {
        return false;
      }
      at += part.length();
    }
    return true;
  }

  String screen() {
    return run("capture-pane", "-p");
  }

  /** Returns the screen with its color sequences. */
  public String coloredScreen() {
    return run("capture-pane", "-p", "-e");
  }

  /** Returns information about the terminal, in a format of tmux. */
  public String ask(String format) {
    return run("display-message", "-p", format).strip();
  }

  /** Presses keys, given by their names in tmux. */
  public void press(String... keys) {
    for (String key : keys) {
      run("send-keys", key);
    }
  }

  public void resize(int width, int height) {
    run("resize-window", "-x", Integer.toString(width), "-y", Integer.toString(height));
  }

  /** Sends a signal to the process of {@code starling}. */
  public void signal(String signal) throws IOException, InterruptedException {
    String pid = Files.readString(directory.resolve("pid")).strip();
    new ProcessBuilder("kill", signal, pid).start().waitFor();
  }

  private String run(String... command) {
    List<String> words = new ArrayList<>();
    words.addAll(List.of("tmux", "-u", "-f", "/dev/null"));
    words.addAll(List.of("-S", directory.resolve("socket").toString()));
    words.addAll(List.of(command));
    ProcessBuilder builder = new ProcessBuilder(words);
    builder.environment().remove("TMUX");
    builder.environment().remove("NO_COLOR");
    builder.environment().put("LC_ALL", "C.UTF-8");
    builder.environment().put("TERM", "xterm-256color");
    return Command.run(builder, Duration.ofSeconds(10));
  }

  @Override
  public void close() {
    run("kill-server");
  }
}
