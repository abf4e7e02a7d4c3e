package dev.starling.erldist.internal;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What Starling itself asks of {@code TlsFiles}, which has no public method for that. */
public final class TlsAccess {
  /** Takes a {@code TlsFiles}, on whose package this one must not depend. */
  public interface Reader {
    @Nullable String failure(Object files);

    Revocations revocations(Object files);
  }

  private static volatile @Nullable Reader reader;

  private TlsAccess() {}

  /** Called when the class {@code TlsFiles} is initialized. */
  public static void grant(Reader access) {
    reader = access;
  }

  /** Returns why the files were not used when they were last read; otherwise null. */
  public static @Nullable String failure(Object files) {
    return Objects.requireNonNull(reader).failure(files);
  }

  /** Returns the revocations that are in use. */
  public static Revocations revocations(Object files) {
    return Objects.requireNonNull(reader).revocations(files);
  }
}
