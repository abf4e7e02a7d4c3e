package dev.starling.testkit.disk;

import dev.starling.journal.JournalException.Reason;
import java.io.IOException;

/** An operation of the virtual disk failed. */
final class DiskFailure extends IOException {
  private static final long serialVersionUID = 1;

  final Reason reason;

  DiskFailure(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }
}
