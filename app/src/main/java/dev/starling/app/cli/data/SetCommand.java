package dev.starling.app.cli.data;

import dev.starling.app.cli.options.AckOptions;
import dev.starling.app.cli.options.CommandGroup;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.cli.options.PageOptions;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "set",
    description = "Reads and changes the named sets that programs share.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      SetCommand.List.class,
      SetCommand.Get.class,
      SetCommand.Add.class,
      SetCommand.Remove.class,
      SetCommand.Clear.class
    })
public final class SetCommand extends CommandGroup {
  private static final String SETS = "sets";
  private static final String NAME = "Name of the set.";

  @Command(name = "ls", description = "Lists the names of all sets that have an element.")
  static final class List extends SharedCommand {
    @Mixin private final PageOptions pages = new PageOptions();

    @Override
    public Integer call() throws NotReachableException, ApiException {
      printLines(path(SETS), pages);
      return ExitCode.DONE;
    }
  }

  @Command(name = "get", description = "Prints the elements of a set, one in each line.")
  static final class Get extends SharedCommand {
    @Parameters(paramLabel = "NAME", description = NAME)
    private String name = "";

    @Mixin private final PageOptions pages = new PageOptions();

    @Override
    public Integer call() throws NotReachableException, ApiException {
      printLines(path(SETS, name), pages);
      return ExitCode.DONE;
    }
  }

  @Command(name = "add", description = "Adds an element.")
  static final class Add extends SharedCommand {
    @Parameters(paramLabel = "NAME", description = NAME)
    private String name = "";

    @Parameters(paramLabel = "ELEMENT", description = "Text, up to 188 bytes in UTF-8.")
    private String element = "";

    @Mixin private final TtlOption ttl = new TtlOption();

    @Mixin private final AckOptions ack = new AckOptions();

    @Override
    public Integer call() throws NotReachableException, ApiException {
      send(ack, "PUT", path(SETS, name, element) + ttl.query(), new byte[0]);
      return ExitCode.DONE;
    }
  }

  @Command(name = "rm", description = "Removes an element.")
  static final class Remove extends SharedCommand {
    @Parameters(paramLabel = "NAME", description = NAME)
    private String name = "";

    @Parameters(paramLabel = "ELEMENT", description = "The element.")
    private String element = "";

    @Mixin private final AckOptions ack = new AckOptions();

    @Override
    public Integer call() throws NotReachableException, ApiException {
      send(ack, "DELETE", path(SETS, name, element), new byte[0]);
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "clear",
      description = {"Removes all elements of a set.", ClearCommand.DETAILS})
  static final class Clear extends ClearCommand {
    @Parameters(paramLabel = "NAME", description = NAME)
    private String name = "";

    @Override
    public Integer call() throws NotReachableException, ApiException {
      return clear("set", name);
    }
  }
}
