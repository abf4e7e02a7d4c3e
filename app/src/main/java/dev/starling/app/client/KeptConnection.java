package dev.starling.app.client;

import java.io.IOException;
import java.net.Socket;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the connection of one thread open between its requests. With a connection for each, a
 * command that sends a million requests would use up the ports of its machine.
 */
public final class KeptConnection implements AutoCloseable {
  private @Nullable Socket idle;

  boolean isOpen() {
    return idle != null;
  }

  @Nullable Socket take() {
    Socket taken = idle;
    idle = null;
    return taken;
  }

  void keep(Socket socket) {
    close();
    idle = socket;
  }

  @Override
  public void close() {
    Socket socket = take();
    try {
      if (socket != null) {
        socket.close();
      }
    } catch (IOException e) {
      // All its requests were answered, so nothing is lost.
    }
  }
}
