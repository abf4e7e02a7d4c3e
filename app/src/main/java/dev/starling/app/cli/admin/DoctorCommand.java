package dev.starling.app.cli.admin;

import dev.starling.app.cli.log.Logging;
import dev.starling.app.cli.node.DiscoveryOptions;
import dev.starling.app.cli.node.IdentityOptions;
import dev.starling.app.cli.node.TlsOptions;
import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.text.Printable;
import dev.starling.app.doctor.CheckResult;
import dev.starling.app.doctor.Doctor;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Role;
import dev.starling.core.grant.RightsAccess;
import dev.starling.core.problem.ProblemCause;
import dev.starling.erldist.certificate.OtherNameException;
import dev.starling.erldist.connection.NodeName;
import dev.starling.swarm.Mesh;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.internal.BuilderAccess;
import dev.starling.swarm.internal.SwarmNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

@Command(
    name = "doctor",
    description = {
      "Finds out why this machine and another node do not meet, and says what to change. Without"
          + " NODE, lists the nodes that discovery and --bases find.",
      "Checks the names, address, EPMD, port, cookie, TLS, discovery, clock and voters. Give it the same"
          + " options, @FILE or environment variables as the node on this machine, which may be"
          + " running, except with --epmd none. For up to 30 s, it joins the swarm as a hidden"
          + " observer named doctor-….",
      "Then it sends NODE large messages, to find a path that drops large packets.",
      "With --bases, it examines the base that answers there, and says so if that is not NODE.",
      "Exits with 1 if something is wrong."
    })
public final class DoctorCommand extends AppCommand {
  private static final int MAX_WARNINGS = 100;
  private static final String OWN_CERTIFICATE =
      "; the doctor takes a name of its own, so as not to displace your node, and needs a"
          + " certificate for a host that no node uses: make one with \"starling certs workshop\" where"
          + " you made the others, and pass it with --tls-cert, --tls-key and --name doctor@workshop";

  @Parameters(
      paramLabel = "NODE",
      arity = "0..1",
      converter = FullName.class,
      description = "Full name of the other node, such as app@host.")
  private @Nullable NodeName node;

  @Mixin(name = "Identity")
  private final IdentityOptions identity = new IdentityOptions();

  @Mixin(name = "TLS between nodes")
  private final TlsOptions tls = new TlsOptions();

  @Mixin(name = "Discovery")
  private final DiscoveryOptions discovery = new DiscoveryOptions();

  private final Queue<String> warnings = new ArrayBlockingQueue<>(MAX_WARNINGS);
  private final List<String> faults = new ArrayList<>();

  static final class FullName implements ITypeConverter<NodeName> {
    @Override
    public NodeName convert(String text) {
      try {
        return NodeName.parse(text);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException("a full node name such as app@host");
      }
    }
  }

  @Override
  public Integer call() throws InterruptedException {
    Logging.divert(warnings::offer);
    // Without the wait for the shared data, which the doctor does not need and may be refused.
    try (Swarm swarm = SwarmNode.start(BuilderAccess.settingsOf(builder()))) {
      Doctor doctor = new Doctor(swarm, this::print);
      if (node == null) {
        doctor.examineDiscovery();
      } else {
        doctor.examine(node);
      }
    } catch (SwarmException e) {
      String why = String.valueOf(e.getMessage());
      boolean isForOthers =
          Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
              .anyMatch(OtherNameException.class::isInstance);
      print(new CheckResult(false, "this node", isForOthers ? why + OWN_CERTIFICATE : why));
    } catch (IllegalArgumentException e) {
      throw usageError(e);
    }
    printOtherWarnings();
    return faults.isEmpty() ? ExitCode.DONE : ExitCode.FAILED;
  }

  /** Prints what the doctor's node has warned of, unless a finding says the same. */
  private void printOtherWarnings() {
    warnings.stream()
        .map(warning -> warning.replaceFirst("^doctor-\\S+: ", ""))
        // The doctor checks voters and bases itself, and its own node needs no majority.
        .filter(warning ->
            !warning.startsWith("majority: ")
                && !warning.contains("[" + ProblemCause.REFUSED.code() + "]: "))
        .filter(warning -> faults.stream().noneMatch(warning::contains))
        .distinct()
        .forEach(warning -> err().println("note   " + Printable.of(warning)));
    err().flush();
  }

  private SwarmBuilder builder() {
    SwarmBuilder builder = Swarm.builder();
    identity.applyTo(builder);
    tls.applyTo(builder);
    // Strategies that look for nodes named like their own would look for other doctors.
    String basename =
        identity.basename().isEmpty() && node != null
            ? node.toString().split("@", 2)[0]
            : identity.basename();
    discovery.applyTo(builder, basename.isEmpty() ? Map.of() : Map.of("node-basename", basename));
    if (!identity.hasCommonPort()) {
      // The port in the settings belongs to the node on this machine.
      builder.distPort(0);
    }
    String name = uniqueName() + identity.hostPart();
    builder.name(name).hidden(true).mesh(Mesh.PARTIAL).role(Role.OBSERVER);
    RightsAccess<Rights> rights =
        RightsAccess.of(BuilderAccess.settingsOf(builder).security().rights());
    // The doctor is no restricted leaf, and could not work under rights that suit only one.
    return rights.onlyRestricts() || rights.isRestricted(name)
        ? builder.rights(Rights.ALL)
        : builder;
  }

  /** Not with the process id, which containers on one host may have in common. */
  private static String uniqueName() {
    return "doctor-" + Integer.toHexString(ThreadLocalRandom.current().nextInt(1 << 24, 1 << 28));
  }

  private void print(CheckResult finding) {
    if (!finding.good()) {
      faults.add(finding.text());
    }
    String mark = finding.good() ? "@|green ok    |@" : "@|red WRONG |@";
    out()
        .println(
            ansi().string(mark)
                + " %-11s ".formatted(finding.subject())
                + Printable.of(finding.text()));
    out().flush();
  }
}
