package dev.starling.app.cli.node;

import dev.starling.app.cli.options.Secret;
import dev.starling.erldist.input.TypedValues;
import dev.starling.server.HttpAddress;
import dev.starling.server.SwarmServer;
import dev.starling.server.SwarmServerBuilder;
import dev.starling.swarm.Swarm;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Options for the HTTP interface. */
final class HttpOptions {
  private static final String OFF = "off";

  @Option(
      names = "--http",
      paramLabel = "HOST:PORT|off",
      converter = Address.class,
      description =
          "Address of the HTTP interface (default: 127.0.0.1 and the first free port from 4040 to"
              + " 4059). Addresses other than loopback require --http-token.")
  private @Nullable String address;

  @Option(
      names = "--http-token",
      paramLabel = "TOKEN",
      converter = Secret.Token.class,
      description =
          "Clients must send \"Authorization: Bearer TOKEN\". Other users of this machine can read"
              + " the command line: prefer --http-token-file or STARLING_HTTP_TOKEN.")
  private @Nullable String token;

  @Option(
      names = "--http-token-file",
      paramLabel = "FILE",
      description =
          "File with the token. It may contain several, one per line, and is read again when it"
              + " changes.")
  private @Nullable Path tokenFile;

  @Option(
      names = "--http-read-token",
      paramLabel = "TOKEN",
      converter = Secret.Token.class,
      description =
          "A second token, which only allows reading, for dashboards and monitoring. Prefer"
              + " --http-read-token-file or STARLING_HTTP_READ_TOKEN.")
  private @Nullable String readToken;

  @Option(
      names = "--http-read-token-file",
      paramLabel = "FILE",
      description = "File with the token for reading, or several.")
  private @Nullable Path readTokenFile;

  @Option(
      names = "--http-tls-cert",
      paramLabel = "FILE",
      description = "PEM file with the certificate chain. Enables HTTPS.")
  private @Nullable Path certificate;

  @Option(
      names = "--http-tls-key",
      paramLabel = "FILE",
      description = "PEM file with the private key (not encrypted).")
  private @Nullable Path key;

  @Option(
      names = "--inbox",
      fallbackValue = "true",
      description =
          "Keep received messages at /api/v1/inbox until a client deletes them. Only then does a"
              + " critical message count as handled. With --inbox=false, it counts on arrival (default:"
              + " true, unless HTTP is off).")
  private @Nullable Boolean inbox;

  /** Checks the form of an address, so that a mistake is reported with the option's name. */
  static final class Address implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      String word = TypedValues.word(text);
      try {
        // YAML reads off as false.
        return word.matches("(?i)off|false|no|none") ? OFF : HttpAddress.parse(word).toString();
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage() + ", or " + OFF);
      }
    }
  }

  /**
   * Creates a builder of the HTTP interface. Returns null if HTTP is off.
   *
   * @param node starts the node
   * @throws IllegalArgumentException if the options cannot be used; the message says what to do
   */
  @Nullable SwarmServerBuilder server(Supplier<Swarm> node) {
    SwarmServerBuilder server = SwarmServer.builder(node).handleMessages();
    applyTls(server);
    applyToken("--http-token", token, tokenFile, server::token, server::tokenFile);
    applyToken(
        "--http-read-token", readToken, readTokenFile, server::readToken, server::readTokenFile);
    if (OFF.equals(address)) {
      if (Boolean.TRUE.equals(inbox)) {
        throw new IllegalArgumentException("--inbox is read over HTTP; remove it or --http off");
      }
      return null;
    }
    if (!Boolean.FALSE.equals(inbox)) {
      server.inbox();
    }
    if (address != null) {
      server.http(address);
    }
    return server;
  }

  private static void applyToken(
      String option,
      @Nullable String token,
      @Nullable Path file,
      Consumer<String> one,
      Consumer<Path> several) {
    try {
      if (token != null) {
        one.accept(token);
      } else if (file != null) {
        several.accept(file);
      }
    } catch (IllegalArgumentException e) {
      String given = token != null ? option : option + "-file";
      throw new IllegalArgumentException(given + ": " + e.getMessage(), e);
    }
  }

  private void applyTls(SwarmServerBuilder server) {
    if (certificate == null && key == null) {
      return;
    }
    if (certificate == null || key == null) {
      throw new IllegalArgumentException("--http-tls-cert and --http-tls-key belong together");
    }
    try {
      server.tls(certificate, key);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("--http-tls-cert, --http-tls-key: " + e.getMessage(), e);
    }
  }
}
