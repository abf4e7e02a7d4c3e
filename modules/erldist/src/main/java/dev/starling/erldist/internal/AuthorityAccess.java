package dev.starling.erldist.internal;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What {@code starling certs} asks of a {@code PrivateAuthority} beyond its public methods. */
public abstract class AuthorityAccess {
  private static volatile @Nullable Function<Object, AuthorityAccess> reader;

  protected AuthorityAccess() {}

  /** Called when the class {@code PrivateAuthority} is initialized. */
  public static void grant(Function<Object, AuthorityAccess> access) {
    reader = access;
  }

  /** Takes a {@code PrivateAuthority}, on whose package this one must not depend. */
  public static AuthorityAccess of(Object authority) {
    return Objects.requireNonNull(reader).apply(authority);
  }

  /**
   * Checks that the key of the present certificate of a name may be certified again.
   *
   * @throws IllegalArgumentException if there is none, or if it is or may be revoked
   */
  public abstract void requireRenewable(String name) throws IOException;

  /**
   * What a node that still uses an earlier, unrevoked certificate of its name may lack.
   *
   * @param key the key of the new certificate
   * @param authority the authority of the new certificate
   */
  public record Missing(boolean key, boolean authority) {}

  /**
   * Like the public {@code issue}.
   *
   * @param keepsKey certifies the present key, which is checked as by {@link #requireRenewable}
   */
  public abstract Missing issue(
      String name, List<String> moreHosts, Duration validity, boolean keepsKey) throws IOException;

  /** Revokes all of these names with one signature and one write, or none. */
  public abstract void revoke(List<String> names) throws IOException;

  /** Returns the certificate that expires first, of the authority and those above it. */
  public abstract X509Certificate firstToEnd() throws IOException;
}
