package dev.starling.erldist.certificate;

import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.input.Controls;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.internal.RefusedCertificate;
import dev.starling.erldist.internal.RefusedCertificate.Fault;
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
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Accepts certificates of the given authorities. Errors say what is wrong with a certificate. */
public final class NodeTrustManager extends X509ExtendedTrustManager {
  private static final int MAX_NAME_CHARACTERS = 255;

  private final X509ExtendedTrustManager authorities;

  private final List<X509Certificate> certificates;
  private final Revocations revocations;
  private final @Nullable Instant time;
  private final @Nullable Consumer<RefusedCertificate> refusals;

  private NodeTrustManager(
      X509ExtendedTrustManager authorities,
      List<X509Certificate> certificates,
      Revocations revocations,
      @Nullable Instant time,
      @Nullable Consumer<RefusedCertificate> refusals) {
    this.time = time;
    this.authorities = authorities;
    this.certificates = certificates;
    this.revocations = revocations;
    this.refusals = refusals;
  }

  public static NodeTrustManager of(List<X509Certificate> authorities, Revocations revocations)
      throws GeneralSecurityException, IOException {
    return at(null, authorities, revocations);
  }

  /** Checks certificates as if it were another time, unless that is null. */
  private static NodeTrustManager at(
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
        return new NodeTrustManager(extended, authorities, revocations, time, null);
      }
    }
    throw new IllegalStateException("every Java platform verifies X.509 certificates");
  }

  /** Returns the same authorities with further revocations. */
  NodeTrustManager and(Revocations more) {
    return new NodeTrustManager(authorities, certificates, revocations.and(more), time, refusals);
  }

  /** Returns the same, but tells a listener of each caller that it refuses. */
  NodeTrustManager reportingTo(Consumer<RefusedCertificate> listener) {
    return new NodeTrustManager(authorities, certificates, revocations, time, listener);
  }

  /** Returns the same, as of the first moment at which a whole chain can have been valid. */
  NodeTrustManager whenAllBegun(X509Certificate[] chain)
      throws GeneralSecurityException, IOException {
    Instant allBegun =
        Collections.max(Stream.of(chain).map(each -> each.getNotBefore().toInstant()).toList());
    return at(allBegun, certificates, revocations);
  }

  List<X509Certificate> authorities() {
    return certificates;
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
    throw new OtherNameException(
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
      if (refusals != null) {
        refusals.accept(new RefusedCertificate(chain[0], fault(chain, type), Causes.describe(e)));
      }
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

  /**
   * Checks the whole path at another date. A check of the signatures alone would let any node, or
   * the thief of one, act as an authority and choose the names in the problems of this one.
   */
  private Fault fault(X509Certificate[] chain, String type) {
    boolean isRevoked = isRevoked(chain);
    if (!isRevoked && dateFault(chain) == null) {
      return Fault.OTHER;
    }
    try {
      whenAllBegun(chain).authorities.checkClientTrusted(chain, type);
      return isRevoked ? Fault.REVOKED : Fault.DATES;
    } catch (GeneralSecurityException | IOException e) {
      return Fault.OTHER;
    }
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

  /** Names the first certificate of a chain whose dates do not fit; null if all fit. */
  private @Nullable String dateFault(X509Certificate[] chain) {
    for (X509Certificate certificate : chain) {
      try {
        certificate.checkValidity(Date.from(time == null ? Instant.now() : time));
      } catch (CertificateExpiredException e) {
        return name(certificate, chain) + " expired at " + certificate.getNotAfter().toInstant();
      } catch (CertificateNotYetValidException e) {
        return name(certificate, chain)
            + " is not valid before "
            + certificate.getNotBefore().toInstant();
      }
    }
    return null;
  }

  /**
   * A peer can append any certificate to its chain, so only what an authority has signed is quoted.
   */
  private String name(X509Certificate certificate, X509Certificate[] chain) {
    if (certificate.equals(chain[0])) {
      return "the certificate";
    }
    List<X509Certificate> upward =
        Stream.concat(
                Stream.of(certificate),
                Stream.of(chain).filter(each -> each.getBasicConstraints() >= 0))
            .toList();
    return Chains.firstToEnd(upward, certificates).isPresent()
        ? "the certificate of its authority " + CertifiedNames.subject(certificate)
        : "a certificate of its chain";
  }

  private String describe(X509Certificate[] chain, CertificateException problem) {
    String dates = dateFault(chain);
    if (dates != null) {
      return dates;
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
