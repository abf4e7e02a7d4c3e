package dev.starling.swarm.internal.security;

import dev.starling.core.port.SwarmSize;
import dev.starling.core.register.LeafCertificate;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.connection.TlsIdentity;
import dev.starling.erldist.internal.CertifiedNames;
import dev.starling.erldist.internal.NominalStart;
import dev.starling.erldist.internal.TlsAccess;
import dev.starling.erldist.tls.TlsFiles;
import java.math.BigInteger;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * The TLS of a node, which notes the certificates of its peers for the {@link CertificateWatch}.
 */
public final class WatchedIdentity implements TlsIdentity {
  private static final int MAX_PEERS = SwarmSize.NODES;

  final TlsFiles files;

  /** By node, the latest connection last. Only for the event loop. */
  final Map<String, Shown> peers = new LinkedHashMap<>();

  boolean hasRegister;

  /** The certificate with which a peer has connected. */
  static final class Shown {
    final Instant renewal;
    final Instant end;

    /** Whether it is valid for one node only, and not for all names on its hosts. */
    final boolean bindsName;

    /** What a register keeps of it; null without one. */
    @Nullable LeafCertificate registered;

    /** Stays true when a parked leaf is no member any more. */
    boolean isOfLeaf;

    Shown(X509Certificate certificate) {
      this.end = certificate.getNotAfter().toInstant();
      this.renewal = CertificateWatch.renewal(NominalStart.of(certificate), end);
      this.bindsName = CertifiedNames.of(certificate).node() != null;
    }
  }

  public WatchedIdentity(TlsFiles files) {
    this.files = files;
  }

  @Override
  public void verify(NodeName peer, SSLSession session) throws CertificateException {
    files.verify(peer, session);
    try {
      peers.remove(peer.toString());
      X509Certificate certificate = (X509Certificate) session.getPeerCertificates()[0];
      Shown shown = new Shown(certificate);
      shown.registered = hasRegister ? RegisteredCertificates.describe(certificate) : null;
      peers.put(peer.toString(), shown);
    } catch (SSLPeerUnverifiedException e) {
      throw new CertificateException(e);
    }
    if (peers.size() > MAX_PEERS) {
      peers.remove(peers.keySet().iterator().next());
    }
  }

  @Override
  public void verifyHost(String host, SSLSession session) throws CertificateException {
    files.verifyHost(host, session);
  }

  @Override
  public SSLEngine dial() {
    return files.dial();
  }

  @Override
  public SSLEngine accept() {
    return files.accept();
  }

  @Override
  public void refresh() {
    files.refresh();
  }

  @Override
  public boolean isRevoked(SSLSession session) {
    return files.isRevoked(session);
  }

  /** Returns whether a revocation list in use has this certificate. Quick, and for any thread. */
  public boolean isRevoked(X500Principal issuer, BigInteger serial) {
    return TlsAccess.revocations(files).include(issuer, serial);
  }
}
