package dev.starling.app;

import dev.starling.app.cli.Cli;
import dev.starling.app.cli.log.LastingLogManager;
import dev.starling.app.cli.text.StandardOutput;
import dev.starling.app.demo.NodeWithParent;
import dev.starling.erldist.internal.NettyDefaults;
import java.io.PrintWriter;
import java.util.Locale;

/** Entry point of {@code ./starling}. */
public final class Main {
  private Main() {}

  public static void main(String[] arguments) {
    // Digits, case and the texts of libraries are the same on each machine.
    Locale.setDefault(Locale.ROOT);
    // Before anything logs. A manager that the user has chosen stays.
    System.getProperties()
        .putIfAbsent("java.util.logging.manager", LastingLogManager.class.getName());
    NettyDefaults.apply();
    if (Boolean.getBoolean(NodeWithParent.PROPERTY)) {
      NodeWithParent.watch();
    }
    PrintWriter out = StandardOutput.open();
    int exitCode = Cli.commandLine(System.getenv(), arguments).setOut(out).execute(arguments);
    System.exit(StandardOutput.exitCode(out, exitCode));
  }
}
