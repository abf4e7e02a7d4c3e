package dev.starling.testkit.disk;

import dev.starling.journal.JournalException.Reason;
import dev.starling.journal.Storage;
import dev.starling.journal.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.random.RandomGenerator;

/**
 * A simulated directory on a disk that guarantees only synced data. A crash loses a random part of
 * the unsynced pages, and may change the length of files. Each creation, renaming and deletion
 * since the last sync of the directory is lost or kept independently of the others. After a failed
 * {@code force} the data can still be read but is never written, and the next {@code force}
 * succeeds, as on Linux.
 *
 * <p>Tests request the faults. The random source decides what survives a crash, so the same seed
 * gives the same run.
 */
public final class VirtualDisk implements Storage {
  /** Operations that change the disk, and are counted. */
  public enum Operation {
    CREATE,
    WRITE,
    FORCE,
    TRUNCATE,
    RENAME,
    DELETE,
    SYNC_DIRECTORY
  }

  /** A change of the directory that is not synced yet. */
  private interface Change extends Consumer<Map<String, Inode>> {}

  private final RandomGenerator random;
  private final int pageBytes;
  private final List<Change> changes = new ArrayList<>();
  private Map<String, Inode> current = new TreeMap<>();
  private Map<String, Inode> synced = new TreeMap<>();
  private long capacityBytes = Long.MAX_VALUE;
  private LongPredicate unreadable = position -> false;
  private boolean readOnly;
  private boolean shortWrites;
  private long operations;
  private long syncs;
  private long cutAt = Long.MAX_VALUE;
  private long readOnlyAt = Long.MAX_VALUE;
  private long failAt = Long.MAX_VALUE;
  private Reason failure = Reason.IO;
  private boolean powerIsOff;
  private boolean locked;
  private int generation;

  /** Creates an empty directory on a disk that writes pages of {@code pageBytes} atomically. */
  public VirtualDisk(RandomGenerator random, int pageBytes) {
    this.random = random;
    this.pageBytes = pageBytes;
  }

  /** Returns the number of operations so far. */
  public long operations() {
    return operations;
  }

  /** Returns how often files were synced. */
  public long syncs() {
    return syncs;
  }

  /**
   * Cuts the power during the operation with the given number, counted from 0. The operation may or
   * may not take effect.
   */
  public void cutAt(long operation) {
    cutAt = operation;
  }

  /** Makes the operation with the given number fail. It may take effect partially. */
  public void failAt(long operation, Reason reason) {
    failAt = operation;
    failure = reason;
  }

  /** Sets the total size that all files may have. */
  public void resize(long bytes) {
    capacityBytes = bytes;
  }

  /** Returns how many more bytes the files may have. */
  public long usableBytes() {
    return Math.max(0, capacityBytes - current.values().stream().mapToLong(Inode::size).sum());
  }

  /** Makes reads fail that begin at one of these positions of a file. */
  public void failReads(LongPredicate positions) {
    unreadable = positions;
  }

  public void setReadOnly(boolean readOnly) {
    this.readOnly = readOnly;
    readOnlyAt = Long.MAX_VALUE;
  }

  /** Makes the disk read-only from the operation with the given number on. */
  public void setReadOnlyAt(long operation) {
    readOnlyAt = operation;
  }

  /** Sets whether a write may write fewer bytes than requested. */
  public void setShortWrites(boolean shortWrites) {
    this.shortWrites = shortWrites;
  }

  /**
   * Simulates the death of the process without a power failure: written data stays, and the lock is
   * released.
   */
  public void kill() {
    locked = false;
    powerIsOff = false;
    cutAt = Long.MAX_VALUE;
    failAt = Long.MAX_VALUE;
    generation++;
  }

  /** Simulates a power failure and the restart of the machine. Unsynced data may be lost. */
  public void crash() {
    kill();
    for (Change change : changes) {
      if (random.nextBoolean()) {
        change.accept(synced);
      }
    }
    changes.clear();
    current = new TreeMap<>(synced);
    current.values().forEach(inode -> inode.crash(random));
  }

  /** Replaces the disk by an empty one. */
  public void lose() {
    kill();
    changes.clear();
    current.clear();
    synced.clear();
  }

  /** Returns a copy of all files, for {@link #restore}. */
  public Map<String, byte[]> files() {
    Map<String, byte[]> files = new TreeMap<>();
    current.forEach((name, inode) -> files.put(name, inode.current().clone()));
    return files;
  }

  /** Returns the files that the worst power failure would leave. */
  public Map<String, byte[]> syncedFiles() {
    Map<String, byte[]> files = new TreeMap<>();
    synced.forEach((name, inode) -> files.put(name, inode.synced().clone()));
    return files;
  }

  /** Replaces the contents of the disk by an old copy. */
  public void restore(Map<String, byte[]> files) {
    lose();
    files.forEach((name, bytes) -> current.put(name, new Inode(pageBytes, bytes.clone())));
    synced.putAll(current);
  }

