package dev.starling.app.cli.data;

import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.options.CommandGroup;
import dev.starling.app.cli.options.DurationText;
import dev.starling.app.cli.options.EnumNames;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.options.JsonArgument;
import dev.starling.app.cli.options.JsonOption;
import dev.starling.app.cli.options.PageOptions;
import dev.starling.app.cli.text.Printable;
import dev.starling.app.cli.text.ProgressLine;
import dev.starling.app.cli.text.TextTable;
import dev.starling.app.client.ApiClient;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.core.api.OutboxMessage.State;
import dev.starling.server.json.PathId;
import dev.starling.swarm.Outbox;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.util.RawValue;

@Command(
    name = "outbox",
    description =
        "Sends messages that wait on the node's disk until their receiver has handled them.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      OutboxCommand.Send.class,
      OutboxCommand.Listing.class,
      OutboxCommand.Show.class,
      OutboxCommand.Cancel.class
    })
public final class OutboxCommand extends CommandGroup {
  private static final String OUTBOX = "outbox";
  private static final String PATH = SharedCommand.path(OUTBOX);
  private static final String ID = "The id that outbox send has printed.";

  private static final String ALL_BODIES = "bodyBytes=1000000";
  private static final String NEEDS_TOKEN = " The token for reading gets none.";

  private static final class OutcomeConverter extends EnumNames<State> {
    OutcomeConverter() {
      super(State.class);
    }
  }

  /** One request, whose answer is printed as JSON or as text. */
  abstract static class Request extends AppCommand {
    @Mixin private final ClientOptions client = new ClientOptions();

    @Mixin private final JsonOption json = new JsonOption();

    abstract JsonNode ask(ApiClient node) throws NotReachableException, ApiException;

    abstract void print(JsonNode answer);

    int exitCode(JsonNode answer) {
      return ExitCode.DONE;
    }

    @Override
    public Integer call() throws NotReachableException, ApiException {
      JsonNode answer = ask(client.client());
      if (json.isSet()) {
        out().println(answer);
      } else {
        print(answer);
      }
      out().flush();
      return exitCode(answer);
    }

    void printTable(Iterable<JsonNode> messages, boolean withBodies) {
      List<String> headings =
          new ArrayList<>(List.of("ID", "TO", "BYTES", "ACCEPTED", "LIFETIME", "OUTCOME"));
      if (withBodies) {
        headings.add("BODY");
      }
      TextTable table = new TextTable(ansi(), headings.toArray(String[]::new));
      for (JsonNode message : messages) {
        List<String> cells =
            new ArrayList<>(
                List.of(
                    message.path("id").asString(),
                    message.path("to").asString(),
                    message.path("bytes").asString(),
                    Instant.ofEpochSecond(message.path("acceptedAt").asLong() / 1_000).toString(),
                    DurationText.format(Duration.ofMillis(message.path("lifetimeMs").asLong())),
                    outcome(message)));
        if (withBodies) {
          cells.add(message.has("body") ? message.get("body").toString() : "-");
        }
        table.row(cells.toArray(String[]::new));
      }
      table.print(out());
      out().flush();
      for (JsonNode message : messages) {
        if (message.has("blocked")) {
          err()
              .println(
                  Printable.of(
                      "%1$s blocks the later messages for %2$s: %3$s; to skip it: starling outbox cancel %1$s"
                          .formatted(
                              message.path("id").asString(),
                              message.path("to").asString(),
                              message.path("blocked").asString())));
        }
      }
      err().flush();
    }
  }

  private static boolean isDelivered(JsonNode message) {
    return message.path("outcome").asString().equals("delivered");
  }

  private static boolean isInDoubt(JsonNode message) {
    return !isDelivered(message) && message.path("mayHaveArrived").asBoolean();
  }

  private static String outcome(JsonNode message) {
    return message.path("outcome").asString() + (isInDoubt(message) ? ", may have arrived" : "");
  }

  @Command(
      name = "send",
      description =
          "Stores a message, and prints its id once it is on the disk. The node needs --data-dir.")
  static final class Send extends Request {
    @Parameters(
        paramLabel = "NODE",
        description =
            "Full name of the receiver, which need not be running, or a pattern such as 'base@*'.")
    private String to = "";

    @Parameters(paramLabel = "JSON", description = JsonArgument.ANY_VALUE)
    private String body = "";

