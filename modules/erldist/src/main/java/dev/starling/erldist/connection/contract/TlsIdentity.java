package dev.starling.erldist.connection.contract;

import dev.starling.erldist.connection.NodeName;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;

/**
 * Provides TLS for the connections of an endpoint: the certificate of this node, and the rules for
 * those of its peers. All methods are called on the event loop, except for {@link #refresh} and
 * {@link #isRevoked}.
 */
public interface TlsIdentity {
  /** Returns an engine for the dialing side. */
  SSLEngine dial();

  /** Returns an engine that requires a certificate of the dialing side. */
  SSLEngine accept();

  /**
   * Checks the name that a peer has sent after it has proven its certificate. The engines only
   * check who issued the certificate.
   *
   * @throws CertificateException if the certificate is not valid for {@code peer}; the message says
   *     for which nodes it is
   */
  void verify(NodeName peer, SSLSession session) throws CertificateException;

  /**
   * Checks that a peer that was found by {@code DistEndpoint.connectAt} may answer at that host. By
   * default, its certificate must be valid for a node named {@code any} there.
   *
   * @throws CertificateException if the certificate does not cover {@code host}
   */
  default void verifyHost(String host, SSLSession session) throws CertificateException {
    verify(new NodeName("any", host), session);
  }

  /**
   * Called regularly, on a thread that may block. Reads changed certificates, for later
   * connections.
   */
  void refresh();

  /** Returns whether the certificate of a connected peer was revoked since it connected. */
  boolean isRevoked(SSLSession session);
}
