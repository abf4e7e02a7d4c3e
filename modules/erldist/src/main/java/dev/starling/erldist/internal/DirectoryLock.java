package dev.starling.erldist.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Lets the threads and processes that write the directory of an authority take turns. A thread that
 * holds the lock may take it again.
 *
 * <p>It is the system's lock on the file {@code .lock}, so it ends with its process. The holder
 * removes that file at the end, because scripts copy and list the directory. A waiting process may
 * therefore get the lock of a file that is gone, and then tries again. A line in the file tells
 * that it was made here, also by a run that was killed. A file without that line is only locked.
 */
public final class DirectoryLock implements Closeable {
  /** The system's locks belong to a whole process. By the file; also the monitor for waiting. */
  private static final Map<Path, Thread> HOLDERS = new HashMap<>();

  private static final String MARK = "lock of starling certs\n";

  private final Path file;
  private final boolean isOutermost;

  /** Closing any channel of a file ends the lock of this process, so all stay open until then. */
  private final List<FileChannel> channels = new ArrayList<>();

  private DirectoryLock(Path file, boolean isOutermost) {
    this.file = file;
    this.isOutermost = isOutermost;
  }

  /**
   * Waits for the lock of a directory that exists.
   *
   * @param notices learns that this waits for another process, or goes on without the system's lock
   * @throws InterruptedIOException if the thread is interrupted
   */
  public static DirectoryLock take(Path directory, Consumer<String> notices) throws IOException {
    Path file = directory.toRealPath().resolve(".lock");
    DirectoryLock lock = new DirectoryLock(file, enter(file));
    try {
      if (lock.isOutermost) {
        lock.lockFile(notices);
      }
    } catch (IOException | UnsupportedOperationException | OverlappingFileLockException e) {
      if (Thread.currentThread().isInterrupted()) {
        lock.release();
        throw interrupted(file);
      }
      notices.accept(
          "warning: %s cannot be locked (%s); make sure that nothing else writes there meanwhile, or revocations can get lost"
              .formatted(directory, Causes.describe(e)));
    }
    return lock;
  }

  /** Returns false if this thread has entered before. */
  private static boolean enter(Path file) throws InterruptedIOException {
    synchronized (HOLDERS) {
      if (Thread.currentThread().equals(HOLDERS.get(file))) {
        return false;
      }
      try {
        while (HOLDERS.putIfAbsent(file, Thread.currentThread()) != null) {
          HOLDERS.wait();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw interrupted(file);
      }
      return true;
    }
  }

  private static InterruptedIOException interrupted(Path file) {
    return new InterruptedIOException("interrupted while waiting for " + file);
  }

  private void lockFile(Consumer<String> notices) throws IOException {
    boolean hasWaited = false;
    do {
      closeChannels();
      FileChannel channel = openOrCreate();
      if (channel.tryLock() == null) {
        if (!hasWaited) {
          notices.accept("waiting for another run that writes to " + file.getParent());
        }
        hasWaited = true;
        var unused = channel.lock();
      }
    } while (!holdsPresentFile());
  }

  private FileChannel openOrCreate() throws IOException {
    while (true) {
      try {
        channels.add(FileChannel.open(file, CREATE_NEW, READ, WRITE));
        giveToOwnerOfDirectory();
        mark(channels.get(0));
        return channels.get(0);
      } catch (FileAlreadyExistsException exists) {
        try {
          channels.add(FileChannel.open(file, READ, WRITE, NOFOLLOW_LINKS));
          return channels.get(0);
        } catch (NoSuchFileException gone) {
          // Its holder has just removed it.
        }
      }
    }
  }

  private static void mark(FileChannel channel) {
    try {
      channel.write(US_ASCII.encode(MARK));
    } catch (IOException e) {
      // The lock also works on a full disk. The file then stays.
    }
  }

  private static boolean isMarked(FileChannel channel) throws IOException {
    ByteBuffer content = ByteBuffer.allocate(MARK.length() + 1);
    channel.read(content, 0);
    return content.flip().equals(US_ASCII.encode(MARK));
  }

  /** The owner could not open a file that a killed run of root has left. */
  private void giveToOwnerOfDirectory() {
    try {
      Files.getFileAttributeView(file, FileOwnerAttributeView.class, NOFOLLOW_LINKS)
          .setOwner(Files.getOwner(file.resolveSibling(".")));
    } catch (IOException | UnsupportedOperationException e) {
      // Only root may do that.
    }
  }

  /** Java tells no identity of an open file, but refuses a second lock on the same one. */
  private boolean holdsPresentFile() throws IOException {
    try {
      FileChannel present = FileChannel.open(file, WRITE, NOFOLLOW_LINKS);
      channels.add(present);
      var unused = present.tryLock();
      return false;
    } catch (NoSuchFileException e) {
      return false;
    } catch (OverlappingFileLockException e) {
      return true;
    }
  }

  @Override
  public void close() throws IOException {
    try {
      if (!channels.isEmpty() && isMarked(channels.get(0))) {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      // A file that stays blocks nobody.
    } finally {
      release();
    }
  }

  private void release() throws IOException {
    try {
      closeChannels();
    } finally {
      if (isOutermost) {
        synchronized (HOLDERS) {
          HOLDERS.remove(file);
          HOLDERS.notifyAll();
        }
      }
    }
  }

  private void closeChannels() throws IOException {
    while (!channels.isEmpty()) {
      channels.remove(0).close();
    }
  }
}