    @Option(
        names = "--lifetime",
        paramLabel = "DURATION",
        converter = DurationText.class,
        description = "How long the message is of use, at most 90d (default: 24h).")
    private Duration lifetime = Duration.ofDays(1);

    @Option(
        names = "--key",
        paramLabel = "KEY",
        description =
            "An idempotency key: a repeat with the same key stores nothing, and prints the first id.")
    private @Nullable String key;

    @Override
    JsonNode ask(ApiClient node) throws NotReachableException, ApiException {
      byte[] message = message().toString().getBytes(StandardCharsets.UTF_8);
      ApiClient.Response answer = MessageRequest.post(node, PATH, message, headers());
      String warning = answer.header("Starling-Warning");
      if (!warning.isEmpty()) {
        err().println("starling: " + Printable.of(warning));
        err().flush();
      }
      return answer.body();
    }

    private Map<String, String> headers() {
      if (key == null) {
        return Map.of();
      }
      if (!key.matches("[ -~]{1,255}") || !key.equals(key.strip())) {
        throw new ParameterException(
            commandLine(),
            "--key: 1 to 255 printable ASCII characters, without a space at either end");
      }
      return Map.of("Idempotency-Key", key);
    }

    private JsonNode message() {
      if (lifetime.compareTo(Outbox.MAX_LIFETIME) > 0) {
        throw new ParameterException(
            commandLine(), "--lifetime: at most " + Outbox.MAX_LIFETIME.toDays() + "d");
      }
      try {
        String json = new String(JsonArgument.readAny(body), StandardCharsets.UTF_8);
        return JsonNodeFactory.instance
            .objectNode()
            .put("to", to)
            .put("lifetimeMs", lifetime.toMillis())
            .putRawValue("body", new RawValue(json));
      } catch (IllegalArgumentException e) {
        throw usageError(e);
      }
    }

    @Override
    void print(JsonNode answer) {
      out().println(Printable.of(answer.path("id").asString()));
    }
  }

  @Command(
      name = "list",
      description = "Lists the pending messages, or those with an outcome, the oldest first.")
  static final class Listing extends Request {
    @Option(
        names = "--outcome",
        paramLabel = "OUTCOME",
        converter = OutcomeConverter.class,
        description = "pending, delivered, expired, canceled or damaged (default: pending).")
    private @Nullable State outcome;

    @Option(
        names = "--receiver",
        paramLabel = "NODE",
        description = "Only messages for exactly this receiver.")
    private @Nullable String receiver;

    @Option(
        names = "--with-key",
        paramLabel = "KEY",
        description = "Only the message with this idempotency key, by default with any outcome.")
    private @Nullable String key;

    @Option(
        names = "--blocked",
        description = "Only messages on which their receivers keep failing.")
    private boolean blocked;

    @Option(names = "--bodies", description = "Print the bodies of pending messages." + NEEDS_TOKEN)
    private boolean bodies;

    @Mixin private final PageOptions page = new PageOptions();

    @Override
    JsonNode ask(ApiClient node) throws NotReachableException, ApiException {
      if (!filters() && !bodies && outcome == null && !page.skipsEntries()) {
        return node.get(PATH + "?limit=" + page.limit());
      }
      ArrayNode all = JsonNodeFactory.instance.arrayNode();
      page.read(
          node,
          PATH + query(),
          err(),
          messages -> {
            messages.forEach(all::add);
            return messages.size();
          });
      return all;
    }

    private boolean filters() {
      return receiver != null || key != null || blocked;
    }

    private String query() {
      StringJoiner query = new StringJoiner("&", "?", "");
      if (key == null || outcome != null) {
        query.add("outcome=" + outcomeName());
      }
      if (key != null) {
        query.add("key=" + PathId.encode(key));
      }
      return query
          + (receiver == null ? "" : "&to=" + PathId.encode(receiver))
          + (blocked ? "&blocked=true" : "")
          + (bodies ? "&" + ALL_BODIES : "");
    }

    private String outcomeName() {
      return (outcome == null ? State.PENDING : outcome).name().toLowerCase(Locale.ROOT);
    }

    @Override
    void print(JsonNode answer) {
      if (answer.isEmpty()) {
        out()
            .println(
                page.skipsEntries() || filters()
                    ? "no message matches"
                    : "no message is " + outcomeName());
      } else {
        printTable(answer, bodies);
      }
    }
  }

