package dev.starling.benchmarks.leader;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/** Lets each thread have a process of {@code calls.exs} make its call. */
final class ElixirCallers {
  private final BlockingQueue<Socket> idle;

  ElixirCallers(String node, int processes) throws IOException {
    idle = new ArrayBlockingQueue<>(processes);
    try (ServerSocket server = new ServerSocket(0, processes, InetAddress.getLoopbackAddress())) {
      server.setSoTimeout(120_000);
      List<String> command = new ArrayList<>(List.of("elixir", "--name", "elixir@127.0.0.1"));
      command.addAll(List.of("--cookie", LockBenchmark.COOKIE, "../../calls.exs", node));
      command.addAll(List.of("" + server.getLocalPort(), "" + processes));
      Processes.start("elixir", command);
      while (idle.size() < processes) {
        idle.add(server.accept());
      }
    }
  }

  void call(String... words) throws IOException {
    Socket socket = idle.remove();
    socket
        .getOutputStream()
        .write((String.join(" ", words) + "\n").getBytes(StandardCharsets.UTF_8));
    if (socket.getInputStream().read() < 0) {
      throw new IllegalStateException("a call has failed; see elixir.log");
    }
    idle.add(socket);
  }
}
