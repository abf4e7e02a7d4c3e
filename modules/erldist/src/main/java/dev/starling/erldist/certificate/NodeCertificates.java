package dev.starling.erldist.certificate;

import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.callback.RetryLog;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.connection.contract.TlsIdentity;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.internal.RefusedCertificate;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a node in PEM files or key stores. Changed files are used for new connections;
 * existing connections continue. If the new files are not usable, the previous ones stay in use,
 * but new revocations apply.
 */
public final class NodeCertificates implements TlsIdentity {
  private static final System.Logger LOGGER =
      BackgroundLogger.of("dev.starling.erldist.tls.TlsFiles");
  private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

  private final NodeName self;
  private final KeySource source;

  private volatile Loaded loaded;
  private volatile Consumer<RefusedCertificate> refusals = refused -> {};

  private final RetryLog problems =
      new RetryLog(LOGGER, "the changed certificates are not used, the previous ones are");

  private record Loaded(
      Object version,
      NodeKeyManager own,
      NodeTrustManager trusted,
      List<X509Certificate> ownPath) {}

  /**
   * Loads the files of the node {@code self}. Blocks.
   *
   * @param certificate the certificate of this node, followed by those of intermediate authorities
   * @param key the unencrypted key of the certificate
   * @param authorities the certificates of the authorities that this node trusts, and their lists
   *     of revoked certificates
   * @throws IOException if a file cannot be read, or if other nodes would refuse the certificate:
   *     it expired, was issued by another authority, or is valid for other nodes
   */
  public NodeCertificates(NodeName self, Path certificate, Path key, Path authorities)
      throws IOException {
    this(self, certificate, key, authorities, false);
  }

  /**
   * Same, for a host whose clock may not be set yet.
   *
   * @param atAnyDate whether the own certificate may be expired or not valid yet. Those of peers,
   *     and later ones of this node, must be valid in any case
   */
  public NodeCertificates(
      NodeName self, Path certificate, Path key, Path authorities, boolean atAnyDate)
      throws IOException {
    this(self, new KeySource.InFiles(certificate, key, authorities), atAnyDate);
  }

  /**
   * Takes the identity of the node {@code self} from key stores. Each {@link #refresh} calls the
   * suppliers again.
   *
   * @param atAnyDate as in {@link #NodeCertificates(NodeName, Path, Path, Path, boolean)}
   * @throws IOException if a supplier throws, or if other nodes would refuse the certificate
   */
  public NodeCertificates(
      NodeName self,
      Supplier<KeyStore.PrivateKeyEntry> own,
      Supplier<List<X509Certificate>> authorities,
      boolean atAnyDate)
      throws IOException {
    this(self, new KeySource.InStores(own, authorities), atAnyDate);
  }

  private NodeCertificates(NodeName self, KeySource source, boolean atAnyDate) throws IOException {
    this.self = self;
    this.source = source;
    this.loaded = load(atAnyDate);
  }

  private Loaded load(boolean atAnyDate) throws IOException {
    // The version first: a file that changes while it is read is then read again.
    Object version = source.version();
    KeySource.Keys keys = source.read();
    KeyPairWithChain own = keys.own();
    try {
      NodeTrustManager trusted = NodeTrustManager.of(keys.authorities(), keys.revoked());
      X509Certificate[] chain = own.chain().toArray(X509Certificate[]::new);
      try {
        trusted.checkClientTrusted(chain, own.key().getAlgorithm());
      } catch (CertificateException e) {
        if (!atAnyDate) {
          throw e;
        }
        trusted.whenAllBegun(chain).checkClientTrusted(chain, own.key().getAlgorithm());
      }
      NodeTrustManager.requireName(chain[0], self);
      return new Loaded(
          version,
          new NodeKeyManager(own),
          trusted.reportingTo(refused -> refusals.accept(refused)),
          Stream.concat(
                  Stream.of(chain[0]), Chains.issuers(own.chain(), keys.authorities()).stream())
              .toList());
    } catch (GeneralSecurityException e) {
      throw new IOException(source.name() + ": " + Causes.describe(e), e);
    }
  }

  /** Returns the certificate that this node presents to new connections. */
  public X509Certificate certificate() {
    return loaded.own().certificate();
  }

  /** Returns the own certificate, followed by its issuers on the path that lasts longest. */
  public List<X509Certificate> ownPath() {
    return loaded.ownPath();
  }

  /** Returns the authorities that are in use. */
  public List<X509Certificate> authorities() {
    return loaded.trusted().authorities();
  }

  /** Returns the revocations that are in use. */
  public Revocations revocations() {
    return loaded.trusted().revocations();
  }

  /** Returns why the files were not used when they were last read; otherwise null. */
  public @Nullable String failure() {
    return problems.failure();
  }

  /** Sets who is told of refused callers, on the thread of the handshakes. */
  public void watchRefusals(Consumer<RefusedCertificate> listener) {
    refusals = listener;
  }

  @Override
  public synchronized void refresh() {
    if (!source.canBeReadAgain()) {
      return;
    }
    try {
      if (!source.version().equals(loaded.version())) {
        loaded = load(false);
        LOGGER.log(Level.INFO, "new certificates from " + source.name() + " are in use");
      }
      problems.succeeded();
    } catch (IOException e) {
      Loaded previous = loaded;
      NodeTrustManager stricter = previous.trusted().and(source.revocations());
      loaded = new Loaded(previous.version(), previous.own(), stricter, previous.ownPath());
      problems.failed(Causes.describe(e));
    }
  }

  @Override
  public SSLEngine dial() {
    SSLEngine engine = engine(loaded);
    engine.setUseClientMode(true);
    return engine;
  }

  @Override
  public SSLEngine accept() {
    SSLEngine engine = engine(loaded);
    engine.setUseClientMode(false);
    engine.setNeedClientAuth(true);
    return engine;
  }

  /**
   * Each connection has a context of its own, so that no session is resumed. A resumed session
   * would not verify the certificates again.
   */
  private static SSLEngine engine(Loaded files) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(new KeyManager[] {files.own()}, new TrustManager[] {files.trusted()}, null);
      SSLEngine engine = context.createSSLEngine();
      engine.setEnabledProtocols(PROTOCOLS);
      return engine;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has TLS", e);
    }
  }

  @Override
  public boolean isRevoked(SSLSession session) {
    try {
      return loaded.trusted().isRevoked(session.getPeerCertificates());
    } catch (SSLPeerUnverifiedException e) {
      return false;
    }
  }

  @Override
  public void verify(NodeName peer, SSLSession session) throws CertificateException {
    NodeTrustManager.requireName(certificateOf(session), peer);
  }

  @Override
  public void verifyHost(String host, SSLSession session) throws CertificateException {
    CertifiedNames names = CertifiedNames.of(certificateOf(session));
    if (!names.includeHost(host)) {
      throw new CertificateException(
          "the certificate is valid for "
              + names.describe()
              + ", not for the dialed host "
              + host
              + "; add that host to its alternative names");
    }
  }

  private static X509Certificate certificateOf(SSLSession session) throws CertificateException {
    try {
      return (X509Certificate) session.getPeerCertificates()[0];
    } catch (SSLPeerUnverifiedException e) {
      throw new CertificateException("the peer has no certificate", e);
    }
  }
}
