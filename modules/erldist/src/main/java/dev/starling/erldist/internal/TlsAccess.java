package dev.starling.erldist.internal;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What Starling itself asks of {@code TlsFiles}, which has no public method for that. */
public final class TlsAccess {
  /** Takes a {@code TlsFiles}, on whose package this one must not depend. */
  public interface Reader {
    @Nullable String failure(Object files);

    Revocations revocations(Object files);

    List<X509Certificate> authorities(Object files);

    boolean leadsToAny(List<X509Certificate> chain, List<X509Certificate> authorities);

    List<X509Certificate> issuers(List<X509Certificate> chain, List<X509Certificate> authorities);

    List<X509Certificate> ownPath(Object files);

    void watchRefusals(Object files, Consumer<RefusedCertificate> listener);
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

  /** Returns the authorities that are in use. */
  public static List<X509Certificate> authorities(Object files) {
    return Objects.requireNonNull(reader).authorities(files);
  }

  /** Returns whether the signatures of a chain lead to an authority. Takes about a millisecond. */
  public static boolean leadsToAny(List<X509Certificate> chain, List<X509Certificate> authorities) {
    return Objects.requireNonNull(reader).leadsToAny(chain, authorities);
  }

  /** Returns the issuers on the path that lasts longest, the nearest first. Takes as long. */
  public static List<X509Certificate> issuers(
      List<X509Certificate> chain, List<X509Certificate> authorities) {
    return Objects.requireNonNull(reader).issuers(chain, authorities);
  }

  /** Returns the own certificate, followed by its {@link #issuers}. */
  public static List<X509Certificate> ownPath(Object files) {
    return Objects.requireNonNull(reader).ownPath(files);
  }

  /** Sets who is told of refused callers, on the thread of the handshakes. */
  public static void watchRefusals(Object files, Consumer<RefusedCertificate> listener) {
    Objects.requireNonNull(reader).watchRefusals(files, listener);
  }
}
