package dev.starling.erldist.internal;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;

/** The authorities of a key store that was made from PEM. The store lacks their revocations. */
public interface AuthoritiesInPem extends Supplier<List<X509Certificate>> {
  /** Reads the PEM as it is now; nothing if the store has another source. Blocks. */
  byte[] pem() throws IOException;
}
