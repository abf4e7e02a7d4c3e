package dev.starling.swarm.internal;

import dev.starling.erldist.connection.contract.PeerInfo;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.ErlNodeBuilder;
import dev.starling.swarm.SwarmException;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * Starts Erlang nodes with the host, cookie and TLS of a swarm's node, but without its protocols.
 * They send only what they are told to, and so can measure a path. They use its port if that is
 * fixed. Not thread-safe.
 */
final class BareNodes implements Supplier<ErlNode> {
  private final SwarmSettings settings;
  private final List<PeerInfo> peers;
  private final String memberName;
  private int created;

  /** Notes the addresses of the member's peers, which only its discovery may know. */
  BareNodes(SwarmSettings settings, ErlNode member) {
    this.settings = settings;
    this.peers = member.nodes();
    this.memberName = member.name();
  }

  @Override
  public ErlNode get() {
    // Under a name that it knows, a peer might dial back, with smaller packets.
    String name = memberName.replace("@", "-" + ++created + "@");
    ErlNodeBuilder builder =
        ErlNodeFactory.builder(name, settings, ErlNodeFactory.cookieFile(settings));
    ErlNodeFactory.addTls(builder, settings);
    ErlNode node = builder.hidden(true).build();
    try {
      node.start().toCompletableFuture().join();
    } catch (CompletionException e) {
      node.close();
      throw new SwarmException("cannot start " + name + ": " + Causes.describe(e), e);
    }
    peers.forEach(peer -> node.suggestAddress(peer.node(), peer.address().getAddress()));
    return node;
  }
}
