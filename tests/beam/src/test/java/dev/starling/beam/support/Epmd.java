package dev.starling.beam.support;

import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;

/** A real {@code epmd} on its own port. It ends when this object is closed. */
public final class Epmd implements AutoCloseable {
  private final Process process;
  private final int port;

  private Epmd(Process process, int port) {
    this.process = process;
    this.port = port;
  }

  public static Epmd start() throws IOException {
    return start(Ports.free());
  }

  public static Epmd start(int port) throws IOException {
    Process process = command(port).start();
    Epmd epmd = new Epmd(process, port);
    Await.until("epmd listens on " + port, Duration.ofSeconds(10), () -> listens(port));
    return epmd;
  }

  /**
   * Returns the command that runs Debian's {@code epmd} in the foreground. It exits if the port is
   * in use.
   */
  public static ProcessBuilder command(int port) {
    return new ProcessBuilder(
            "epmd",
            "-port",
            Integer.toString(port),
            "-address",
            "127.0.0.1",
            "-relaxed_command_check")
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD);
  }

  public int port() {
    return port;
  }

  public Process process() {
    return process;
  }

  public static boolean listens(int port) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 500);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public void close() {
    process.destroyForcibly();
    process.onExit().join();
  }
}
