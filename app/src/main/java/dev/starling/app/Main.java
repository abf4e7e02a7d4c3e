package dev.starling.app;

import dev.starling.app.cli.Cli;
import java.io.PrintWriter;

/** Entry point of {@code ./starling}. */
public final class Main {
  private Main() {}

  public static void main(String[] arguments) {
    PrintWriter out = StandardOutput.open();
    int exitCode = Cli.commandLine(System.getenv(), arguments).setOut(out).execute(arguments);
    System.exit(StandardOutput.exitCode(out, exitCode));
  }
}
