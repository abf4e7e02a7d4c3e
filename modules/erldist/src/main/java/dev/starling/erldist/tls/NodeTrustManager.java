package dev.starling.erldist.tls;

import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.input.Controls;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.internal.CertifiedNames;
import dev.starling.erldist.internal.Revocations;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.PKIXReason;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Accepts certificates of the given authorities. Errors say what is wrong with a certificate. */
final class NodeTrustManager extends X509ExtendedTrustManager {
  private static final int MAX_NAME_CHARACTERS = 255;

  private final X509ExtendedTrustManager authorities;

  private final Revocations revocations;
  private final @Nullable Instant time;

  private NodeTrustManager(
      X509ExtendedTrustManager authorities, Revocations revocations, @Nullable Instant time) {
    this.time = time;
    this.authorities = authorities;
    this.revocations = revocations;
  }

  static NodeTrustManager of(List<X509Certificate> authorities, Revocations revocations)
      throws GeneralSecurityException, IOException {
    return at(null, authorities, revocations);
  }

  /** Checks certificates as if it were another time, unless that is null. */
  static NodeTrustManager at(
      @Nullable Instant time, List<X509Certificate> authorities, Revocations revocations)
      throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    for (X509Certificate authority : authorities) {
      store.setCertificateEntry("authority-" + store.size(), authority);
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    if (time == null) {
      factory.init(store);
    } else {
      PKIXBuilderParameters parameters = new PKIXBuilderParameters(store, null);
      parameters.setRevocationEnabled(false);
      parameters.setDate(Date.from(time));
      factory.init(new CertPathTrustManagerParameters(parameters));
    }
    for (TrustManager manager : factory.getTrustManagers()) {
      if (manager instanceof X509ExtendedTrustManager extended) {
        return new NodeTrustManager(extended, revocations, time);
      }
    }
    throw new IllegalStateException("every Java platform verifies X.509 certificates");
  }

  /** Returns the same authorities with further revocations. */
  NodeTrustManager and(Revocations more) {
    return new NodeTrustManager(authorities, revocations.and(more), time);
  }

  Revocations revocations() {
    return revocations;
  }

  boolean isRevoked(Certificate... chain) {
    return revocations.include(chain);
  }

  /** Throws an exception if {@code certificate} is not valid for {@code node}. */
  static void requireName(X509Certificate certificate, NodeName node) throws CertificateException {
    CertifiedNames names = CertifiedNames.of(certificate);
    if (names.include(node)) {
      return;
    }
    String host = (NetUtil.isValidIpV6Address(node.host()) ? "IP:" : "DNS:") + node.host();
    if (node.toString().equals(names.node())) {
      throw new CertificateException(
          "the certificate names " + node + ", but lacks the alternative name " + host);
    }
    // Whoever is only told that a host is missing adds it, and makes a certificate for all its
    // nodes.
    throw new CertificateException(
        ("the certificate is valid for " + names.describe() + ", not for " + node)
            + (names.node() != null
                ? ""
                : "; one for this node alone has CN="
                    + node
                    + " and the alternative name "
                    + host));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check(chain, () -> authorities.checkServerTrusted(chain, type, engine));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    try {
      check(chain, () -> authorities.checkClientTrusted(chain, type, engine));
    } catch (CertificateException e) {
      // A caller has not sent its node name yet.
      String name = CertifiedNames.commonName(chain[0]);
      if (name == null || name.length() > MAX_NAME_CHARACTERS) {
        throw e;
      }
      throw new CertificateException(
          e.getMessage() + "; it names " + Controls.masked(name), e.getCause());
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain, () -> authorities.checkServerTrusted(chain, type));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain, () -> authorities.checkClientTrusted(chain, type));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check(chain, () -> authorities.checkServerTrusted(chain, type, socket));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check(chain, () -> authorities.checkClientTrusted(chain, type, socket));
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return authorities.getAcceptedIssuers();
  }

  private interface Check {
    void run() throws CertificateException;
  }

  private void check(X509Certificate[] chain, Check check) throws CertificateException {
    try {
      check.run();
    } catch (CertificateException e) {
      // The JDK derives the alert for the peer from the cause.
      throw new CertificateException(describe(chain, e), e.getCause());
    }
    if (isRevoked(chain)) {
      throw new CertificateException(
          "the certificate was revoked",
          new CertPathValidatorException("revoked", null, null, -1, BasicReason.REVOKED));
    }
  }

  private String describe(X509Certificate[] chain, CertificateException problem) {
    for (X509Certificate certificate : chain) {
      try {
        certificate.checkValidity(Date.from(time == null ? Instant.now() : time));
      } catch (CertificateExpiredException e) {
        return "the certificate expired at " + certificate.getNotAfter().toInstant();
      } catch (CertificateNotYetValidException e) {
        return "the certificate is not valid before " + certificate.getNotBefore().toInstant();
      }
    }
    return isOfUnknownAuthority(problem)
        ? "the certificate was issued by an authority that is not trusted here"
        : "the certificate is not valid: " + Causes.describe(problem);
  }

  private static boolean isOfUnknownAuthority(CertificateException problem) {
    Throwable cause = problem.getCause();
    return cause instanceof CertPathBuilderException
        || (cause instanceof CertPathValidatorException path
            && (path.getReason() == PKIXReason.NO_TRUST_ANCHOR
                || path.getReason() == BasicReason.INVALID_SIGNATURE));
  }
}
