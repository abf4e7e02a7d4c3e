package dev.starling.journal;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Thrown when a journal cannot be opened or written. */
public final class JournalException extends IOException {
  private static final long serialVersionUID = 1;

  /** The reason for a failure. */
  public enum Reason {
    /** The disk is full or a quota is exhausted. */
    FULL,
    /** The file system is mounted read-only. */
    READ_ONLY,
    /** The user of this process lacks permission. */
    DENIED,
    /** Another process, or another journal in this process, holds the lock of the directory. */
    IN_USE,
    /** Written by a later release. */
    NEWER_FORMAT,
    /** Anything else. */
    IO
  }

  private final Reason reason;
  private final String path;

  JournalException(Reason reason, String path, String message, @Nullable Throwable cause) {
    super(path + ": " + message, cause);
    this.reason = reason;
    this.path = path;
  }

  static JournalException of(Storage storage, String name, String failed, IOException cause) {
    if (cause instanceof JournalException known) {
      return known;
    }
    Reason reason = storage.reasonOf(cause);
    return new JournalException(
        reason,
        storage.path(name),
        failed + ": " + describe(storage.path(name), reason, cause),
        cause);
  }

  /** Some exceptions have no message, and some have only the path as their message. */
  private static String describe(String path, Reason reason, IOException cause) {
    String message = cause.getMessage();
    String name = reason == Reason.DENIED ? "permission denied" : cause.getClass().getSimpleName();
    if (message == null) {
      return name;
    }
    boolean isPath = message.equals(path);
    return isPath || reason == Reason.DENIED ? name + ": " + message : message;
  }

  public Reason reason() {
    return reason;
  }

  /** Returns the path of the file or directory concerned. */
  public String path() {
    return path;
  }
}
