package dev.starling.journal;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/**
 * The file operations that a journal needs on its directory. Names are plain file names. Used by
 * one thread.
 */
public interface Storage {
  /** How a file is opened. */
  enum Mode {
    READ,
    /** For reading and appending. The file must exist. */
    APPEND,
    /** For reading and appending. The file must not exist. */
    CREATE
  }

  /** The lock of a directory, held until it is closed. */
  interface Lock extends Closeable {
    /**
     * Returns whether the lock still protects the directory. It does not after {@link #close}, or
     * when somebody has deleted, moved or replaced the locked file.
     */
    boolean isHeld();
  }

  /**
   * Returns the path of a file for use in messages, or that of the directory if {@code name} is
   * empty.
   */
  String path(String name);

  /**
   * Creates the directory if it is missing, and locks it until the result is closed or the process
   * ends.
   *
   * @throws IOException with {@link JournalException.Reason#IN_USE} if another journal holds the
   *     lock
   */
  Lock lock() throws IOException;

  /** Returns the names of all files, in any order. */
  List<String> list() throws IOException;

  StorageFile open(String name, Mode mode) throws IOException;

  /** Returns the size of the file that has this name now, in bytes; -1 if there is none. */
  long size(String name) throws IOException;

  /** Renames a file atomically. The target must not exist. */
  void rename(String from, String to) throws IOException;

  void delete(String name) throws IOException;

  /** Makes all creations, renames and deletions of files durable. */
  void syncDirectory() throws IOException;

  /** Returns the reason for a failure of one of these methods. */
  JournalException.Reason reasonOf(IOException failure);
}
