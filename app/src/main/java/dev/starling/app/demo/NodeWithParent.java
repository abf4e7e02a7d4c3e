package dev.starling.app.demo;

import dev.starling.app.Main;
import java.io.IOException;
import java.io.OutputStream;
import org.jline.utils.Signals;

/** Runs a command like {@link Main}, and exits cleanly when standard input is closed. */
public final class NodeWithParent {
  private NodeWithParent() {}

  public static void main(String[] arguments) {
    // Ctrl-C reaches this process, too, but the demo queries it once more before it stops it.
    Signals.register("INT", () -> {});
    Thread watch = new Thread(NodeWithParent::exitWithParent, "parent");
    watch.setDaemon(true);
    watch.start();
    Main.main(arguments);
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
