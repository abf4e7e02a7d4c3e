package dev.starling.swarm.internal.security;

import dev.starling.core.port.SwarmSize;
import dev.starling.erldist.certificate.CertifiedNames;
import dev.starling.erldist.certificate.NodeCertificates;
import dev.starling.erldist.certificate.Revocations;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.connection.contract.TlsIdentity;
import dev.starling.erldist.internal.NominalStart;
import java.math.BigInteger;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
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

  final NodeCertificates files;

  /** By node, the latest connection last. Only for the event loop. */
  final Map<String, Shown> peers = new LinkedHashMap<>();

  private final Issuers issuers = new Issuers();
  private Predicate<String> needsOwn = node -> false;
  private Consumer<String> lacksOwn = node -> {};

  /** The certificate with which a peer has connected. */
  static final class Shown {
    final Instant renewal;
    final Instant end;

    /** The intermediate authority that expires before it, if there is one. */
    final OwnPath.@Nullable Dates ending;

    final Issuers.Issuer issuer;
    final BigInteger serial;
    final Instant start;
    final @Nullable String commonName;

    /** Whether it is valid for one node only, and not for all names on its hosts. */
    final boolean bindsName;

    /** Stays true when a parked leaf is no member any more. */
    boolean isOfLeaf;

    Shown(X509Certificate certificate, Issuers.Issuer issuer, List<X509Certificate> authorities) {
      String node = CertifiedNames.of(certificate).node();
      this.issuer = issuer;
      this.serial = certificate.getSerialNumber();
      this.start = NominalStart.of(certificate);
      this.commonName = node != null ? node : CertifiedNames.commonName(certificate);
      this.end = certificate.getNotAfter().toInstant();
      X509Certificate first = issuer.endingBefore(certificate, authorities);
      this.ending = first == null ? null : OwnPath.Dates.of(first);
      // As in the register, the shorter of the two lifetimes decides the notice.
      this.renewal =
          ending == null
              ? OwnPath.renewal(start, end)
              : Collections.max(
                  List.of(
                      OwnPath.renewal(ending.issued(), ending.end()),
                      OwnPath.renewal(start, end).minus(Duration.between(ending.end(), end))));
      this.bindsName = node != null;
    }

    Instant endOfChain() {
      return ending == null ? end : ending.end();
    }
  }

  public WatchedIdentity(NodeCertificates files) {
    this.files = files;
  }

  void requireOwn(Predicate<String> nodes, Consumer<String> refused) {
    this.needsOwn = nodes;
    this.lacksOwn = refused;
  }

  @Override
  public void verify(NodeName peer, SSLSession session) throws CertificateException {
    files.verify(peer, session);
    try {
      Certificate[] chain = session.getPeerCertificates();
      String node = peer.toString();
      Shown shown = new Shown((X509Certificate) chain[0], issuers.of(chain), files.authorities());
      if (!shown.bindsName && needsOwn.test(node)) {
        lacksOwn.accept(node);
        throw new CertificateException(UnboundLeaves.refusal(node));
      }
      peers.remove(node);
      peers.put(node, shown);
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
    return files.revocations().include(issuer, serial);
  }

  /** Also considers revocations by name, and those of intermediate authorities. */
  boolean isRevoked(Shown shown) {
    Revocations revoked = files.revocations();
    return isRevoked(shown.issuer.name(), shown.serial)
        || (shown.commonName != null
            && shown.start.isBefore(revoked.earliestStart(shown.commonName)))
        || shown.issuer.isRevokedBy(revoked);
  }
}
