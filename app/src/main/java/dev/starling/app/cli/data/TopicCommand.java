package dev.starling.app.cli.data;

import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.options.CommandGroup;
import dev.starling.app.cli.options.Count;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.options.JsonArgument;
import dev.starling.app.cli.options.JsonOption;
import dev.starling.app.cli.text.Printable;
import dev.starling.app.cli.text.TextTable;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.EventStream;
import dev.starling.app.client.NotReachableException;
import dev.starling.core.api.Priority;
import dev.starling.core.value.SharedKey;
import dev.starling.server.internal.JsonNames;
import java.io.IOException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;
import tools.jackson.databind.JsonNode;

@Command(
    name = "topic",
    description = "Publishes and subscribes to the topics that programs share.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      TopicCommand.List.class,
      TopicCommand.Publish.class,
      TopicCommand.Subscribe.class
    })
public final class TopicCommand extends CommandGroup {
  private static final String TOPICS = "topics";
  private static final String PATH = SharedCommand.path(TOPICS);
  private static final String NAME = "Name of the topic.";

  static final class Name implements ITypeConverter<String> {
    @Override
    public String convert(String name) {
      try {
        SharedKey.checkName(name);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
      return new JsonArgument.Id().convert(name);
    }
  }

  @Command(name = "ls", description = "Lists the topics with the nodes that subscribe to them.")
  static final class List extends AppCommand {
    @Mixin private final ClientOptions client = new ClientOptions();
    @Mixin private final JsonOption json = new JsonOption();

    @Override
    public Integer call() throws NotReachableException, ApiException {
      JsonNode topics = client.client().get(PATH);
      if (json.isSet()) {
        out().println(topics);
      } else if (topics.isEmpty()) {
        out().println("no node subscribes to a topic");
      } else {
        TextTable table = new TextTable(ansi(), "TOPIC", "SUBSCRIBERS");
        topics.forEachEntry((name, nodes) ->
            table.row(
                name,
                nodes.valueStream().map(JsonNode::asString).collect(Collectors.joining(", "))));
        table.print(out());
      }
      out().flush();
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "pub",
      description = {
        "Publishes a value, and prints the outcome for each node that subscribes.",
        "Exits with 1 if a copy was dropped or rejected, and with 5 if one is still queued after 10 s."
      })
  static final class Publish extends AppCommand {
    @Mixin private final ClientOptions client = new ClientOptions();
    @Mixin private final JsonOption json = new JsonOption();

    @Parameters(paramLabel = "NAME", converter = Name.class, description = NAME)
    private String name = "";

    @Parameters(paramLabel = "JSON", description = JsonArgument.ANY_VALUE)
    private String value = "";

    @Option(
        names = "--priority",
        paramLabel = "critical|high|normal|low",
        converter = SendCommand.PriorityConverter.class,
        description = "As for send; critical waits until each node has it (default: high).")
    private Priority priority = Priority.HIGH;

    @Override
    public Integer call() throws NotReachableException, ApiException {
      JsonNode answer = publish();
      JsonNode outcomes = answer.path("outcomes");
      if (json.isSet()) {
        out().println(answer);
      } else if (outcomes.isEmpty()) {
        out()
            .println(
                answer.path("absent").isEmpty()
                    ? "no node subscribes"
                    : "no subscriber is in reach");
      } else {
        outcomes.forEach(each -> out().println(Printable.of(line(each))));
      }
      out().flush();
      answer.path("absent").forEach(node -> tellAbsent(node.asString()));
      if (outcomes.valueStream().anyMatch(each -> each.hasNonNull("reason"))) {
        return ExitCode.FAILED;
      }
      return outcomes
              .valueStream()
              .anyMatch(each -> each.path("outcome").asString().equals("queued"))
          ? ExitCode.OUTCOME_UNKNOWN
          : ExitCode.DONE;
    }

    private void tellAbsent(String node) {
      String fate =
          priority == Priority.CRITICAL
              ? "it gets the value if it returns before the deadline"
              : "it misses the value";
      err().println("starling topic pub: " + Printable.of(node) + " is absent; " + fate);
      err().flush();
    }

    private JsonNode publish() throws NotReachableException, ApiException {
      byte[] body;
      try {
        body = JsonArgument.readAny(value);
      } catch (IllegalArgumentException e) {
        throw usageError(e);
      }
      String path = SharedCommand.path(TOPICS, name) + "?priority=" + JsonNames.of(priority);
      return MessageRequest.post(client.client(), path, body);
    }

    private static String line(JsonNode outcome) {
      String reason = outcome.path("reason").asString("").replace('_', ' ');
      return outcome.path("node").asString()
          + " "
          + outcome.path("outcome").asString()
          + (reason.isEmpty() ? "" : ": " + reason);
    }
  }

  @Command(
      name = "sub",
      description = {
        "Prints each value of a topic as a line of JSON, until stopped.",
        "Reports on standard error when it has subscribed, and what it misses. Exits with 3 if the"
            + " connection ends."
      })
  static final class Subscribe extends AppCommand {
    @Mixin private final ClientOptions client = new ClientOptions();
    @Mixin private final JsonOption json = new JsonOption();

    @Parameters(paramLabel = "NAME", converter = Name.class, description = NAME)
    private String name = "";

    @Option(
        names = "--count",
        paramLabel = "N",
        converter = Count.class,
        description = "Exit after this many values.")
    private @Nullable Integer count;

    @Override
    public Integer call() throws NotReachableException, ApiException, InterruptedException {
      long left = count == null ? Long.MAX_VALUE : count;
      try (EventStream stream = client.client().stream(SharedCommand.path(TOPICS, name), null)) {
        tell("subscribed to " + name);
        for (JsonNode event = stream.next(); event != null; event = stream.next()) {
          left -= print(event) ? 1 : 0;
          if (left == 0) {
            return ExitCode.DONE;
          }
        }
        tell("the node has ended the stream");
      } catch (IOException e) {
        tell("the connection broke: " + e.getMessage());
      }
      return ExitCode.NOT_REACHABLE;
    }

    /** Returns whether the event is a value. */
    private boolean print(JsonNode event) {
      boolean isValue = event.has("value");
      if (json.isSet()) {
        out().println(event);
      } else if (isValue) {
        out().println(event.path("value"));
      } else {
        String what =
            event.hasNonNull("count")
                ? "missed " + event.path("count")
                : "may have missed messages";
        tell(what + ": " + event.path("detail").asString());
      }
      out().flush();
      return isValue;
    }

    private void tell(String message) {
      err().println("starling topic sub: " + Printable.of(message));
      err().flush();
    }
  }
}
