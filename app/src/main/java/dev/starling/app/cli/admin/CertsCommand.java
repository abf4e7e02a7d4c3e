package dev.starling.app.cli.admin;

import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.options.WordList;
import dev.starling.app.cli.text.ProgressLine;
import dev.starling.erldist.certificate.CertificateSubject;
import dev.starling.erldist.certificate.CertifiedNames;
import dev.starling.erldist.certificate.PrivateAuthority;
import dev.starling.erldist.internal.DirectoryLock;
import dev.starling.erldist.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

@Command(
    name = "certs",
    description = {
      "Makes certificates for TLS between nodes, and a private authority that issues them.",
      "For each NAME there are NAME.pem and NAME-key.pem, and NAME.conf with the same settings for"
          + " Erlang and Elixir nodes. The authority is ca.pem; keep ca-key.pem secret, because it"
          + " can admit nodes to the swarm. Later calls use the same authority.",
      "With --revoke, all certificates made for these names so far become invalid: copy ca.pem to all"
          + " nodes, which then refuse and disconnect nodes that use them. It revokes all names or"
          + " none, and refuses a name without a certificate in the directory; if that file is"
          + " lost, make a certificate first.",
      "It warns if a name gets a new key, if the default of --days shortens a lifetime, and if a"
          + " certificate outlasts its authority. Runs in one directory wait for each other. If the"
          + " file system has no locks, it warns; then start only one at a time."
    })
public final class CertsCommand extends AppCommand {
  @Parameters(
      paramLabel = "NAME",
      arity = "0..*",
      description =
          "app@host for one node, or a host for all nodes on it. A host is a DNS name, *.domain or"
              + " an IP address, as in the names of the nodes.")
  private List<String> names = List.of();

