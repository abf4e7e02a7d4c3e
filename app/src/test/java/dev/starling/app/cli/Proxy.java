package dev.starling.app.cli;

import dev.starling.erldist.support.Ports;
import dev.starling.testkit.support.HttpProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/** Real proxies that serve a node under a prefix: with their defaults, or as in {@code deploy}. */
enum Proxy {
  NGINX_WITH_URI,
  NGINX_WITHOUT_URI,
  NGINX_WITHOUT_PREFIX,
  NGINX_OF_DEPLOY,
  HAPROXY,
  HAPROXY_OF_DEPLOY;

  /** A proxy, and the URL of the node behind it. */
  record Running(HttpProgram program, int port, String prefix) implements AutoCloseable {
    String url() {
      return "http://127.0.0.1:" + port + prefix;
    }

    @Override
    public void close() {
      program.close();
    }
  }

  Running start(Path folder, int nodePort) throws Exception {
    return start(folder, nodePort, UnaryOperator.identity());
  }

  Running start(Path folder, int nodePort, UnaryOperator<String> edit) throws Exception {
    int port = Ports.free();
    String text =
        edit.apply(configuration())
            .replaceFirst(":?8080", "@proxy")
            .replace(":4040", ":" + nodePort)
            .replace("@proxy", "127.0.0.1:" + port);
    return new Running(
        name().startsWith("NGINX")
            ? HttpProgram.nginx(folder, port, text)
            : HttpProgram.haproxy(folder, port, text),
        port,
        this == NGINX_WITHOUT_PREFIX ? "" : "/starling");
  }

  private String configuration() throws IOException {
    return switch (this) {
      case NGINX_WITH_URI -> server("/starling/ { proxy_pass http://127.0.0.1:4040/; }");
      case NGINX_WITHOUT_URI ->
          server(
              "/starling/ { rewrite ^/starling(/.*)$ $1 break; proxy_pass http://127.0.0.1:4040; }");
      case NGINX_WITHOUT_PREFIX -> server("/ { proxy_pass http://127.0.0.1:4040; }");
      case NGINX_OF_DEPLOY -> Files.readString(Path.of("../deploy/proxy/nginx.conf"));
      case HAPROXY ->
          """
          listen starling
              bind :8080
              http-request replace-path /starling(/.*) \\1
              server node 127.0.0.1:4040
          """;
      case HAPROXY_OF_DEPLOY -> Files.readString(Path.of("../deploy/proxy/haproxy.cfg"));
    };
  }

  private static String server(String location) {
    return "server { listen 8080; location " + location + " }\n";
  }
}
