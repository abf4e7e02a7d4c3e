package dev.starling.compat;

import dev.starling.bucket4j.SwarmProxyManager;
import dev.starling.core.api.Value;
import dev.starling.crdt.Dot;
import dev.starling.discovery.gossip.Gossip;
import dev.starling.erldist.connection.NodeName;
import dev.starling.server.SwarmServer;
import dev.starling.shedlock.SwarmLockProvider;
import dev.starling.spring.SwarmProperties;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.VirtualSwarm;
import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads each kind of {@link Surface} from what a build provides. */
final class Surfaces {
  private static final Pattern ROUTE = Pattern.compile("([A-Z]+) (/[^,\"\\s]*)");
  private static final Pattern SAMPLE = Pattern.compile("(?m)^(starling_\\w+)(?:\\{(.*)})? ");
  private static final Pattern LABEL = Pattern.compile("(\\w+)=\"([^\"]*)\"");

  /** Labels whose values are not fixed. */
  private static final List<String> FREE_LABELS = List.of("node", "version", "commit");

  private Surfaces() {}

  static Surface javaApi() throws IOException, ReflectiveOperationException {
    return new JavaApi()
        .addModuleOf(Dot.class)
        .addModuleOf(NodeName.class)
        .addModuleOf(Value.class)
        .addModuleOf(Swarm.class)
        .addModuleOf(Gossip.class)
        .addModuleOf(VirtualSwarm.class)
        .addModuleOf(SwarmServer.class)
        .addModuleOf(SwarmLockProvider.class)
        .addModuleOf(SwarmProxyManager.class)
        .addPackageOf(SwarmProperties.class)
        .surface();
  }

  /** The names of environment variables follow from those of the options. */
  static Surface commands(CommandLine root) {
    Surface surface = new Surface();
    addCommand(surface, root.getCommandName(), root);
    return surface;
  }

  private static void addCommand(Surface surface, String subject, CommandLine command) {
    surface.offer(subject);
    for (OptionSpec option : command.getCommandSpec().options()) {
      for (String name : option.names()) {
        addArgument(surface, subject, option.arity().max() == 0 ? name : name + " VALUE", option);
      }
    }
    for (PositionalParamSpec parameter : command.getCommandSpec().positionalParameters()) {
      addArgument(surface, subject, "parameter " + parameter.index(), parameter);
    }
    command.getSubcommands().forEach((name, sub) -> addCommand(surface, subject + " " + name, sub));
  }

  private static void addArgument(Surface surface, String subject, String name, ArgSpec argument) {
    surface.offer(subject, name);
    if (argument.required()) {
      surface.demand(subject, name);
    }
  }

  /** Reads the routes that a node lists in its response to an unknown path. */
  static Surface routes(String notFound) {
    Surface surface = new Surface();
    ROUTE
        .matcher(notFound)
        .results()
        .forEach(
            route -> surface.offer(route.group(2).replaceAll("\\{\\w+}", "*"), route.group(1)));
    return surface;
  }

  /** Reads Starling's own metrics, with their types and labels, from the text for Prometheus. */
  static Surface metrics(String text) {
    Surface surface = new Surface();
    for (Matcher sample = SAMPLE.matcher(text); sample.find(); ) {
      String name = sample.group(1);
      Matcher type = Pattern.compile("(?m)^# TYPE " + name + " (\\w+)").matcher(text);
      surface.offer(name, type.find() ? type.group(1) : "untyped");
      for (Matcher label = LABEL.matcher(String.valueOf(sample.group(2))); label.find(); ) {
        surface.offer(name, FREE_LABELS.contains(label.group(1)) ? label.group(1) : label.group());
      }
    }
    return surface;
  }

  /** Reads the properties and their types from Spring Boot's configuration metadata. */
  static Surface properties(String metadata) {
    Surface surface = new Surface();
    for (JsonNode property : JsonMapper.shared().readTree(metadata).path("properties")) {
      surface.offer(property.path("name").asString(), property.path("type").asString());
    }
    return surface;
  }
}
