package dev.starling.app.cli.admin;

import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.options.WordList;
import dev.starling.erldist.tls.PrivateAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "certs",
    description = {
      "Makes certificates for TLS between nodes, and a private authority that issues them.",
      "For each NAME there are NAME.pem and NAME-key.pem, and NAME.conf with the same settings for"
          + " Erlang and Elixir nodes. The authority is ca.pem; keep ca-key.pem secret, because it"
          + " can admit nodes to the swarm. Later calls use the same authority.",
      "With --revoke, all certificates made for these names so far become invalid: copy ca.pem to all"
          + " nodes, which then refuse and disconnect nodes that use them."
    })
public final class CertsCommand extends AppCommand {
  @Parameters(
      paramLabel = "NAME",
      arity = "1..*",
      description =
          "app@host for one node, or a host for all nodes on it. A host is a DNS name, *.domain or"
              + " an IP address, as in the names of the nodes.")
  private List<String> names = List.of();

  @Option(
      names = "--dir",
      paramLabel = "DIRECTORY",
      defaultValue = "certs",
      description = "Where the files are written (default: ${DEFAULT-VALUE}).")
  private Path directory = Path.of("certs");

  @Option(
      names = "--days",
      paramLabel = "DAYS",
      defaultValue = "365",
      description = "How long the certificates are valid (default: ${DEFAULT-VALUE}).")
  private int days = 365;

  @Option(
      names = "--also-host",
      paramLabel = "HOST",
      split = ",",
      preprocessor = WordList.class,
      description =
          "A further host that the certificates cover: for bases, the one in the --bases of their"
              + " leaves. May be repeated.")
  private List<String> moreHosts = List.of();

  @Option(names = "--revoke", description = "Revoke certificates instead of making them.")
  private boolean revoke;

  @Override
  public Integer call() {
    if (days < 1 || days > PrivateAuthority.MAX_DAYS) {
      throw usageError(
          new IllegalArgumentException(
              "days: " + days + " is not usable; accepted: 1 to " + PrivateAuthority.MAX_DAYS));
    }
    try {
      PrivateAuthority authority = PrivateAuthority.open(directory);
      for (String name : names) {
        out().println(name + ": " + (revoke ? revoke(authority, name) : issue(authority, name)));
      }
      out().flush();
      return ExitCode.DONE;
    } catch (IllegalArgumentException e) {
      throw usageError(e);
    } catch (IOException e) {
      err().println("starling certs: " + e.getMessage());
      return ExitCode.FAILED;
    }
  }

  private String issue(PrivateAuthority authority, String name) throws IOException {
    authority.issue(name, moreHosts, Duration.ofDays(days));
    return "--tls-cert %s --tls-key %s --tls-ca %s"
        .formatted(authority.certificate(name), authority.key(name), authority.certificate());
  }

  private static String revoke(PrivateAuthority authority, String name) throws IOException {
    authority.revoke(name);
    return "revoked; copy " + authority.certificate() + " to all nodes";
  }
}
