package dev.starling.beam.support;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A process that evaluates lines from its standard input. For each line it prints a line with
 * {@link #MARK}, {@code ok} or {@code error}, a space and the result.
 */
final class Evaluator implements AutoCloseable {
  static final String MARK = "\u0001starling\u0001";
  private static final Duration EVAL_TIMEOUT = Duration.ofSeconds(60);

  private final Process process;
  private final BufferedWriter in;
  private final LinkedBlockingQueue<String> answers = new LinkedBlockingQueue<>();
  private final ProcessOutput output;

  Evaluator(ProcessBuilder builder) throws IOException {
    this.process = builder.redirectErrorStream(true).start();
    this.in =
        new BufferedWriter(
            new OutputStreamWriter(process.getOutputStream(), StandardCharsets.UTF_8));
    this.output = ProcessOutput.of(process, this::isNoOutput);
  }

  /** Evaluates a line and returns the result; fails on an exception. */
  String eval(String line) {
    try {
      in.write(line);
      in.write('\n');
      in.flush();
      String answer = answers.poll(EVAL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      if (answer == null) {
        throw new AssertionError(
            "no answer to \"" + line + "\" within " + EVAL_TIMEOUT + "; " + describe());
      }
      if (!answer.startsWith("ok ")) {
        throw new AssertionError("\"" + line + "\" failed: " + answer);
      }
      return answer.substring("ok ".length());
    } catch (IOException e) {
      throw new AssertionError("cannot send \"" + line + "\"; " + describe(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  private String describe() {
    String state = process.isAlive() ? "is running" : "ended with status " + process.exitValue();
    return "the process " + state + "; output:\n" + output();
  }

  /** Sends a signal, such as {@code -STOP}. */
  void signal(String signal) throws IOException, InterruptedException {
    new ProcessBuilder("kill", signal, Long.toString(process.pid())).start().waitFor();
  }

  /** Returns the last 1,000 lines of output other than answers, mostly log lines. */
  String output() {
    return output.text();
  }

  Process process() {
    return process;
  }

  /** Collects answers. They are not output, and neither are the empty lines around them. */
  private boolean isNoOutput(String line) {
    if (line.startsWith(MARK)) {
      answers.add(line.substring(MARK.length()));
      return true;
    }
    return line.isEmpty();
  }

  @Override
  public void close() {
    process.destroyForcibly();
    process.onExit().join();
  }
}
