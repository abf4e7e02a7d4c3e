package dev.starling.erldist.epmd;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Forwards lookups to the EPMD on loopback, for addresses of this host on which that EPMD does not
 * listen. Does not accept registrations, because nodes register on loopback.
 */
final class ForwardingDirectory implements EpmdDirectory {
  private final EpmdClient client;
  private final InetSocketAddress epmd;

  ForwardingDirectory(EpmdClient client, InetSocketAddress epmd) {
    this.client = client;
    this.epmd = epmd;
  }

  @Override
  public CompletionStage<Optional<NodeEntry>> find(String name) {
    return client.lookup(epmd, name);
  }

  @Override
  public CompletionStage<List<RegisteredName>> names() {
    return client.names(epmd);
  }
}
