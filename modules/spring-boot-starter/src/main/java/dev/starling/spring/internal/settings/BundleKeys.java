package dev.starling.spring.internal.settings;

import dev.starling.erldist.internal.AuthoritiesInPem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.ssl.PemSslBundleProperties;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.io.ApplicationResourceLoader;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.env.Environment;

/** Reads an SSL bundle. Looks it up for each call, because Spring replaces one that it reloads. */
public record BundleKeys(SslBundles bundles, String name, Environment environment)
    implements AuthoritiesInPem {
  public KeyStore.PrivateKeyEntry own() {
    SslBundle bundle = bundles.getBundle(name);
    KeyStore store = required(bundle.getStores().getKeyStore(), "has no keystore");
    String password =
        Objects.requireNonNullElse(
            bundle.getKey().getPassword(),
            Objects.requireNonNullElse(bundle.getStores().getKeyStorePassword(), ""));
    try {
      String wanted = bundle.getKey().getAlias();
      List<String> keys = new ArrayList<>();
      for (String alias : wanted == null ? Collections.list(store.aliases()) : List.of(wanted)) {
        if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
          keys.add(alias);
        }
      }
      if (keys.size() != 1) {
        throw unusable("needs one private key, or key.alias, but has " + keys, null);
      }
      return (KeyStore.PrivateKeyEntry)
          store.getEntry(keys.get(0), new KeyStore.PasswordProtection(password.toCharArray()));
    } catch (GeneralSecurityException e) {
      throw unusable("has a key that cannot be read: " + e.getMessage(), e);
    }
  }

  /** Never falls back on the public authorities of the JDK, which do not certify nodes. */
  @Override
  public List<X509Certificate> get() {
    KeyStore store =
        required(bundles.getBundle(name).getStores().getTrustStore(), "has no truststore");
    try {
      List<X509Certificate> authorities = new ArrayList<>();
      for (String alias : Collections.list(store.aliases())) {
        if (store.getCertificate(alias) instanceof X509Certificate certificate) {
          authorities.add(certificate);
        }
      }
      return authorities;
    } catch (GeneralSecurityException e) {
      throw unusable("has a truststore that cannot be read: " + e.getMessage(), e);
    }
  }

  /** Spring keeps only the certificates, so this reads the source of the trust store again. */
  @Override
  public byte[] pem() throws IOException {
    PemSslBundleProperties bundle =
        Binder.get(environment)
            .bindOrCreate("spring.ssl", SslProperties.class)
            .getBundle()
            .getPem()
            .get(name);
    String source = bundle == null ? null : bundle.getTruststore().getCertificate();
    if (source == null) {
      return new byte[0];
    }
    return source.contains("-----BEGIN")
        ? source.getBytes(StandardCharsets.UTF_8)
        : ApplicationResourceLoader.get(BundleKeys.class.getClassLoader())
            .getResource(source)
            .getContentAsByteArray();
  }

  private KeyStore required(@Nullable KeyStore store, String fault) {
    if (store == null) {
      throw unusable(fault, null);
    }
    return store;
  }

  private IllegalArgumentException unusable(String fault, @Nullable Exception cause) {
    return new IllegalArgumentException("the SSL bundle " + name + " " + fault, cause);
  }
}
