package dev.starling.discovery.dns;

import dev.starling.discovery.StrategyOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The name servers to query: a configured one, or those of the system. */
sealed interface NameServers {
  String OPTION = "resolver";
  int PORT = 53;

  /** Same limit as in resolv.conf(5). */
  int MAX_SERVERS = 3;

  NameServers SYSTEM = new SystemServers(Path.of("/etc/resolv.conf"));

  /**
   * Returns the current servers in the order in which to query them.
   *
   * @throws IOException if the servers cannot be determined
   */
  List<InetSocketAddress> current() throws IOException;

  /** Parses {@code HOST}, {@code HOST:PORT}, an IPv6 address, or {@code [IPV6]:PORT}. */
  static NameServers parse(String text) {
    Matcher form = ConfiguredServer.FORM.matcher(text);
    if (!form.matches()) {
      throw refused(text);
    }
    String bare = form.group("bare");
    if (bare != null) {
      return new ConfiguredServer(bare, PORT);
    }
    String digits = form.group("port");
    int port = digits == null ? PORT : Integer.parseInt(digits);
    if (port < 1 || port > 0xffff) {
      throw refused(text);
    }
    String bracketed = form.group("bracketed");
    return new ConfiguredServer(bracketed == null ? form.group("host") : bracketed, port);
  }

  private static IllegalArgumentException refused(String text) {
    return StrategyOptions.invalidValue(
        OPTION, text, "HOST:PORT such as 10.0.0.2:53, or [fd00::2]:53,");
  }

  /** A configured server. */
  record ConfiguredServer(String host, int port) implements NameServers {
    private static final Pattern FORM =
        Pattern.compile(
            "(?<bare>[0-9A-Fa-f]*:[0-9A-Fa-f:.]*:[0-9A-Fa-f:.]*)"
                + "|(\\[(?<bracketed>[0-9A-Fa-f:.]+)]|(?<host>[A-Za-z0-9._-]+))(:(?<port>\\d{1,5}))?");

    @Override
    public List<InetSocketAddress> current() throws IOException {
      try {
        return List.of(new InetSocketAddress(InetAddress.getByName(host), port));
      } catch (UnknownHostException e) {
        throw new IOException("resolver " + host + " has no address", e);
      }
    }
  }

  /** The servers in {@code resolv.conf}, read each time because the network may have changed. */
  record SystemServers(Path file) implements NameServers {
    private static final Pattern LINE = Pattern.compile("\\s*nameserver\\s+(\\S+).*");

    @Override
    public List<InetSocketAddress> current() throws IOException {
      List<InetSocketAddress> servers = new ArrayList<>();
      for (String line : lines()) {
        Matcher server = LINE.matcher(line);
        if (server.matches() && servers.size() < MAX_SERVERS) {
          servers.add(new InetSocketAddress(InetAddress.getByName(server.group(1)), PORT));
        }
      }
      // The default according to resolv.conf(5).
      return servers.isEmpty()
          ? List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), PORT))
          : servers;
    }

    private List<String> lines() throws IOException {
      try {
        return Files.readAllLines(file, StandardCharsets.ISO_8859_1);
      } catch (IOException e) {
        throw new IOException(
            "cannot read "
                + file
                + ", which lists the name servers; --"
                + OPTION
                + " sets another one",
            e);
      }
    }
  }
}
