package dev.starling.swarm.internal.security;

import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.callback.InputFiles;
import dev.starling.erldist.callback.RetryLog;
import dev.starling.erldist.connection.contract.Cookie;
import dev.starling.erldist.input.Doubts;
import dev.starling.erldist.internal.Causes;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The cookie in a file that may change. The former cookie remains valid for an hour, so that the
 * nodes of a swarm need not change at the same time.
 */
public final class CookieInFile implements Supplier<List<Cookie>> {
  public static final Duration CHECK_INTERVAL = Duration.ofSeconds(15);
  static final Duration OVERLAP = Duration.ofHours(1);

  private static final Logger LOG = BackgroundLogger.of("dev.starling.swarm");

  private final Path file;
  private final LongSupplier nanoClock;
  private volatile List<Cookie> valid;

  /** Used by {@link #refresh} only. */
  private long changedNanos;

  private final RetryLog problems = new RetryLog(LOG, "the cookie stays the same");

  /**
   * Reads the file. Blocks.
   *
   * @throws IOException if it contains no secret cookie, or is an {@code .erlang.cookie} that
   *     others than its owner can read
   */
  public CookieInFile(Path file, LongSupplier nanoClock) throws IOException {
    this.file = file;
    this.nanoClock = nanoClock;
    this.valid = List.of(read(file));
    warnOfDoubt();
    PosixFileAttributeView posix = Files.getFileAttributeView(file, PosixFileAttributeView.class);
    if (posix != null
        && posix.readAttributes().permissions().contains(PosixFilePermission.OTHERS_READ)) {
      LOG.log(Level.WARNING, "all users of this machine can read the cookie in {0}", file);
    }
  }

  private static Cookie read(Path file) throws IOException {
    Cookie cookie = Cookie.fromFile(file);
    Optional<String> why = cookie.whyNoSecret();
    if (why.isPresent()) {
      throw new IOException("the cookie in " + file + " " + why.get());
    }
    return cookie;
  }

  private void warnOfDoubt() {
    valid
        .get(0)
        .doubt()
        .ifPresent(doubt -> LOG.log(Level.WARNING, Doubts.warning("the cookie in " + file, doubt)));
  }

  /** Returns the valid cookies, the one in the file first. */
  @Override
  public List<Cookie> get() {
    return valid;
  }

  /** Returns why the file was not used when it was last read; otherwise null. */
  public @Nullable String failure() {
    return problems.failure();
  }

  /** Reads the file again. Blocks. If it is not usable, the cookies stay the same. */
  public synchronized void refresh() {
    if (InputFiles.isPipe(file)) {
      return;
    }
    Cookie current = valid.get(0);
    try {
      Cookie read = read(file);
      problems.succeeded();
      if (!read.equals(current)) {
        valid = List.of(read, current);
        warnOfDoubt();
        changedNanos = nanoClock.getAsLong();
        LOG.log(
            Level.INFO,
            "the cookie in {0} has changed; the former one is valid for {1} more minutes",
            file,
            OVERLAP.toMinutes());
      } else if (valid.size() > 1 && nanoClock.getAsLong() - changedNanos >= OVERLAP.toNanos()) {
        valid = List.of(current);
        LOG.log(Level.INFO, "the former cookie is not valid any more");
      }
    } catch (IOException e) {
      problems.failed(Causes.describe(e));
    }
  }
}
