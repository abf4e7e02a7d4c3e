package dev.starling.server.backup;

import java.io.IOException;

/**
 * The input is no backup, has an unknown format, or is damaged or incomplete. The message continues
 * a sentence that begins with the name of the input, such as "is incomplete".
 *
 * <p>{@link BackupWriter} throws it, with a whole sentence, if a backup would be incomplete.
 */
public final class BackupException extends IOException {
  private static final long serialVersionUID = 1L;

  public BackupException(String message) {
    super(message);
  }
}
