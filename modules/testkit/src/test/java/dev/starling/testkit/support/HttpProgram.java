package dev.starling.testkit.support;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** A running nginx, HAProxy or Prometheus. Skips the test if the program is missing. */
public final class HttpProgram implements AutoCloseable {
  private final Process process;

  private HttpProgram(Process process) {
    this.process = process;
  }

  /** Returns the command line for a program that is installed, or unpacked by {@code ./test}. */
  public static ProcessBuilder command(String name, String... arguments) {
    String cache =
        Objects.requireNonNullElse(
            System.getenv("XDG_CACHE_HOME"), System.getProperty("user.home") + "/.cache");
    Optional<Path> program =
        Stream.concat(
                Stream.of(cache + "/starling/http/bin", "/usr/sbin"),
                Stream.of(String.valueOf(System.getenv("PATH")).split(File.pathSeparator, -1)))
            .map(folder -> Path.of(folder, name))
            .filter(Files::isExecutable)
            .findFirst();
    assumeTrue(program.isPresent(), name + " is missing; scripts/http-programs.sh unpacks it");
    List<String> all = new ArrayList<>(List.of(program.orElseThrow().toString()));
    all.addAll(List.of(arguments));
    return new ProcessBuilder(all).redirectErrorStream(true);
  }

  /** Starts nginx with its defaults, and this content of the block {@code http}. */
  public static HttpProgram nginx(Path folder, int port, String http) throws Exception {
    StringBuilder text = new StringBuilder("daemon off; master_process off; pid pid; events {}\n");
    text.append("http { access_log off;\n");
    for (String kind : List.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")) {
      text.append(kind).append("_temp_path ").append(kind).append(";\n");
    }
    Path file = Files.writeString(folder.resolve("nginx.conf"), text + http + "}\n");
    return start(folder, port, "nginx", "-e", "stderr", "-p", folder + "/", "-c", file.toString());
  }

  /** Starts HAProxy with the defaults of Debian, and these sections. */
  public static HttpProgram haproxy(Path folder, int port, String sections) throws Exception {
    String defaults =
        """
        global
            maxconn 100
        defaults
            mode http
            timeout connect 5s
            timeout client 50s
            timeout server 50s
        """;
    Path file = Files.writeString(folder.resolve("haproxy.cfg"), defaults + sections);
    return start(folder, port, "haproxy", "-f", file.toString());
  }

  /**
   * Starts the next HAProxy in the same folder, as a reload does, and waits for this one to end.
   */
  public HttpProgram reloadHaproxy(Path folder, int port) throws Exception {
    HttpProgram next =
        start(folder, port, "haproxy", "-f", "haproxy.cfg", "-sf", Long.toString(process.pid()));
    try {
      Await.until("the old HAProxy has ended", () -> !process.isAlive());
      return next;
    } catch (Exception | AssertionError e) {
      next.close();
      throw e;
    }
  }

  /** Starts a program, and waits until it listens at a port of the loopback interface. */
  public static HttpProgram start(Path folder, int port, String name, String... arguments)
      throws Exception {
    Path log = folder.resolve(name + ".log");
    Process process =
        command(name, arguments).directory(folder.toFile()).redirectOutput(log.toFile()).start();
    HttpProgram program = new HttpProgram(process);
    try {
      Await.until(name + " listens or has ended", () -> !process.isAlive() || listens(port));
      if (!process.isAlive()) {
        throw new AssertionError(Files.readString(log));
      }
      return program;
    } catch (Exception | AssertionError e) {
      program.close();
      throw e;
    }
  }

  private static boolean listens(int port) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
