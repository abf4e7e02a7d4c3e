package dev.starling.app.cli.data;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Follows the upload of a backup, and tells a user who ends the command whether the restore goes
 * on. A node changes nothing before it has the end of the upload, and cannot be stopped after that.
 */
final class InterruptNotice extends FilterInputStream {
  private enum Phase {
    SENDING,
    SENT,
    /** The user was told that nothing is restored, so the upload must not be completed. */
    INTERRUPTED
  }

  private final AtomicReference<Phase> phase = new AtomicReference<>(Phase.SENDING);
  private final Thread hook;

  private InterruptNotice(InputStream backup, Consumer<String> user) {
    super(backup);
    hook = new Thread(() -> user.accept(interrupt()), "interrupted");
  }

  /** Returns the stream to upload. Closing it ends the watch, and leaves {@code backup} open. */
  static InterruptNotice watch(InputStream backup, Consumer<String> user) {
    InterruptNotice notice = new InterruptNotice(backup, user);
    Runtime.getRuntime().addShutdownHook(notice.hook);
    return notice;
  }

  private String interrupt() {
    return phase.compareAndSet(Phase.SENDING, Phase.INTERRUPTED)
        ? "interrupted before the whole file was sent; nothing was restored"
        : "interrupted, but that does not stop the restore: the file was sent, and the node goes on"
            + " unless the file is damaged";
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    int count = in.read(into, offset, length);
    if (count < 0 && phase.compareAndExchange(Phase.SENDING, Phase.SENT) == Phase.INTERRUPTED) {
      throw new InterruptedIOException("interrupted");
    }
    return count;
  }

  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The process is ending, and the hook runs.
    }
  }
}
