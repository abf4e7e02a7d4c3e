package dev.starling.swarm.internal.leader;

import dev.starling.core.api.Token;
import dev.starling.erldist.input.TextFile;
import dev.starling.erldist.internal.Causes;
import dev.starling.swarm.Fence;
import dev.starling.swarm.StaleTokenException;
import dev.starling.swarm.SwarmException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the highest token in the first line of a file, and locks that file while an action runs.
 */
public final class FileFence implements Fence {
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long POLL_MILLIS = 10;

  /** More than a token with the longest node name, which has 255 characters. */
  private static final int MAX_BYTES = 2_048;

  /**
   * Files that this process uses now. File locks do not exclude threads of one process, and POSIX
   * releases the lock of a file when the process closes any channel to it.
   */
  private static final Set<Path> IN_USE = ConcurrentHashMap.newKeySet();

  private final Path file;

  public FileFence(Path file) {
    this.file = file.toAbsolutePath().normalize();
  }

  @Override
  public <X extends Exception> void run(Token token, Action<X> action) throws X {
    long endNanos = System.nanoTime() + MAX_WAIT_NANOS;
    while (!IN_USE.add(file)) {
      pause(endNanos, "another thread");
    }
    try {
      FileChannel channel = open();
      try {
        lock(channel, endNanos);
        raise(channel, token);
        action.run();
      } finally {
        close(channel);
      }
    } finally {
      IN_USE.remove(file);
    }
  }

  private FileChannel open() {
    try {
      return FileChannel.open(
          file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** The lock ends when the channel is closed. */
  private void lock(FileChannel channel, long endNanos) {
    try {
      while (channel.tryLock() == null) {
        pause(endNanos, "another process");
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private void pause(long endNanos, String owner) {
    if (System.nanoTime() - endNanos >= 0) {
      throw new SwarmException(
          "the fence "
              + file
              + " has been locked by "
              + owner
              + " for 10 s; it may be suspended in the middle of an action");
    }
    try {
      Thread.sleep(POLL_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SwarmException("interrupted while waiting for the fence " + file, e);
    }
  }

  private void raise(FileChannel channel, Token token) {
    try {
      Token highest = read(channel);
      int order = highest == null ? 1 : token.compareTo(highest);
      if (order < 0) {
        throw new StaleTokenException(token, Objects.requireNonNull(highest));
      }
      if (order > 0) {
        // One small write: a process that is killed leaves the old line or the new one. The rest of
        // a longer old line comes after the new one, and is ignored.
        byte[] line = (token + "\n").getBytes(StandardCharsets.UTF_8);
        channel.write(ByteBuffer.wrap(line), 0);
        channel.truncate(line.length);
        channel.force(true);
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private @Nullable Token read(FileChannel channel) throws IOException {
    ByteBuffer content = ByteBuffer.allocate(MAX_BYTES);
    if (channel.read(content, 0) <= 0) {
      return null;
    }
    byte[] bytes = Arrays.copyOf(content.array(), content.position());
    String text = TextFile.of(file.toString(), bytes).lenientText();
    if (text.isBlank()) {
      return null; // Created by hand, as with "echo >".
    }
    try {
      return Token.parse(text.lines().findFirst().orElseThrow().strip());
    } catch (IllegalArgumentException e) {
      throw new SwarmException(
          "the file " + file + " is no fence: its first line is no fencing token", e);
    }
  }

  private SwarmException failure(IOException e) {
    return new SwarmException("cannot use the fence " + file + ": " + Causes.describe(e), e);
  }

  private static void close(FileChannel channel) {
    try {
      channel.close();
    } catch (IOException e) {
      // The lock has ended, and the token was forced to the disk.
    }
  }
}
