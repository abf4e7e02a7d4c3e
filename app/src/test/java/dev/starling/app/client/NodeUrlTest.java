package dev.starling.app.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeUrlTest {
  @ParameterizedTest
  @CsvSource({
    "http://127.0.0.1:4040,           http://127.0.0.1:4040",
    "http://my_node:4040/,            http://my_node:4040",
    "HTTPS://Node.Example,            https://Node.Example",
    "https://h:443/,                  https://h",
    "http://[::1]:4040,               http://[::1]:4040",
    "http://[fe80::1%eth0]:4040,      http://[fe80::1%eth0]:4040",
    "my_node,                         http://my_node:4040",
    "127.0.0.1:4041,                  http://127.0.0.1:4041",
    "http://user:pa$s@proxy/starling/, http://proxy/starling",
    "http://bücher:1,                 http://xn--bcher-kva:1",
  })
  void parsesUrls(String text, String shown) {
    assertEquals(shown, NodeUrl.parse(text).toString());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "ftp://h", "http://", "http://h:0", "http://h:65536", "http://a b", "h?x"})
  void rejectsOtherText(String text) {
    assertThrows(IllegalArgumentException.class, () -> NodeUrl.parse(text));
  }

  @Test
  void supportsProxiesWithPrefixAndPassword() throws Exception {
    AtomicReference<String> seen = new AtomicReference<>();
    HttpServer proxy =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    proxy.createContext(
        "/",
        exchange -> {
          seen.set(
              exchange.getRequestURI()
                  + " "
                  + exchange.getRequestHeaders().getFirst("Authorization"));
          byte[] body = "{\"a\":\"é\"}".getBytes(StandardCharsets.UTF_8);
          exchange.getResponseHeaders().set("Starling-Api", "1");
          // In this API, a length of 0 means chunked encoding.
          exchange.sendResponseHeaders(200, 0);
          exchange.getResponseBody().write(body, 0, 3);
          exchange.getResponseBody().flush();
          exchange.getResponseBody().write(body, 3, body.length - 3);
          exchange.close();
        });
    proxy.start();
    try {
      String url = "http://u:p%40@127.0.0.1:" + proxy.getAddress().getPort() + "/starling/";

      assertEquals(
          "é",
          new ApiClient(NodeUrl.parse(url), null, null).get("/api/v1/node").path("a").asString());
      assertEquals("/starling/api/v1/node Basic dTpwQA==", seen.get());
    } finally {
      proxy.stop(0);
    }
  }
}
