package dev.starling.server.http.transport;

import dev.starling.erldist.callback.InputFiles;
import dev.starling.erldist.callback.RetryLog;
import dev.starling.erldist.certificate.KeyPairWithChain;
import dev.starling.erldist.internal.Causes;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** The certificate chain and the private key of the server, in PEM files that may change. */
public final class HttpsFiles {
  private static final System.Logger LOG = System.getLogger(HttpsFiles.class.getName());

  private final Path certificateChain;
  private final Path privateKey;
  private KeyPairWithChain loaded;
  private volatile SslContext context;
  private final RetryLog problems =
      new RetryLog(LOG, "the certificate of the HTTP server stays the same");

  /**
   * Loads certificate chain and key, and checks that they match.
   *
   * @throws IOException if a file cannot be used; the message names the file and the reason
   */
  public HttpsFiles(Path certificateChain, Path privateKey) throws IOException {
    this.certificateChain = certificateChain;
    this.privateKey = privateKey;
    this.loaded = KeyPairWithChain.read(certificateChain, privateKey);
    this.context = context(loaded);
  }

  /** Returns the context for a new connection. */
  SslContext context() {
    return context;
  }

  private SslContext context(KeyPairWithChain pair) throws IOException {
    try {
      return SslContextBuilder.forServer(pair.key(), pair.chain())
          .sslProvider(SslProvider.JDK)
          .build();
    } catch (SSLException e) {
      throw new IOException(
          certificateChain + " cannot be used for HTTPS: " + Causes.describe(e), e);
    }
  }

  /** Returns why the files were not used when they were last read; otherwise null. */
  public @Nullable String failure() {
    return problems.failure();
  }

  /**
   * Reads the files again, and uses a new certificate for new connections. If the files are not
   * usable, the certificate stays the same.
   */
  public synchronized void refresh() {
    if (InputFiles.isPipe(certificateChain) || InputFiles.isPipe(privateKey)) {
      return;
    }
    try {
      KeyPairWithChain read = KeyPairWithChain.read(certificateChain, privateKey);
      if (!read.equals(loaded)) {
        context = context(read);
        loaded = read;
        LOG.log(Level.INFO, "the new certificate in {0} is in use", certificateChain);
      }
      problems.succeeded();
    } catch (IOException e) {
      problems.failed(Causes.describe(e));
    }
  }
}
