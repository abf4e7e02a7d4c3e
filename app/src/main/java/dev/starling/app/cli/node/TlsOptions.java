package dev.starling.app.cli.node;

import dev.starling.app.cli.options.EnumNames;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.swarm.TlsMode;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options for TLS between nodes. */
public final class TlsOptions {
  @Option(
      names = "--tls-cert",
      paramLabel = "FILE",
      description =
          "PEM file with the certificate of this node (default: no TLS). \"starling certs\" makes"
              + " certificates.")
  private @Nullable Path certificate;

  @Option(
      names = "--tls-key",
      paramLabel = "FILE",
      description = "PEM file with the key of --tls-cert.")
  private @Nullable Path key;

  @Option(
      names = "--tls-ca",
      paramLabel = "FILE",
      description =
          "PEM file with the authorities that issue certificates to nodes, and their revocation"
              + " lists.")
  private @Nullable Path authorities;

  @Option(
      names = "--tls-mode",
      paramLabel = "MODE",
      converter = ModeConverter.class,
      description =
          "require: connect only over TLS; prefer: connect without if TLS fails, for the time in"
              + " which a running swarm changes to TLS (default: require).")
  private @Nullable TlsMode mode;

  static final class ModeConverter extends EnumNames<TlsMode> {
    ModeConverter() {
      super(TlsMode.class);
    }
  }

  /**
   * Gives the builder the files.
   *
   * @throws IllegalArgumentException if only some of the files are given, or a mode without them
   */
  public void applyTo(SwarmBuilder builder) {
    if (certificate != null && key != null && authorities != null) {
      builder.tls(certificate, key, authorities, mode == null ? TlsMode.REQUIRE : mode);
    } else if (certificate != null || key != null || authorities != null) {
      throw new IllegalArgumentException("--tls-cert, --tls-key and --tls-ca belong together");
    } else if (mode != null) {
      throw new IllegalArgumentException(
          "--tls-mode needs --tls-cert, --tls-key and --tls-ca; give them, or leave it out to run without TLS");
    }
  }
}