  @Override
  public String path(String name) {
    return name.isEmpty() ? "disk" : "disk/" + name;
  }

  @Override
  public Lock lock() throws IOException {
    if (locked) {
      throw new DiskFailure(Reason.IN_USE, "is in use");
    }
    locked = true;
    int holder = generation;
    return new Lock() {
      @Override
      public boolean isHeld() {
        return locked && generation == holder;
      }

      @Override
      public void close() {
        if (generation == holder) {
          locked = false;
        }
      }
    };
  }

  @Override
  public List<String> list() {
    checkPower();
    return List.copyOf(current.keySet());
  }

  @Override
  public StorageFile open(String name, Mode mode) throws IOException {
    checkPower();
    if (mode != Mode.CREATE) {
      return new OpenFile(find(name));
    }
    if (current.containsKey(name)) {
      throw new FileAlreadyExistsException(name);
    }
    Inode inode = new Inode(pageBytes);
    act(Operation.CREATE, () -> change(files -> files.put(name, inode)));
    return new OpenFile(inode);
  }

  @Override
  public long size(String name) {
    checkPower();
    Inode inode = current.get(name);
    return inode == null ? -1 : inode.size();
  }

  private Inode find(String name) throws IOException {
    Inode inode = current.get(name);
    if (inode == null) {
      throw new NoSuchFileException(name);
    }
    return inode;
  }

  @Override
  public void rename(String from, String to) throws IOException {
    Inode inode = find(from);
    if (current.containsKey(to)) {
      throw new FileAlreadyExistsException(to);
    }
    act(
        Operation.RENAME,
        () ->
            change(files -> {
              files.remove(from, inode);
              files.put(to, inode);
            }));
  }

  @Override
  public void delete(String name) throws IOException {
    checkPower();
    Inode inode = current.get(name);
    if (inode != null) {
      act(Operation.DELETE, () -> change(files -> files.remove(name, inode)));
    }
  }

  @Override
  public void syncDirectory() throws IOException {
    act(
        Operation.SYNC_DIRECTORY,
        () -> {
          changes.forEach(each -> each.accept(synced));
          changes.clear();
        });
  }

  @Override
  public Reason reasonOf(IOException failure) {
    return failure instanceof DiskFailure known ? known.reason : Reason.IO;
  }

  private void change(Change change) {
    change.accept(current);
    changes.add(change);
  }

  private void checkPower() {
    if (powerIsOff) {
      throw new PowerCut();
    }
  }

  /** Counts an operation and applies its effect, unless a fault prevents it. */
  private void act(Operation operation, Runnable effect) throws IOException {
    checkPower();
    readOnly |= operations == readOnlyAt;
    if (readOnly) {
      throw new DiskFailure(Reason.READ_ONLY, "read-only file system");
    }
    long number = operations++;
    if (number == failAt) {
      throw new DiskFailure(failure, operation + " fails, as requested by the test");
    }
    if (number != cutAt) {
      effect.run();
      return;
    }
    if (random.nextBoolean()) {
      effect.run();
    }
    powerIsOff = true;
    throw new PowerCut();
  }

  private final class OpenFile implements StorageFile {
    private final Inode inode;
    private final int openedIn = generation;
    private boolean closed;

    OpenFile(Inode inode) {
      this.inode = inode;
    }

    private void check() {
      checkPower();
      if (closed || openedIn != generation) {
        throw new IllegalStateException("this file is closed");
      }
    }

    @Override
    public long size() {
      check();
      return inode.size();
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      check();
      if (unreadable.test(position)) {
        throw new DiskFailure(Reason.IO, "input/output error");
      }
      int count = (int) Math.min(target.remaining(), inode.size() - position);
      if (count <= 0) {
        return -1;
      }
      target.put(inode.current(), (int) position, count);
      return count;
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
      check();
      long used = current.values().stream().mapToLong(Inode::size).sum();
      int count = (int) Math.min(source.remaining(), Math.max(0, capacityBytes - used));
      if (count == 0 && source.hasRemaining()) {
        throw new DiskFailure(Reason.FULL, "no space left");
      }
      if (count > 1 && (operations == failAt || operations == cutAt || shortWrites)) {
        count = 1 + random.nextInt(count);
      }
      byte[] bytes = new byte[count];
      source.get(bytes);
      if (operations == failAt) {
        inode.append(bytes);
      }
      act(Operation.WRITE, () -> inode.append(bytes));
      return count;
    }

    @Override
    public void force() throws IOException {
      check();
      if (operations == failAt) {
        inode.failToForce();
      }
      act(Operation.FORCE, inode::force);
      syncs++;
    }

    @Override
    public void truncate(long size) throws IOException {
      check();
      act(Operation.TRUNCATE, () -> inode.truncate((int) size));
    }

    @Override
    public void close() {
      closed = true;
    }
  }
}
