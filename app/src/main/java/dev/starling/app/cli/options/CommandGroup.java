package dev.starling.app.cli.options;

import picocli.CommandLine.ParameterException;

/** A command that requires a subcommand. */
public abstract class CommandGroup extends AppCommand {
  @Override
  public Integer call() {
    throw new ParameterException(
        commandLine(),
        "a command is missing: " + String.join(", ", commandLine().getSubcommands().keySet()));
  }
}
