package dev.starling.swarm.internal.messaging;

import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.support.WholeFiles;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Knows whether the inbox has a client, also after a restart. Otherwise a BEAM subscriber, which
 * usually returns first, would confirm the messages that wait for that client.
 *
 * <p>The mark is a file of its own in the data directory, since a release that does not know a
 * record of the journal refuses the directory. It counts whatever its content, so that neither
 * damage nor a later version gives messages away. Thread-safe.
 */
public final class InboxClient {
  private static final String FILE = "inbox-client";
  private static final String CONTENT = "starling inbox-client 1\n";

  private final @Nullable Path file;
  private final Executor background;
  private volatile boolean known;
  private boolean stored;
  private boolean warned;

  /**
   * Reads the mark.
   *
   * @param directory null if the node has no data directory
   */
  public InboxClient(@Nullable Path directory, Executor background) {
    this.file = directory == null ? null : directory.resolve(FILE);
    this.background = background;
    this.stored = file != null && Files.exists(file);
    this.known = stored;
  }

  /** Returns one that remembers nothing across a restart. */
  public static InboxClient inMemory() {
    return new InboxClient(null, Runnable::run);
  }

  boolean isKnown() {
    return known;
  }

  /** A client asks for messages. Waits for the disk until the mark has been written once. */
  synchronized void remember() {
    known = true;
    if (file == null || stored) {
      return;
    }
    try {
      WholeFiles.write(file, CONTENT, "rw-------");
      stored = true;
    } catch (IOException e) {
      warn("write", e); // The client is served all the same, and its next request tries again.
    }
  }

  /** This run has no inbox. Does not wait for the disk. */
  void forget() {
    known = false;
    background.execute(this::delete);
  }

  private synchronized void delete() {
    if (file == null || known) {
      return;
    }
    try {
      Files.deleteIfExists(file);
      stored = false;
    } catch (IOException e) {
      warn("delete", e);
    }
  }

  private void warn(String action, IOException cause) {
    if (!warned) {
      warned = true;
      InboxWarnings.LOG.log(
          Level.WARNING,
          "cannot {0} {1}, which tells the next start whether the inbox has a client: {2}",
          action,
          file,
          Causes.describe(cause));
    }
  }
}
