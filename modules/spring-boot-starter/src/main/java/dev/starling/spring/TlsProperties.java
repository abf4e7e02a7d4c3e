package dev.starling.spring;

import static dev.starling.spring.internal.settings.Settings.isSet;

import dev.starling.spring.internal.settings.BundleKeys;
import dev.starling.spring.internal.settings.Settings;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.swarm.TlsMode;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.env.Environment;

/**
 * TLS between the nodes, with an SSL bundle or with three files.
 *
 * @param bundle Name of an SSL bundle with the key of this node and a trust store. Only one in PEM
 *     has revocations.
 * @param cert PEM file with the certificate of this node, instead of a bundle.
 * @param key PEM file with the unencrypted key of the certificate of this node.
 * @param ca PEM file with the authorities that issue certificates to nodes.
 * @param mode Whether nodes without TLS are refused (require) or accepted (prefer). Default:
 *     require.
 */
@ConfigurationProperties("starling.tls")
record TlsProperties(
    @Nullable String bundle,
    @Nullable Path cert,
    @Nullable Path key,
    @Nullable Path ca,
    @Nullable TlsMode mode) {

  /** Refuses incomplete settings, with which the node would run in plain text. */
  void applyTo(SwarmBuilder builder, Supplier<SslBundles> bundles, Environment environment) {
    TlsMode chosen = Objects.requireNonNullElse(mode, TlsMode.REQUIRE);
    long files = Stream.of(cert, key, ca).filter(Settings::isSet).count();
    if (bundle != null && isSet(bundle) && files == 0) {
      BundleKeys keys = new BundleKeys(bundles.get(), bundle, environment);
      builder.tls(keys::own, keys, chosen);
    } else if (cert != null && key != null && ca != null && files == 3 && !isSet(bundle)) {
      builder.tls(cert, key, ca, chosen);
    } else if (isSet(bundle) || files > 0 || mode != null) {
      throw new IllegalArgumentException(
          "starling.tls: set either bundle, or all of cert, key and ca");
    }
  }
}
