package dev.starling.app.cli.options;

import dev.starling.app.client.ApiClient;
import dev.starling.app.client.NodeUrl;
import dev.starling.erldist.input.TypedValues;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Path;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Options that select the node to query. */
public final class ClientOptions {
  @Option(
      names = "--url",
      paramLabel = "URL",
      converter = BaseUrl.class,
      defaultValue = "http://127.0.0.1:4040",
      description = "HTTP address of the node to query (default: ${DEFAULT-VALUE}).")
  private NodeUrl url = NodeUrl.parse("http://127.0.0.1:4040");

  @Option(
      names = "--token",
      paramLabel = "TOKEN",
      converter = Secret.Token.class,
      description =
          "The node's --http-token, if it has one. Prefer --token-file or STARLING_TOKEN: other"
              + " users of this machine can read the command line.")
  private @Nullable String token;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      converter = Secret.FirstToken.class,
      description = "File with the token. If it has several, the first one is used.")
  private @Nullable String tokenInFile;

  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      converter = Authorities.class,
      description =
          "PEM file with the certificate authorities to trust for https (default: those of the Java"
              + " runtime).")
  private @Nullable SSLSocketFactory tls;

  private @Nullable ApiClient client;

  static final class BaseUrl implements ITypeConverter<NodeUrl> {
    @Override
    public NodeUrl convert(String text) {
      try {
        return NodeUrl.parse(TypedValues.word(text));
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException("a URL such as http://127.0.0.1:4040");
      }
    }
  }

  static final class Authorities implements ITypeConverter<SSLSocketFactory> {
    @Override
    public SSLSocketFactory convert(String file) {
      try {
        return PemFiles.trusting(Path.of(file)).getSocketFactory();
      } catch (IOException e) {
        throw new TypeConversionException("a file of certificates in PEM; " + Causes.describe(e));
      }
    }
  }

  /** The URL to show to users, without user name and password. */
  public String url() {
    return url.toString();
  }

  /** Returns the same client each time, since it remembers what it has learned about the node. */
  public synchronized ApiClient client() {
    if (client == null) {
      client = new ApiClient(url, token == null ? tokenInFile : token, tls);
    }
    return client;
  }
}
