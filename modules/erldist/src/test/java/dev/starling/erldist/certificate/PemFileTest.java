package dev.starling.erldist.certificate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class PemFileTest {
  @TempDir private Path folder;

  @Test
  void warnsOfACertificateWithTrustSettingsInABundle() throws IOException {
    String plain = Files.readString(PrivateAuthority.open(folder.resolve("ca")).certificate());
    Path bundle = folder.resolve("bundle.pem");
    Files.writeString(bundle, plain + plain.replace(" CERTIFICATE", " TRUSTED CERTIFICATE"));
    List<String> lines = new ArrayList<>();
    Logger logger = Logger.getLogger("dev.starling.tls");
    logger.setFilter(entry -> !lines.add(new SimpleFormatter().formatMessage(entry)));
    try {
      assertEquals(1, new PemFile(bundle).certificates().size());
    } finally {
      logger.setFilter(null);
    }

    assertEquals(1, lines.size());
    assertTrue(lines.get(0).matches(".*bundle.pem .*TRUSTED CERTIFICATE.*openssl x509.*"));
  }
}
