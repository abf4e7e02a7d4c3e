package dev.starling.app.crypto;

import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.internal.FirstTlsCaller;
import dev.starling.erldist.support.Daemons;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Provider;
import java.security.Security;
import java.util.List;
import java.util.function.Supplier;

/**
 * Lets a native library make and check ECDSA signatures, which are most of the work of a TLS
 * handshake. The protocol, the rules for certificates and the encryption stay those of the JDK.
 *
 * <p>Only a node that many others dial gains from it. So the library is loaded when the first
 * caller arrives, on a thread of its own, and the JDK signs until it is ready.
 */
public final class NativeCrypto {
  /** The system property that turns it off, with the value {@code false}. */
  public static final String PROPERTY = "dev.starling.tls.nativeCrypto";

  private static final System.Logger LOG = System.getLogger(NativeCrypto.class.getName());

  private NativeCrypto() {}

  /** Uses the library in the folder {@code native}, beside the jar of the command line. */
  public static void useForCallers() {
    useForCallers(NativeCrypto::shippedFolder);
  }

  /** Uses the library in another folder. It is only looked up when the first caller arrives. */
  public static void useForCallers(Supplier<Path> folder) {
    if (!"false".equalsIgnoreCase(System.getProperty(PROPERTY))) {
      FirstTlsCaller.watch(() -> installInBackground(folder));
    }
  }

  static Path shippedFolder() {
    try {
      return Path.of(NativeCrypto.class.getProtectionDomain().getCodeSource().getLocation().toURI())
          .resolveSibling("native");
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void installInBackground(Supplier<Path> folder) {
    Thread loader = Daemons.create("native-crypto", () -> LOG.log(Level.INFO, install(folder)));
    try {
      loader.start();
    } catch (OutOfMemoryError noThread) {
      LOG.log(Level.INFO, fallback(noThread));
    }
  }

  /** Returns the line for the log. */
  private static String install(Supplier<Path> folder) {
    try {
      Provider configured = EcdsaProvider.otherThanJdk();
      if (configured != null) {
        return "TLS uses the signatures of the configured provider " + configured.getName();
      }
      Provider library = CorrettoLoader.load(folder.get());
      Provider jdk = Security.getProvider(EcdsaProvider.JDK);
      int position = List.of(Security.getProviders()).indexOf(jdk) + 1;
      Security.insertProviderAt(new EcdsaProvider(library, jdk), position);
      return "TLS uses the native signatures of " + library.getInfo();
    } catch (IOException | GeneralSecurityException | RuntimeException | LinkageError e) {
      return fallback(e);
    }
  }

  private static String fallback(Throwable cause) {
    return "TLS uses the slower signatures of the JDK, because the native library does not load: "
        + Causes.describe(cause);
  }
}
