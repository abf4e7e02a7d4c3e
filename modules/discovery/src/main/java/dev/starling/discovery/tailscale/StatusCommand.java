package dev.starling.discovery.tailscale;

import dev.starling.discovery.internal.BoundedInput;
import dev.starling.discovery.internal.OneLine;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.support.Daemons;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Reads the status from the command {@code tailscale status --json}. Runs it without a shell, and
 * ends it with all its child processes before returning.
 */
final class StatusCommand implements StatusSource {
  private static final int MAX_ERROR_BYTES = 4_096;

  private final String executable;

  /** Runs an executable, given by its path or by its name on the {@code PATH}. */
  StatusCommand(String executable) {
    this.executable = executable;
  }

  @Override
  public TailscaleStatus read(Duration limit) throws IOException, InterruptedException {
    long deadlineNanos = System.nanoTime() + limit.toNanos();
    Process process;
    try {
      process = new ProcessBuilder(executable, "status", "--json").start();
    } catch (IOException e) {
      throw new IOException("cannot run \"" + executable + "\": " + Causes.describe(e), e);
    }
    try {
      process.getOutputStream().close();
      CompletableFuture<byte[]> output =
          readAsync(
              process,
              () ->
                  new BoundedInput(process.getInputStream(), TailscaleStatus.MAX_BYTES)
                      .readAllBytes());
      CompletableFuture<byte[]> errors =
          readAsync(process, () -> readStart(process.getErrorStream(), MAX_ERROR_BYTES));
      byte[] json = get(output, deadlineNanos, limit);
      byte[] errorOutput = get(errors, deadlineNanos, limit);
      if (!process.waitFor(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        throw timedOut(limit);
      }
      if (process.exitValue() != 0) {
        String reason = OneLine.of(errorOutput);
        throw new IOException(
            name()
                + " ended with "
                + process.exitValue()
                + (reason.isEmpty() ? "" : ": " + reason));
      }
      return TailscaleStatus.read(new ByteArrayInputStream(json));
    } finally {
      end(process);
    }
  }

  private interface Source {
    byte[] read() throws IOException;
  }

  /**
   * Reads a pipe of the process on another thread, since both pipes must be read at the same time.
   * Ends the process if reading fails.
   */
  private static CompletableFuture<byte[]> readAsync(Process process, Source source) {
    CompletableFuture<byte[]> result = new CompletableFuture<>();
    Daemons.start(
        "starling-tailscale-output",
        () -> {
          try {
            result.complete(source.read());
          } catch (IOException e) {
            result.completeExceptionally(e);
            process.destroyForcibly();
          }
        });
    return result;
  }

  /** Returns the first bytes. Reads and discards the rest, so that the process does not block. */
  private static byte[] readStart(InputStream in, int bytes) throws IOException {
    byte[] start = in.readNBytes(bytes);
    in.transferTo(OutputStream.nullOutputStream());
    return start;
  }

  private byte[] get(CompletableFuture<byte[]> bytes, long deadlineNanos, Duration limit)
      throws IOException, InterruptedException {
    try {
      return bytes.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      throw timedOut(limit);
    } catch (ExecutionException e) {
      throw new IOException(name() + ": " + OneLine.of(e), e);
    }
  }

  private IOException timedOut(Duration limit) {
    return new IOException(name() + " took longer than " + limit.toMillis() + " ms");
  }

  private String name() {
    return "\"" + executable + " status --json\"";
  }

  private static void end(Process process) {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
  }
}
