package dev.starling.app.crypto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Provider;
import java.security.PublicKey;
import java.security.Security;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares single signatures with those of the JDK. Installs no provider. */
@Tag("slow")
@EnabledOnOs(
    value = OS.LINUX,
    architectures = {"amd64", "aarch64"})
class EcdsaProviderTest {
  private static final String ALGORITHM = "SHA256withECDSA";
  private static final byte[] MESSAGE = new byte[3_000];
  private static final Provider JDK = Security.getProvider(EcdsaProvider.JDK);
  private static final Provider LIBRARY = library();

  private final Provider ours = new EcdsaProvider(LIBRARY, JDK);

  EcdsaProviderTest() throws GeneralSecurityException {}

  private static Provider library() {
    try {
      return CorrettoLoader.load(NativeCrypto.shippedFolder());
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "secp256r1, SHA256withECDSA",
    "secp256r1, SHA512withECDSA",
    "secp384r1, SHA384withECDSA",
    "secp521r1, SHA256withECDSA",
    "secp521r1, SHA512withECDSA"
  })
  void eachSignatureGetsTheAnswerOfTheJdk(String curve, String algorithm) throws Exception {
    KeyPair keys = keys(curve, JDK);
    assertTrue(ours.getService("Signature", algorithm).supportsParameter(keys.getPrivate()));
    byte[] good = sign(ours, algorithm, keys);
    assertEquals("true", answer(JDK, algorithm, keys.getPublic(), good));

    List<byte[]> signatures = new ArrayList<>();
    signatures.addAll(List.of(good, sign(JDK, algorithm, keys), new byte[0]));
    signatures.add(sign(JDK, algorithm, keys(curve, JDK)));
    signatures.add(Arrays.copyOf(good, good.length - 1));
    signatures.add(Arrays.copyOf(good, good.length + 1));
    signatures.add(new byte[] {0x30, 6, 2, 1, 0, 2, 1, 0});
    for (int index : new int[] {0, 1, 2, 3, 4, 5, good.length - 1}) {
      byte[] damaged = good.clone();
      damaged[index] ^= 0x40;
      signatures.add(damaged);
    }
    for (byte[] signature : signatures) {
      assertEquals(
          answer(JDK, algorithm, keys.getPublic(), signature),
          answer(ours, algorithm, keys.getPublic(), signature));
    }
  }

  @Test
  void aNumberWithoutItsLeadingZeroIsLeftToTheJdk() throws Exception {
    KeyPair keys = keys("secp256r1", JDK);
    byte[] padded;
    do {
      padded = sign(ours, ALGORITHM, keys);
    } while (padded[3] != 33);
    byte[] sloppy = Arrays.copyOfRange(padded, 1, padded.length);
    System.arraycopy(new byte[] {0x30, (byte) (padded[1] - 1), 2, 32}, 0, sloppy, 0, 4);

    String ofJdk = answer(JDK, ALGORITHM, keys.getPublic(), sloppy);
    assertFalse(ofJdk.equals(answer(LIBRARY, ALGORITHM, keys.getPublic(), sloppy)));
    assertEquals(ofJdk, answer(ours, ALGORITHM, keys.getPublic(), sloppy));
  }

  @ParameterizedTest
  @CsvSource({"secp256k1", "secp224r1"})
  void aCurveThatOnlyTheLibraryHasIsNotTaken(String curve) throws Exception {
    KeyPair keys = keys(curve, LIBRARY);
    assertEquals(
        "true", answer(LIBRARY, ALGORITHM, keys.getPublic(), sign(LIBRARY, ALGORITHM, keys)));
    assertFalse(ours.getService("Signature", ALGORITHM).supportsParameter(keys.getPublic()));
  }

  /** In the place of the JDK is another algorithm, whose results would not fit. */
  @Test
  void theLibraryDoesTheWorkAgainAndAgain() throws Exception {
    KeyPair keys = keys("secp256r1", JDK);
    EcdsaSignature signature =
        new EcdsaSignature(
            Signature.getInstance(ALGORITHM, LIBRARY),
            Signature.getInstance("SHA384withECDSA", JDK));
    signature.engineInitSign(keys.getPrivate());
    for (int i = 0; i < 2; i++) {
      signature.engineUpdate(MESSAGE, 0, MESSAGE.length);
      assertEquals("true", answer(JDK, ALGORITHM, keys.getPublic(), signature.engineSign()));
    }
    signature.engineInitVerify(keys.getPublic());
    for (int i = 0; i < 2; i++) {
      signature.engineUpdate(MESSAGE, 0, MESSAGE.length);
      assertTrue(signature.engineVerify(sign(JDK, ALGORITHM, keys)));
    }
  }

  /** The library loads each class when it first needs it, which can be during an upgrade. */
  @Test
  void theJdkSignsIfTheFilesOfTheLibraryAreGone(@TempDir Path temporary) throws Exception {
    Path shipped = NativeCrypto.shippedFolder();
    Path copy = temporary.resolve("native");
    try (Stream<Path> files = Files.walk(shipped)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(shipped.relativize(file)));
      }
    }
    Provider provider = new EcdsaProvider(CorrettoLoader.load(copy), JDK);
    Files.move(copy, temporary.resolve("old"));

    KeyPair keys = keys("secp256r1", JDK);
    for (int i = 0; i < 2; i++) {
      byte[] signed = sign(provider, ALGORITHM, keys);
      assertEquals("true", answer(provider, ALGORITHM, keys.getPublic(), signed));
    }
  }

  @Test
  void muslIsRefusedBeforeAnythingIsLoaded() throws IOException {
    CorrettoLoader.requireGlibc("7f00-7f01 r-xp 0 00:01 7 /usr/lib/x86_64-linux-gnu/libc.so.6\n");
    assertThrows(
        IOException.class,
        () -> CorrettoLoader.requireGlibc("7f00-7f01 r-xp 0 00:01 7 /lib/ld-musl-x86_64.so.1\n"));
  }

  private static KeyPair keys(String curve, Provider provider) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC", provider);
    generator.initialize(new ECGenParameterSpec(curve));
    return generator.generateKeyPair();
  }

  private static byte[] sign(Provider provider, String algorithm, KeyPair keys)
      throws GeneralSecurityException {
    Signature signature = Signature.getInstance(algorithm, provider);
    signature.initSign(keys.getPrivate());
    signature.update(MESSAGE);
    return signature.sign();
  }

  private static String answer(Provider provider, String algorithm, PublicKey key, byte[] signed) {
    try {
      Signature signature = Signature.getInstance(algorithm, provider);
      signature.initVerify(key);
      signature.update(MESSAGE);
      return String.valueOf(signature.verify(signed));
    } catch (GeneralSecurityException e) {
      return e.toString();
    }
  }
}
