package dev.starling.benchmarks.counter;

import java.io.IOException;
import java.nio.file.Path;
import java.util.logging.Level;
import java.util.logging.Logger;

/** The command {@code benchmarks/count}. */
final class Main {
  private Main() {}

  /** Takes the folders with the jars of this build and of the other one, and the other's name. */
  public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
    Logger.getLogger("").setLevel(Level.OFF);
    String commit = arguments[2];
    boolean complete = true;
    try (Build now = Build.in(Path.of(arguments[0]));
        Build then = Build.in(Path.of(arguments[1]))) {
      System.out.println(Table.head(commit));
      for (Operation operation : Operation.values()) {
        Costs own = now.measure(operation).orElseThrow();
        Costs other = then.measure(operation).orElse(null);
        complete &= other != null;
        System.out.println(Table.row(operation, own, other));
      }
      System.out.println();
      System.out.print(Table.steps(now.measureSteps(Table.FEW), now.measureSteps(Table.MANY)));
    }
    if (!complete) {
      System.out.println(
          "Rows without figures need functions that " + commit + " or its test kit lacks.");
    }
  }
}
