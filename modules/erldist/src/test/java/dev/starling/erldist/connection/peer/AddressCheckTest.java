package dev.starling.erldist.connection.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.erldist.connection.RawPeer;
import dev.starling.erldist.connection.TestNode;
import dev.starling.erldist.connection.contract.ConnectException;
import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.contract.NodeResolver;
import dev.starling.erldist.connection.contract.PacedConnection;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whether the name of a node that has dialed in leads to it. No lookup leaves the process. */
class AddressCheckTest {
  @ParameterizedTest
  @CsvSource({
    "p@127.0.0.1, NOT_IN_EPMD, true",
    "p@127.0.0.2, NOT_IN_EPMD, false",
    "p@127.0.0.2, TIMEOUT, false",
    "p@127.0.0.2, , true",
    "p@truck, EPMD_UNREACHABLE, false",
    "p@truck, , true"
  })
  void theSourceAddressOrALookupShowsIt(String peer, ConnectFailure lookup, boolean leadsToIt)
      throws IOException {
    NodeResolver resolver =
        name ->
            lookup == null
                ? CompletableFuture.completedFuture(TestNode.loopback(1))
                : CompletableFuture.failedFuture(new ConnectException(name, lookup, "test"));
    try (TestNode node = TestNode.startWithResolver("m@127.0.0.1", resolver, any -> any);
        RawPeer unused = RawPeer.connect(node, peer)) {
      node.handler.awaitEvents("connected " + peer);
      AtomicBoolean found = new AtomicBoolean(!leadsToIt);
      node.onLoop(() ->
          found.set(
              ((PacedConnection) node.endpoint.connection(peer)).isAtItsAddress().getAsBoolean()));
      assertEquals(leadsToIt, found.get());
    }
  }
}
