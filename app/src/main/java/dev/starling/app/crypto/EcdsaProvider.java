package dev.starling.app.crypto;

import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Signature;
import java.security.interfaces.ECKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Offers the ECDSA of a native library, and nothing else of it. It takes only keys on the curves
 * that the JDK has, too, because the library would admit certificates that the JDK refuses.
 */
final class EcdsaProvider extends Provider {
  static final String JDK = "SunEC";

  private static final long serialVersionUID = 1;
  private static final List<String> ALGORITHMS =
      List.of("SHA256withECDSA", "SHA384withECDSA", "SHA512withECDSA");
  private static final List<String> CURVES = List.of("secp256r1", "secp384r1", "secp521r1");

  EcdsaProvider(Provider library, Provider jdk) throws GeneralSecurityException {
    super("StarlingEcdsa", "1", "ECDSA of " + library.getInfo());
    List<ECParameterSpec> curves = new ArrayList<>();
    for (String name : CURVES) {
      AlgorithmParameters parameters = AlgorithmParameters.getInstance("EC", jdk);
      parameters.init(new ECGenParameterSpec(name));
      curves.add(parameters.getParameterSpec(ECParameterSpec.class));
    }
    for (String algorithm : ALGORITHMS) {
      putService(
          new Service(this, "Signature", algorithm, EcdsaSignature.class.getName(), null, null) {
            @Override
            public boolean supportsParameter(Object key) {
              return key instanceof ECKey ec && isAmong(curves, ec.getParams());
            }

            @Override
            public Object newInstance(@Nullable Object unused) throws NoSuchAlgorithmException {
              return new EcdsaSignature(
                  signature(algorithm, library, jdk), Signature.getInstance(algorithm, jdk));
            }
          });
    }
  }

  /** The library loads its classes late, and its files may have been removed by then. */
  private static Signature signature(String algorithm, Provider library, Provider jdk)
      throws NoSuchAlgorithmException {
    try {
      return Signature.getInstance(algorithm, library);
    } catch (NoSuchAlgorithmException | RuntimeException | LinkageError gone) {
      return Signature.getInstance(algorithm, jdk);
    }
  }

  private static boolean isAmong(List<ECParameterSpec> curves, @Nullable ECParameterSpec ofKey) {
    for (ECParameterSpec curve : curves) {
      if (ofKey != null
          && curve.getCurve().equals(ofKey.getCurve())
          && curve.getGenerator().equals(ofKey.getGenerator())) {
        return true;
      }
    }
    return false;
  }

  /** Returns the provider that signs in place of the JDK's own, as in a FIPS mode; else null. */
  static @Nullable Provider otherThanJdk() throws NoSuchAlgorithmException {
    for (String algorithm : ALGORITHMS) {
      Provider signer = Signature.getInstance(algorithm).getProvider();
      if (!signer.getName().equals(JDK)) {
        return signer;
      }
    }
    return null;
  }
}
