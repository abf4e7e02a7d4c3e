package dev.starling.app.top;

import dev.starling.app.client.ApiClient;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import java.io.IOException;
import java.io.PrintWriter;

/** Shows a running node's swarm: as a dashboard on a terminal, otherwise as lines of text. */
public final class Top {
  private Top() {}

  /**
   * Runs until the user quits.
   *
   * @param url the URL to display
   * @param out receives lines of text
   * @param once whether to print the current state once, as text, and return
   * @param colors whether colors are allowed
   * @throws NotReachableException if the node does not answer at the start
   * @throws ApiException if the node refuses a request
   */
  public static void run(ApiClient api, String url, PrintWriter out, boolean once, boolean colors)
      throws NotReachableException, ApiException, IOException, InterruptedException {
    if (once) {
      new PlainTop(out).once(api, url);
      return;
    }
    try (Console console = Console.find()) {
      if (console == null) {
        new PlainTop(out).follow(api, url);
      } else {
        new Dashboard(console, colors).run(api, url);
      }
    }
  }
}