  @Option(
      names = "--names-from",
      paramLabel = "FILE",
      description =
          "A file with further names, one for each line; - is standard input. Also works with"
              + " --keep-key, --list and --revoke. Blank lines and # comments are ignored. Nothing"
              + " is written if a line is no name, or looks like part of a spreadsheet, such as"
              + " Fleet. If you mean such a name, give it as an argument.")
  private @Nullable Path namesFile;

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
              + " leaves. May be repeated. Without it, a renewed certificate keeps its hosts; to"
              + " drop them, give only its own. It applies to each NAME, so make the certificates"
              + " of vehicles in another run.")
  private List<String> moreHosts = List.of();

  @Option(
      names = "--keep-key",
      description =
          "Renew these certificates for their present keys, so that only NAME.pem changes. The"
              + " private keys are not needed. A revoked certificate is refused.")
  private boolean keepKey;

  @Option(names = "--revoke", description = "Revoke certificates instead of making them.")
  private boolean revoke;

  @Option(
      names = "--list",
      description =
          "Show the names, hosts, expiry and revocation of these certificates, or of all.")
  private boolean list;

  private final Map<String, List<String>> earlierHosts = new HashMap<>();

  @Override
  public Integer call() {
    if (list && (revoke || !moreHosts.isEmpty())) {
      throw new ParameterException(commandLine(), "--list excludes --revoke and --also-host");
    }
    if (keepKey && (list || revoke)) {
      throw new ParameterException(commandLine(), "--keep-key excludes --list and --revoke");
    }
    if (!list && names.isEmpty() && namesFile == null) {
      throw new MissingParameterException(
          commandLine(),
          commandLine().getCommandSpec().positionalParameters().get(0),
          "Missing required parameter: 'NAME'");
    }
    if (days < 1 || days > PrivateAuthority.MAX_DAYS) {
      throw usageError(
          new IllegalArgumentException(
              "days: " + days + " is not usable; accepted: 1 to " + PrivateAuthority.MAX_DAYS));
    }
    try {
      NameList given = new NameList(names, namesFile);
      names = given.names();
      if (list) {
        CertificateList.print(directory, names, out());
        return ExitCode.DONE;
      }
      check(given);
      Files.createDirectories(directory);
      // Only now, since the names may come from a pipe that another run fills.
      DirectoryLock lock = DirectoryLock.take(directory, this::tell);
      try (lock) {
        if (revoke) {
          revokeAll();
        } else {
          issueAll(given);
        }
      }
      return ExitCode.DONE;
    } catch (IllegalArgumentException e) {
      throw usageError(e);
    } catch (IOException e) {
      err().println("starling certs: " + e.getMessage());
      return ExitCode.FAILED;
    }
  }

  /** Refuses a bad name or host before anything is written. */
  private void check(NameList given) {
    if (keepKey && !Files.exists(directory.resolve("ca.pem"))) {
      throw new IllegalArgumentException(
          directory + " has no authority, so there is no key to keep; check --dir");
    }
    if (!revoke) {
      given.requireIssuable();
      CertificateSubject.of(names.get(0), moreHosts);
      given.requireOneColumn();
    } else if (namesFile != null) {
      given.requireRevocable(directory);
    }
  }

  private void revokeAll() throws IOException {
    PrivateAuthority authority = PrivateAuthority.open(directory);
    if (namesFile != null) {
      authority.revoke(names);
    }
    ProgressLine progress = new ProgressLine(err(), System::nanoTime);
    for (int i = 0; i < names.size(); i++) {
      if (namesFile == null) {
        // Arguments are revoked up to the first unknown one, on which a script may rely.
        authority.revoke(names.get(i));
      }
      out().println(names.get(i) + ": revoked; copy " + authority.certificate() + " to all nodes");
      int done = i + 1;
      progress.report(() -> "revoked " + done + " of " + names.size());
    }
    out().flush();
  }

  private void issueAll(NameList given) throws IOException {
    names.forEach(name -> CertificateSubject.of(name, hostsFor(name)));
    PrivateAuthority authority = PrivateAuthority.open(directory);
    if (keepKey) {
      given.requireRenewable(authority);
    }
    Lifetimes lifetimes = new Lifetimes(days);
    // Whoever names the days has chosen them.
    boolean mayShorten = !commandLine().getParseResult().hasMatchedOption("--days");
    var lists = PemFiles.revocationLists(authority.certificate());
    ProgressLine progress = new ProgressLine(err(), System::nanoTime);
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      if (mayShorten) {
        lifetimes.noteReplaced(name, authority.certificate(name));
      }
      out().println(name + ": " + issue(authority, name));
      int done = i + 1;
      progress.report(() -> "made " + done + " of " + names.size());
    }
    out().flush();
    lifetimes.warnings(authority.firstToEnd(), Instant.now()).forEach(this::tell);
    if (!lists.equals(PemFiles.revocationLists(authority.certificate()))) {
      tell(
          "the revocation list was extended; copy "
              + authority.certificate()
              + " to all nodes that check its date, such as Erlang nodes with crl_check");
    }
  }

  private List<String> hostsFor(String name) {
    return moreHosts.isEmpty() ? earlierHosts(name) : moreHosts;
  }

  private List<String> earlierHosts(String name) {
    return earlierHosts.computeIfAbsent(name, this::furtherHosts);
  }

  private String issue(PrivateAuthority authority, String name) throws IOException {
    List<String> before = earlierHosts(name);
    List<String> hosts = hostsFor(name);
    PrivateAuthority.Missing missing = authority.issue(name, hosts, Duration.ofDays(days), keepKey);
    FilesToCopy files = new FilesToCopy(authority, name, keepKey, missing);
    files.warnings().forEach(this::tell);
    explainHosts(name, before, hosts.isEmpty() ? hosts : furtherHosts(name));
    if (keepKey) {
      return "renewed for the same key; copy " + files.list();
    }
    return "--tls-cert %s --tls-key %s --tls-ca %s"
        .formatted(authority.certificate(name), authority.key(name), authority.certificate());
  }

  /** Returns the hosts that the present certificate covers beside the one in its name. */
  private List<String> furtherHosts(String name) {
    Path file = directory.resolve(CertificateSubject.certificateFile(name));
    if (!Files.exists(file)) {
      return List.of();
    }
    try {
      return notCovered(
          CertifiedNames.of(PemFiles.certificates(file).get(0)).hosts(), List.of(hostOf(name)));
    } catch (IOException e) {
      tell(
          "warning: the earlier hosts of "
              + name
              + " are unknown; name them with --also-host: "
              + e.getMessage());
      return List.of();
    }
  }

  private static List<String> notCovered(List<String> hosts, List<String> certified) {
    CertifiedNames names = new CertifiedNames(certified, null);
    return hosts.stream().filter(host -> !names.includeHost(host)).toList();
  }

  private static String hostOf(String name) {
    return name.substring(name.indexOf('@') + 1);
  }

  /** The command cannot tell a base from a vehicle, so it warns unless it is given one host. */
  private void explainHosts(String name, List<String> before, List<String> after) {
    List<String> dropped = notCovered(before, after);
    if (!dropped.isEmpty()) {
      tell(
          "warning: %s no longer covers %s, so leaves that dial it there will refuse it; list all hosts in --also-host"
              .formatted(name, String.join(", ", dropped)));
    }
    if (after.isEmpty()) {
      return;
    }
    String hosts = String.join(",", after);
    if (moreHosts.isEmpty()) {
      tell(
          "%s keeps --also-host %s; to drop that, pass --also-host %s"
              .formatted(name, hosts, hostOf(name)));
    } else if (names.size() > 1 || name.contains("@")) {
      tell(
          "warning: %s can answer as a base at %s; if it is a vehicle, revoke it, and make it again with --also-host %s"
              .formatted(name, hosts, hostOf(name)));
    }
  }

  private void tell(String text) {
    err().println("starling certs: " + text);
    err().flush();
  }
}
