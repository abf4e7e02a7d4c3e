package dev.starling.beam.support;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A file system of a few MiB in memory. Only processes started with {@link #prefix} see it, and it
 * disappears with the process that mounted it.
 */
public final class SmallDisk implements AutoCloseable {
  private static final String FILLER = "filler";

  private final Process holder;
  private final Path mountPoint;

  /**
   * Mounts a file system. Skips the test if this user is not allowed to.
   *
   * @param mountPoint an empty directory
   */
  public SmallDisk(Path mountPoint, int kibibytes) throws IOException {
    this.mountPoint = mountPoint;
    String mount = "mount -t tmpfs -o size=" + kibibytes + "k none '" + mountPoint + "' && echo ok";
    holder =
        new ProcessBuilder("unshare", "-m", "sh", "-c", mount + " && cat")
            .redirectErrorStream(true)
            .start();
    String line = holder.inputReader().readLine();
    assumeTrue("ok".equals(line), "this user cannot mount a tmpfs (unshare -m): " + line);
  }

  /** Returns the words to put before a command so that it sees the file system. */
  public List<String> prefix() {
    return List.of("nsenter", "--mount=/proc/" + holder.pid() + "/ns/mnt");
  }

  /** Returns the path of the directory for this process. */
  Path path() {
    return Path.of("/proc/" + holder.pid() + "/root" + mountPoint);
  }

  /** Fills the file system, also what a node frees meanwhile. */
  public void fill() throws IOException {
    Await.until("no space is left", Duration.ofSeconds(10), this::appendUntilFull);
  }

  private boolean appendUntilFull() throws IOException {
    byte[] page = new byte[4_096];
    try (OutputStream filler = Files.newOutputStream(path().resolve(FILLER), CREATE, APPEND)) {
      for (long written = 0; written < 1L << 30; written += page.length) {
        filler.write(page);
      }
      throw new AssertionError("the file system is too large to fill");
    } catch (IOException e) {
      return Files.getFileStore(path()).getUsableSpace() < page.length;
    }
  }

  /** Returns whether any file has that ASCII text. */
  public boolean contains(String text) throws IOException {
    Process grep = new ProcessBuilder("grep", "-rqF", text, path() + "/").start();
    return grep.onExit().join().exitValue() == 0;
  }

  public void free() throws IOException {
    Files.delete(path().resolve(FILLER));
  }

  @Override
  public void close() {
    holder.destroyForcibly();
    holder.onExit().join();
  }
}
