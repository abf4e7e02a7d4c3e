package dev.starling.erldist.connection;

import dev.starling.erldist.connection.contract.TlsIdentity;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * While it is held, each accepted handshake blocks the thread for TLS inside its engine, and then
 * fails for lack of a key.
 */
public final class HeldIdentity implements TlsIdentity {
  private static final int ALL = 1_000_000;

  public final AtomicInteger engines = new AtomicInteger();

  /** Has a permit for each handshake that has reached the thread while held. */
  public final Semaphore entered = new Semaphore(0);

  private final TlsIdentity files;
  private volatile Semaphore passes = new Semaphore(ALL);
  private volatile boolean isHeld;

  public HeldIdentity(TlsIdentity files) {
    this.files = files;
  }

  public void hold() {
    entered.drainPermits();
    passes = new Semaphore(0);
    isHeld = true;
  }

  /** Lets so many handshakes through, and goes on holding the others. */
  public void pass(int handshakes) {
    passes.release(handshakes);
  }

  public void release() {
    isHeld = false;
    passes.release(ALL);
  }

  @Override
  public SSLEngine accept() {
    SSLEngine engine = isHeld ? blockingEngine() : files.accept();
    engines.incrementAndGet();
    return engine;
  }

  private SSLEngine blockingEngine() {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(new KeyManager[] {new BlockingKeys(passes)}, new TrustManager[0], null);
      SSLEngine engine = context.createSSLEngine();
      engine.setUseClientMode(false);
      return engine;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public SSLEngine dial() {
    return files.dial();
  }

  @Override
  public void verify(NodeName peer, SSLSession session) throws CertificateException {
    files.verify(peer, session);
  }

  @Override
  public void refresh() {}

  @Override
  public boolean isRevoked(SSLSession session) {
    return false;
  }

  private final class BlockingKeys extends X509ExtendedKeyManager {
    private final AtomicBoolean hasBlocked = new AtomicBoolean();
    private final Semaphore gate;

    BlockingKeys(Semaphore gate) {
      this.gate = gate;
    }

    @Override
    public String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
      if (!hasBlocked.getAndSet(true)) {
        if (gate.equals(passes)) {
          entered.release();
        }
        gate.acquireUninterruptibly();
      }
      return null;
    }

    @Override
    public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
      return null;
    }

    @Override
    public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
      return null;
    }

    @Override
    public String[] getServerAliases(String type, Principal[] issuers) {
      return null;
    }

    @Override
    public String[] getClientAliases(String type, Principal[] issuers) {
      return null;
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
      return null;
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
      return null;
    }
  }
}
