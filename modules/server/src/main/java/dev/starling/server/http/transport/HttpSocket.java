package dev.starling.server.http.transport;

import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.internal.HostPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;

/**
 * The bound socket of the HTTP interface. It is bound before the node joins its swarm, so that a
 * port conflict is detected first.
 */
public final class HttpSocket implements AutoCloseable {
  private static final int BACKLOG = 128;

  private final ServerSocketChannel channel;
  private final String host;
  private final InetSocketAddress address;

  private HttpSocket(ServerSocketChannel channel, String host) throws IOException {
    this.channel = channel;
    this.host = host;
    this.address = (InetSocketAddress) channel.getLocalAddress();
  }

  /**
   * Binds to the first free port of a range.
   *
   * @throws IOException if none is free; the message says what to do
   */
  public static HttpSocket bindFirst(String host, int firstPort, int lastPort) throws IOException {
    for (int port = firstPort; port <= lastPort; port++) {
      try {
        return open(host, new InetSocketAddress(host, port));
      } catch (IOException taken) {
        // Try the next port.
      }
    }
    throw new IOException(
        "the ports %s to %s of %s are all taken; name a free one"
            .formatted(firstPort, lastPort, host));
  }

  /**
   * Binds to the given address.
   *
   * @param port 0 for any free port
   * @throws IOException if that fails; the message contains the reason
   */
  public static HttpSocket bind(String host, int port) throws IOException {
    InetSocketAddress address = new InetSocketAddress(host, port);
    if (address.isUnresolved()) {
      throw new IOException("the host " + host + " is not known here");
    }
    try {
      return open(host, address);
    } catch (IOException e) {
      throw new IOException(
          "%s:%s cannot be listened at (%s); name a free port"
              .formatted(host, port, Causes.describe(e)),
          e);
    }
  }

  private static HttpSocket open(String host, InetSocketAddress address) throws IOException {
    ServerSocketChannel channel = ServerSocketChannel.open();
    try {
      channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
      channel.bind(address, BACKLOG);
      return new HttpSocket(channel, host);
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  ServerSocketChannel channel() {
    return channel;
  }

  InetSocketAddress address() {
    return address;
  }

  public boolean isLoopback() {
    return address.getAddress().isLoopbackAddress();
  }

  public int port() {
    return address.getPort();
  }

  /** Returns {@code host:port}, with an IPv6 address in brackets. */
  public String authority() {
    return new HostPort(host, address.getPort()).toString();
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
