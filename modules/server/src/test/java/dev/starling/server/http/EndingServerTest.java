package dev.starling.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests that are under way when the server closes. */
class EndingServerTest {
  @ParameterizedTest
  @ValueSource(strings = {"outbox", "messages", "restore", "locks/job"})
  void aRequestWhoseBodyIsStillToComeMayBeRepeated(String path) throws IOException {
    try (ServedNode node = new ServedNode(it -> it);
        Socket socket = new Socket(node.server.url().getHost(), node.server.url().getPort())) {
      socket.setSoTimeout(30_000);
      String head =
          String.join(
              "\r\n",
              "POST /api/v1/" + path + " HTTP/1.1",
              "Host: 127.0.0.1",
              "Authorization: Bearer " + ServedNode.TOKEN,
              "Content-Length: 50",
              "Expect: 100-continue",
              "\r\n");
      socket.getOutputStream().write(head.getBytes(UTF_8));
      BufferedReader answer =
          new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
      assertEquals("HTTP/1.1 100 Continue", answer.readLine());
      assertEquals("", answer.readLine());

      node.server.close();

      assertEquals("HTTP/1.1 503 Service Unavailable", answer.readLine());
    }
  }
}
