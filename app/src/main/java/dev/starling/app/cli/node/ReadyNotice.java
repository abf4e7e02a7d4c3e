package dev.starling.app.cli.node;

import java.io.IOException;
import java.util.Map;

/** Reports to systemd that the node has started. Services with {@code Type=notify} need this. */
final class ReadyNotice {
  private static final System.Logger LOG = System.getLogger("dev.starling.app");
  private static final String SOCKET = "NOTIFY_SOCKET";

  private ReadyNotice() {}

  /**
   * Starts {@code systemd-notify}, because Java cannot send datagrams to Unix sockets. Does nothing
   * if the process was not started by systemd.
   */
  static void send(Map<String, String> environment) {
    String socket = environment.get(SOCKET);
    if (socket == null) {
      return;
    }
    ProcessBuilder command =
        new ProcessBuilder("systemd-notify", "--ready")
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    command.environment().put(SOCKET, socket);
    try {
      command.start();
    } catch (IOException e) {
      LOG.log(System.Logger.Level.WARNING, "cannot report the start to systemd", e);
    }
  }
}
