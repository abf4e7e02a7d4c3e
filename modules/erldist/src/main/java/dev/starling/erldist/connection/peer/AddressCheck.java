package dev.starling.erldist.connection.peer;

import dev.starling.erldist.connection.contract.ConnectException;
import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.contract.NodeResolver;
import dev.starling.erldist.connection.contract.PeerInfo;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/** Looks up a node that has dialed in, and so finds out whether its name leads to it. */
final class AddressCheck implements Runnable {
  private final TcpConnection connection;
  private final NodeResolver resolver;

  /** Whether it has come from the IP address in its name. */
  private final boolean isProven;

  /** Until the check has run, a host name is believed only if that is a matter of moments. */
  AddressCheck(TcpConnection connection, NodeResolver resolver, boolean runsAtOnce) {
    this.connection = connection;
    this.resolver = resolver;
    this.isProven = isProven(connection.peer());
    connection.setAtItsAddress(isProven || (named(connection.peer()) == null && runsAtOnce));
  }

  static boolean isProven(PeerInfo peer) {
    return peer.dialed() || peer.address().getAddress().equals(named(peer));
  }

  private static @Nullable InetAddress named(PeerInfo peer) {
    return NetUtil.createInetAddressFromIpAddressString(
        peer.node().substring(peer.node().indexOf('@') + 1));
  }

  @Override
  public void run() {
    if (!connection.mayDial()) {
      return;
    }
    resolver
        .resolve(connection.peer().node())
        .whenComplete((found, error) -> {
          if (error == null) {
            connection.handleNameLeadsTo(found);
          }
          boolean isUnknownThere =
              error instanceof ConnectException failed
                  && (failed.failure() == ConnectFailure.NOT_IN_EPMD
                      || failed.failure() == ConnectFailure.EPMD_UNREACHABLE);
          if (!isProven && (error == null || isUnknownThere)) {
            connection.setAtItsAddress(error == null);
          }
        });
  }
}
