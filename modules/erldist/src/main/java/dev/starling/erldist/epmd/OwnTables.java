package dev.starling.erldist.epmd;

import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The tables that this process serves as an EPMD, which its nodes read without a socket. One event
 * loop cannot answer hundreds of others that share its processors: their requests time out, and
 * each repetition makes its backlog longer. Thread-safe.
 */
final class OwnTables {
  private static final Map<SocketAddress, EpmdRegistry> BY_ADDRESS = new ConcurrentHashMap<>();

  private OwnTables() {}

  /** Adds a table for as long as its listener is open. */
  static void add(Channel listener, EpmdRegistry table) {
    SocketAddress address = listener.localAddress();
    BY_ADDRESS.put(address, table);
    listener.closeFuture().addListener(closed -> BY_ADDRESS.remove(address, table));
  }

  /**
   * Returns the port of a name if this process serves that EPMD. An empty result proves nothing: a
   * server that is closing loses the names of living nodes, too.
   */
  static OptionalInt port(InetSocketAddress epmd, String alive) {
    EpmdRegistry table = BY_ADDRESS.get(epmd);
    return table == null ? OptionalInt.empty() : table.port(alive);
  }
}
