package dev.starling.beam.support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs a program to its end, with a time limit. */
public final class Command {
  private static final Duration BOUND = Duration.ofSeconds(60);

  /** The end of a program, and what it printed. */
  public record Result(int exitCode, String output) {}

  private Command() {}

  /** Returns what the program printed. Fails if it takes a minute, or if its exit code is not 0. */
  public static String run(String... command) {
    return run(new ProcessBuilder(command), BOUND);
  }

  /**
   * Returns what the program printed. Fails if it does not end within {@code bound}, or if its exit
   * code is not 0.
   */
  public static String run(ProcessBuilder program, Duration bound) {
    Result result = result(program, bound);
    assertEquals(0, result.exitCode(), () -> describe(program.command(), result.output()));
    return result.output();
  }

  /** Returns how the program ended. Fails if it does not end within {@code bound}. */
  public static Result result(ProcessBuilder program, Duration bound) {
    List<String> command = program.command();
    try {
      // A pipe would stay open as long as any process that the program started.
      Path output = Files.createTempFile("output", ".txt");
      try {
        Process process = program.redirectErrorStream(true).redirectOutput(output.toFile()).start();
        boolean ended;
        try {
          process.getOutputStream().close();
          ended = process.waitFor(bound.toMillis(), TimeUnit.MILLISECONDS);
        } finally {
          process.descendants().forEach(ProcessHandle::destroyForcibly);
          process.destroyForcibly();
        }
        String text = Files.readString(output);
        assertTrue(ended, () -> "not ended within " + bound + ": " + describe(command, text));
        return new Result(process.exitValue(), text);
      } finally {
        Files.delete(output);
      }
    } catch (IOException e) {
      throw new AssertionError("cannot run " + command, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  /** Summaries of a test run show only the start of a message, so the long command comes last. */
  private static String describe(List<String> command, String output) {
    String exception =
        output
            .lines()
            .filter(line -> line.startsWith("Exception in thread"))
            .findFirst()
            .orElse("");
    return exception + "\n" + output + "\n" + command;
  }
}
