package dev.starling.app.cli.node;

import dev.starling.app.cli.log.LogOptions;
import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.text.StandardOutput;
import dev.starling.app.crypto.NativeCrypto;
import dev.starling.server.HttpAddressException;
import dev.starling.server.SwarmServer;
import dev.starling.server.SwarmServerBuilder;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.swarm.SwarmException;
import java.io.IOException;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "node",
    addMethodSubcommands = false,
    description =
        "Runs a node until stopped. On SIGTERM and Ctrl-C the node hands over its command, vote and data, and exits with 4 if that is incomplete.",
    footer = {
      "",
      "Durations are written as 500ms, 5s, 1h30m or PT5S. Each option can also be set by an environment"
          + " variable, such as STARLING_PING_INTERVAL for --ping-interval. @FILE reads options"
          + " from FILE, one --option=VALUE per line. The command line takes precedence over the"
          + " file, and the file over the environment. Variables in values are not expanded. Empty"
          + " environment variables are ignored, but those for TLS, rights, tokens and the gossip secret refuse the start."
    })
public final class NodeCommand extends AppCommand {
  @Option(
      names = "--strict",
      fallbackValue = "true",
      description =
          "Logs one warning at the start that lists the unmet items of the checklist for production."
              + " Changes no behavior.")
  private boolean strict;

  @Mixin(name = "Identity")
  private final IdentityOptions identity = new IdentityOptions();

  @Mixin(name = "TLS between nodes")
  private final TlsOptions tls = new TlsOptions();

  @Mixin(name = "Discovery")
  private final DiscoveryOptions discovery = new DiscoveryOptions();

  @Mixin(name = "Health")
  private final HealthOptions health = new HealthOptions();

  @Mixin(name = "Topology")
  private final TopologyOptions topology = new TopologyOptions();

  @Mixin(name = "Overlay")
  private final OverlayOptions overlay = new OverlayOptions();

  @Mixin(name = "Messages")
  private final MessageOptions messages = new MessageOptions();

  @Mixin(name = "HTTP")
  private final HttpOptions http = new HttpOptions();

  @Mixin(name = "Log")
  private final LogOptions log = new LogOptions();

  @Override
  public Integer call() throws InterruptedException {
    StandardOutput.ignoreFailures();
    log.apply();
    NativeCrypto.useForCallers();
    NodeProcess process;
    try {
      process = start();
    } catch (IllegalArgumentException e) {
      throw usageError(e);
    }
    process.leaveAtShutdown(topology.leaveTimeout());
    if (log.isJson()) {
      process.logStart();
    } else {
      process.describe(out());
    }
    ReadyNotice.send(System.getenv());
    return process.awaitEnd() ? ExitCode.DONE : ExitCode.FAILED;
  }

  private NodeProcess start() {
    // The process has its own hook, which also sets the exit code.
    SwarmBuilder builder = swarm().handOverOnShutdown(false);
    Supplier<Swarm> node = () -> NodeProcess.start(builder, topology.leaveTimeout());
    SwarmServerBuilder server = http.server(node);
    if (server == null) {
      return new NodeProcess(node.get(), null);
    }
    try {
      SwarmServer started = server.start();
      return new NodeProcess(started.swarm(), started);
    } catch (HttpAddressException e) {
      String message = "--http: " + e.getMessage();
      if (e.getCause() instanceof IOException) {
        // Not a usage error: the port or address may be available later.
        throw new SwarmException(message, e);
      }
      throw new IllegalArgumentException(message, e);
    }
  }

  /**
   * Creates a builder configured by the options.
   *
   * @throws IllegalArgumentException if the options contradict each other
   */
  SwarmBuilder swarm() {
    SwarmBuilder builder = Swarm.builder();
    if (strict) {
      builder.strict();
    }
    identity.applyTo(builder);
    tls.applyTo(builder);
    discovery.applyTo(builder);
    health.applyTo(builder);
    topology.applyTo(builder, identity.swarmName());
    overlay.applyTo(builder);
    messages.applyTo(builder);
    return builder;
  }
}
