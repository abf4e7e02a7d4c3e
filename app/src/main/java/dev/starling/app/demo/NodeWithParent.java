package dev.starling.app.demo;

import dev.starling.erldist.support.Daemons;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jline.utils.Signals;

/** A command in a child process, which exits cleanly when its standard input is closed. */
public final class NodeWithParent {
  /** The system property that is true in such a process. */
  public static final String PROPERTY = "starling.child";

  /** Only a name, because that class depends on this package. */
  private static final String MAIN_CLASS = "dev.starling.app.Main";

  private NodeWithParent() {}

  /**
   * Returns how to start one with these JVM options. The caller appends the command's arguments.
   */
  public static List<String> command(List<String> options) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(options);
    command.add("-D" + PROPERTY + "=true");
    String classPath = System.getProperty("java.class.path");
    // The manifest allows Netty's native code, but only with -jar. The option for that would not
    // match the class archive.
    boolean isJar =
        classPath.endsWith("starling-app.jar") && !classPath.contains(File.pathSeparator);
    command.addAll(isJar ? List.of("-jar", classPath) : List.of("-cp", classPath, MAIN_CLASS));
    return command;
  }

  /** Ties this process to its parent. */
  public static void watch() {
    // Ctrl-C reaches this process, too, but the demo queries it once more before it stops it.
    Signals.register("INT", () -> {});
    Daemons.start("parent", NodeWithParent::exitWithParent);
  }

  private static void exitWithParent() {
    try {
      System.in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      // Handled like the end of the input.
    }
    System.exit(0);
  }
}
