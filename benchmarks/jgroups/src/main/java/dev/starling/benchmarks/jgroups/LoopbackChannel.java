package dev.starling.benchmarks.jgroups;

import java.util.List;
import java.util.StringJoiner;
import org.jgroups.JChannel;
import org.jgroups.protocols.TP;

/** Creates channels with the stack that JGroups ships for TCP ({@code tcp.xml}). */
final class LoopbackChannel {
  private LoopbackChannel() {}

  /**
   * Returns a channel that is not connected yet.
   *
   * @param ports those of all members
   */
  static JChannel create(int port, List<Integer> ports) throws Exception {
    StringJoiner hosts = new StringJoiner(",");
    ports.forEach(each -> hosts.add("127.0.0.1[" + each + "]"));
    System.setProperty("jgroups.bind_addr", "127.0.0.1");
    System.setProperty("jgroups.tcp.port_range", "0");
    System.setProperty("jgroups.tcpping.initial_hosts", hosts.toString());
    JChannel channel = new JChannel("tcp.xml");
    TP transport = channel.getProtocolStack().getTransport();
    transport.setBindPort(port).setPortRange(0);
    // The diagnostics handler would listen on all interfaces.
    transport.getDiagnosticsHandler().setEnabled(false);
    return channel;
  }
}
