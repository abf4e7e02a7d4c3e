package dev.starling.swarm.internal.loop;

import dev.starling.core.api.ValueException;
import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.internal.LogLimiter;
import java.lang.System.Logger;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Reports what would otherwise go unnoticed: failed writes and messages whose outcome the program
 * does not read, and entries that do not fit the type with which it reads them. Thread-safe.
 */
public final class DataFaults {
  /** A program attaches its functions after the call, and so possibly after the failure. */
  static final long GRACE_NANOS = 500_000_000;

  /** Further failures are only counted. */
  static final int MAX_WATCHED = 1_024;

  /** Limits the reports that wait for the event loop. */
  private static final int MAX_REPORTING = 16;

  private static final Logger LOG = BackgroundLogger.of("dev.starling.data");

  private static final class Failure {
    final WriteFuture<?> outcome;
    final String text;
    final Throwable why;

    /** When the event loop first saw it. */
    @Nullable Now seen;

    Failure(WriteFuture<?> outcome, String text, Throwable why) {
      this.outcome = outcome;
      this.text = text;
      this.why = why;
    }
  }

  private final LongAdder failedWrites = new LongAdder();
  private final LogLimiter unread = new LogLimiter(LOG, System::nanoTime);
  private final LogLimiter unreadable = new LogLimiter(LOG, System::nanoTime);

  /** The collections whose problem is on its way to the event loop. */
  private final Set<String> reporting = ConcurrentHashMap.newKeySet();

  private final Queue<Failure> watched = new ArrayDeque<>();
  private final LostMessages messages = new LostMessages();
  private volatile boolean watching;
  private boolean closed;

  public LostMessages messages() {
    return messages;
  }

  public long failedWrites() {
    return failedWrites.sum();
  }

  public long unreadableEntries() {
    return unreadable.failureCount();
  }

  /**
   * Takes a write that has failed.
   *
   * @param target what was written, such as {@code map prices}
   */
  public synchronized void writeFailed(WriteFuture<?> outcome, String target, Throwable why) {
    failedWrites.increment();
    if (outcome.isRead()) {
      return;
    }
    String text = "a write to " + target + " failed: " + why.getMessage();
    if (closed) {
      unread.logFailure(text, why);
    } else if (watched.size() < MAX_WATCHED) {
      watched.add(new Failure(outcome, text, why));
      watching = true;
    }
  }

  /** Reports the failures that nobody has read in time. Only for the event loop. */
  void advance(Problems problems, Now now) {
    messages.advance(now);
    if (!watching) {
      return;
    }
    synchronized (this) {
      watched.removeIf(failure -> {
        Now seen = failure.seen == null ? now : failure.seen;
        failure.seen = seen;
        boolean due = now.nanos() - seen.nanos() >= GRACE_NANOS;
        if (due && !failure.outcome.isRead()) {
          String text = failure.text + "; the program has not read this result";
          unread.logFailure(text, failure.why);
          problems.occurred(now, ProblemCause.STATE_WRITES, "writes", 1, text);
        }
        return due || failure.outcome.isRead();
      });
      watching = !watched.isEmpty();
    }
  }

  /** Logs what nobody has read so far, and later failures at once. */
  synchronized void close() {
    closed = true;
    messages.flush();
    for (Failure failure : watched) {
      if (!failure.outcome.isRead()) {
        unread.logFailure(failure.text, failure.why);
      }
    }
    watched.clear();
  }

  /**
   * Takes an entry that cannot be read.
   *
   * @param collection such as {@code map prices}
   */
  public void entryUnreadable(CoreAccess loop, String collection, ValueException why) {
    String text =
        "an entry does not fit the type of this program and is left out: "
            + String.valueOf(why.getMessage()).replaceAll("\\p{Cntrl}", " ")
            + "; "
            + ProblemCause.STATE_COLLECTION.advice();
    unreadable.logFailure(text, why);
    if (reporting.size() < MAX_REPORTING && reporting.add(collection)) {
      loop.input((core, now) -> {
        reporting.remove(collection);
        core.problems().occurred(now, ProblemCause.STATE_COLLECTION, collection, 1, text);
      });
    }
  }
}
