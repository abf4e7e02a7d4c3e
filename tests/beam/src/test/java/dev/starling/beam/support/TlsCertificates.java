package dev.starling.beam.support;

import dev.starling.erldist.certificate.NodeCertificates;
import dev.starling.erldist.certificate.PrivateAuthority;
import dev.starling.erldist.connection.NodeName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A private authority with a certificate for all nodes on the loopback address. */
public final class TlsCertificates {
  private static final String HOST = "127.0.0.1";

  private final PrivateAuthority authority;

  public TlsCertificates(Path directory) throws IOException {
    this.authority = PrivateAuthority.open(directory);
    authority.issue(HOST, List.of(), Duration.ofDays(1));
    // Erlang nodes have to accept a file with a revocation list, too.
    authority.issue("lost@" + HOST, List.of(), Duration.ofDays(1));
    authority.revoke("lost@" + HOST);
  }

  public NodeCertificates identity(String node) throws IOException {
    return new NodeCertificates(
        NodeName.parse(node),
        authority.certificate(HOST),
        authority.key(HOST),
        authority.certificate());
  }

  /** Options of {@code starling node}. */
  public String[] starlingOptions() {
    return new String[] {
      "--tls-cert=" + authority.certificate(HOST),
      "--tls-key=" + authority.key(HOST),
      "--tls-ca=" + authority.certificate()
    };
  }

  /** Arguments of {@code erl}. */
  public String[] erlArguments() {
    return erlArguments(authority.options(HOST));
  }

  /** Arguments of an {@code erl} that only uses this version, such as {@code 'tlsv1.3'}. */
  public String[] erlArguments(String version) throws IOException {
    Path file = Files.createTempFile(authority.options(HOST).getParent(), "version", ".conf");
    String options = Files.readString(authority.options(HOST));
    Files.writeString(file, options.replaceAll("versions, \\[.*?]", "versions, [" + version + "]"));
    return erlArguments(file);
  }

  private static String[] erlArguments(Path file) {
    return new String[] {"-proto_dist", "inet_tls", "-ssl_dist_optfile", file.toString()};
  }
}
