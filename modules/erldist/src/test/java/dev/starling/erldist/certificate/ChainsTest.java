package dev.starling.erldist.certificate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.tls.PemFiles;
import java.nio.file.Path;
import java.security.Provider;
import java.security.Security;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class ChainsTest {
  /** Offers nothing, but is asked before each signature that is checked. */
  private static final class Witness extends Provider {
    private final transient Thread thread = Thread.currentThread();
    boolean wasAsked;

    Witness() {
      super("ChainsTest", "1", "");
    }

    @Override
    public @Nullable Service getService(String type, String algorithm) {
      wasAsked |= Thread.currentThread().equals(thread) && type.equals("Signature");
      return null;
    }
  }

  @Test
  void usesNoKeyThatNoAuthorityVouchesFor(@TempDir Path folder) throws Exception {
    PrivateAuthority foreign = PrivateAuthority.open(folder);
    foreign.issue("a@host", List.of(), Duration.ofDays(1));
    X509Certificate own = PemFiles.certificates(foreign.certificate("a@host")).get(0);
    X509Certificate root = PemFiles.certificates(foreign.certificate()).get(0);
    Witness witness = new Witness();
    Security.insertProviderAt(witness, 1);
    try {
      assertEquals(Optional.empty(), Chains.firstToEnd(List.of(own, root), List.of()));
      assertFalse(witness.wasAsked);
      assertEquals(Optional.of(root), Chains.firstToEnd(List.of(own, root), List.of(root)));
      assertTrue(witness.wasAsked);
    } finally {
      Security.removeProvider(witness.getName());
    }
  }
}
