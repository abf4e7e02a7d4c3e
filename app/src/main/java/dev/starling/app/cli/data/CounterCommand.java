package dev.starling.app.cli.data;

import dev.starling.app.cli.options.AckOptions;
import dev.starling.app.cli.options.CommandGroup;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.options.JsonOption;
import dev.starling.app.cli.options.PageOptions;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.JsonNodeFactory;

@Command(
    name = "counter",
    description = "Reads and changes the named counters that programs share.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      CounterCommand.List.class,
      CounterCommand.Get.class,
      CounterCommand.Add.class,
      CounterCommand.Remove.class
    })
public final class CounterCommand extends CommandGroup {
  private static final String COUNTERS = "counters";
  private static final String NAME = "Name of the counter.";

  @Command(name = "ls", description = "Lists all counters with their values.")
  static final class List extends SharedCommand {
    @Mixin private final JsonOption json = new JsonOption();

    @Mixin private final PageOptions pages = new PageOptions();

    @Override
    public Integer call() throws NotReachableException, ApiException {
      printEntries(path(COUNTERS), pages, "NAME", json.isSet());
      return ExitCode.DONE;
    }
  }

  @Command(name = "get", description = "Prints the value of a counter.")
  static final class Get extends SharedCommand {
    @Parameters(paramLabel = "NAME", description = NAME)
    private String name = "";

    @Override
    public Integer call() throws NotReachableException, ApiException {
      out().println(get(path(COUNTERS, name)));
      out().flush();
      return ExitCode.DONE;
    }
  }

  @Command(name = "add", description = "Adds to a counter, and prints its new value.")
  static final class Add extends SharedCommand {
    @Parameters(paramLabel = "NAME", description = NAME)
    private String name = "";

    @Parameters(
        paramLabel = "AMOUNT",
        description = "An integer. Write -- before a negative one, which is subtracted.")
    private long amount;

    @Mixin private final AckOptions ack = new AckOptions();

    @Override
    public Integer call() throws NotReachableException, ApiException {
      String body = JsonNodeFactory.instance.objectNode().put("add", amount).toString();
      out().println(send(ack, "POST", path(COUNTERS, name), body.getBytes(StandardCharsets.UTF_8)));
      out().flush();
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "rm",
      description =
          "Removes a counter. What other nodes add at the same time is kept, and starts it again.")
  static final class Remove extends SharedCommand {
    @Parameters(paramLabel = "NAME", description = NAME)
    private String name = "";

    @Mixin private final AckOptions ack = new AckOptions();

    @Override
    public Integer call() throws NotReachableException, ApiException {
      send(ack, "DELETE", path(COUNTERS, name), new byte[0]);
      return ExitCode.DONE;
    }
  }
}
