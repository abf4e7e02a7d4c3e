package dev.starling.app.cli.data;

import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.options.EnumNames;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.options.JsonArgument;
import dev.starling.app.cli.text.Printable;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.core.api.Priority;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

@Command(
    name = "send",
    description = {
      "Sends a message from a running node to another node, and prints the outcome.",
      "Exits with 1 if the message was dropped or rejected. A dropped critical one may have arrived."
    })
public final class SendCommand extends AppCommand {
  private static final String PATH = "/api/v1/messages";

  /** The longest that a node lets a request wait. */
  private static final Duration MAX_WAIT = Duration.ofDays(7);

  @Mixin private final ClientOptions client = new ClientOptions();

  @Parameters(paramLabel = "NODE", description = "Full name of the receiver, such as app@host.")
  private String node = "";

  @Parameters(paramLabel = "JSON", description = JsonArgument.ANY_VALUE)
  private String body = "";

  @Option(
      names = "--priority",
      paramLabel = "critical|high|normal|low",
      converter = PriorityConverter.class,
      defaultValue = "normal",
      description =
          "critical: retried until acknowledged or past its deadline; high: sent over any link;"
              + " normal, low: dropped if the link is too poor (default: ${DEFAULT-VALUE}).")
  private Priority priority = Priority.NORMAL;

  @Option(
      names = "--wait",
      fallbackValue = "true",
      description =
          "Wait for the final outcome: until a critical message is handled or past its deadline, or"
              + " another one has left. Exits with 5 if the outcome stays unknown.")
  private boolean waits;

  static final class PriorityConverter extends EnumNames<Priority> {
    PriorityConverter() {
      super(Priority.class);
    }
  }

  @Override
  public Integer call() throws NotReachableException, ApiException {
    ObjectNode message =
        JsonNodeFactory.instance
            .objectNode()
            .put("to", node)
            .put("priority", priority.name().toLowerCase(Locale.ROOT))
            .putRawValue("body", new RawValue(new String(json(), StandardCharsets.UTF_8)));
    byte[] request = message.toString().getBytes(StandardCharsets.UTF_8);
    JsonNode answer =
        waits
            ? MessageRequest.post(
                client.client().waiting(MAX_WAIT), PATH + "?waitMs=" + MAX_WAIT.toMillis(), request)
            : client.client().send("POST", PATH, request);
    String outcome = answer.path("outcome").asString("");
    String reason = answer.path("reason").asString("");
    PrintWriter out = out();
    out.println(
        Printable.of(reason.isEmpty() ? outcome : outcome + ": " + reason.replace('_', ' ')));
    out.flush();
    if (waits && outcome.equals("queued")) {
      return ExitCode.OUTCOME_UNKNOWN;
    }
    return outcome.equals("dropped") || outcome.equals("rejected")
        ? ExitCode.FAILED
        : ExitCode.DONE;
  }

  private byte[] json() {
    try {
      return JsonArgument.readAny(body);
    } catch (IllegalArgumentException e) {
      throw usageError(e);
    }
  }
}