  @Command(
      name = "show",
      description = "Prints a message with its outcome, also after it has ended.")
  static final class Show extends Request {
    @Parameters(paramLabel = "ID", converter = JsonArgument.Id.class, description = ID)
    private String id = "";

    @Option(names = "--bodies", description = "Print its body while it is pending." + NEEDS_TOKEN)
    private boolean bodies;

    @Override
    JsonNode ask(ApiClient node) throws NotReachableException, ApiException {
      String path = SharedCommand.path(OUTBOX, id);
      if (bodies) {
        path += (path.contains("?") ? "&" : "?") + ALL_BODIES;
      }
      return node.get(path);
    }

    @Override
    void print(JsonNode answer) {
      printTable(List.of(answer), bodies);
    }
  }

  @Command(
      name = "cancel",
      description = {
        "Stops sending a message, and prints its outcome.",
        "Exits with 1 if it was delivered already, and with 5 if it may have arrived.",
        "With --receiver, prints how many were canceled, and exits with 5 if any may have arrived."
      })
  static final class Cancel extends Request {
    @Parameters(
        paramLabel = "ID",
        arity = "0..1",
        converter = JsonArgument.Id.class,
        description = ID)
    private @Nullable String id;

    @Option(
        names = "--receiver",
        paramLabel = "NODE",
        description = "In place of an id: all pending messages for exactly this receiver.")
    private @Nullable String receiver;

    @Override
    public Integer call() throws NotReachableException, ApiException {
      if (id == null && receiver == null) {
        throw new MissingParameterException(
            commandLine(),
            commandLine().getCommandSpec().positionalParameters().get(0),
            "Missing required parameter: 'ID'");
      } else if (receiver != null && (id != null || receiver.isBlank())) {
        throw new ParameterException(commandLine(), "--receiver needs a name, and excludes an ID");
      }
      return super.call();
    }

    @Override
    JsonNode ask(ApiClient node) throws NotReachableException, ApiException {
      return receiver == null
          ? cancel(node, Objects.requireNonNull(id))
          : cancelAll(node, receiver);
    }

    private static JsonNode cancel(ApiClient node, String id)
        throws NotReachableException, ApiException {
      return node.send("DELETE", SharedCommand.path(OUTBOX, id), new byte[0]);
    }

    private JsonNode cancelAll(ApiClient node, String to)
        throws NotReachableException, ApiException {
      // The newest comes first, or a receiver that connects meanwhile would get later orders
      // without the earlier ones.
      Deque<String> ids = new ArrayDeque<>();
      new PageOptions()
          .read(
              node,
              PATH + "?outcome=pending&to=" + PathId.encode(to),
              err(),
              messages -> {
                messages.forEach(message -> ids.push(message.path("id").asString()));
                return messages.size();
              });
      if (ids.isEmpty()) {
        SimilarReceivers.warn(node, PATH, to, err());
      }
      ProgressLine progress = new ProgressLine(err(), System::nanoTime);
      int canceled = 0;
      int arrived = 0;
      while (!ids.isEmpty()) {
        JsonNode ended = cancel(node, ids.pop());
        canceled += ended.path("outcome").asString().equals("canceled") ? 1 : 0;
        arrived += isDelivered(ended) || isInDoubt(ended) ? 1 : 0;
        progress.report(() -> ids.size() + " left to cancel");
      }
      return JsonNodeFactory.instance
          .objectNode()
          .put("to", to)
          .put("canceled", canceled)
          .put("mayHaveArrived", arrived);
    }

    @Override
    void print(JsonNode answer) {
      String text =
          receiver == null
              ? outcome(answer)
              : "%s canceled, %s may have arrived"
                  .formatted(answer.path("canceled"), answer.path("mayHaveArrived"));
      out().println(Printable.of(text));
    }

    @Override
    int exitCode(JsonNode answer) {
      if (receiver != null) {
        return answer.path("mayHaveArrived").asInt() > 0 ? ExitCode.OUTCOME_UNKNOWN : ExitCode.DONE;
      }
      if (isDelivered(answer)) {
        return ExitCode.FAILED;
      }
      return isInDoubt(answer) ? ExitCode.OUTCOME_UNKNOWN : ExitCode.DONE;
    }
  }
}
