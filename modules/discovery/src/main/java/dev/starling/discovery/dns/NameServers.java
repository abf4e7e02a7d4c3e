package dev.starling.discovery.dns;

import dev.starling.discovery.internal.Options;
import dev.starling.erldist.internal.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;

/** The name servers to query: a configured one, or those of the system. */
sealed interface NameServers {
  int PORT = 53;

  /** Same limit as in resolv.conf(5). */
  int MAX_SERVERS = 3;

  NameServers SYSTEM = new SystemServers();

  /**
   * Returns the settings to use, given those of the system.
   *
   * @throws IOException if the servers cannot be determined
   */
  ResolvConf applyTo(ResolvConf system) throws IOException;

  /** Parses {@code HOST}, {@code HOST:PORT}, an IPv6 address, or {@code [IPV6]:PORT}. */
  static NameServers parse(String text) {
    boolean isBareIpv6 = !text.startsWith("[") && text.indexOf(':') != text.lastIndexOf(':');
    HostPort server = HostPort.split(isBareIpv6 ? "[" + text + "]" : text, PORT);
    if (server == null || server.port() == 0 || !server.host().matches("[\\w.:%-]+")) {
      throw refused(text);
    }
    return new ConfiguredServer(server.host(), server.port());
  }

  private static IllegalArgumentException refused(String text) {
    return Options.invalidValue(
        Options.RESOLVER, text, "HOST:PORT such as 10.0.0.2:53, or [fd00::2]:53,");
  }

  /** A configured server. It may not know the search domains, so they are tried last. */
  record ConfiguredServer(String host, int port) implements NameServers {
    @Override
    public ResolvConf applyTo(ResolvConf system) throws IOException {
      try {
        InetSocketAddress server = new InetSocketAddress(InetAddress.getByName(host), port);
        return new ResolvConf(List.of(server), system.search(), 0, "", ResolvConf.Asking.DEFAULT);
      } catch (UnknownHostException e) {
        throw new IOException("resolver " + host + " has no address", e);
      }
    }
  }

  /** The servers in {@code resolv.conf}. */
  record SystemServers() implements NameServers {
    @Override
    public ResolvConf applyTo(ResolvConf system) {
      return system;
    }
  }
}
