package dev.starling.server.http.endpoint;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.Write;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpStatus;
import dev.starling.server.http.transport.Query;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.HostedNode;
import dev.starling.swarm.internal.host.RestoredStore;
import dev.starling.swarm.internal.host.RestoredStore.Put;
import org.jspecify.annotations.Nullable;

/**
 * A write that happens only if this node's own copy lacks the key. Unlike {@link AtomicEntry}, it
 * asks no leader, so it needs no voters, and does not see a write that is still on another node.
 */
record KeepLocal(Swarm swarm, RestoredStore store) {
  static final String PARAMETER = "keepLocal";

  /**
   * Returns null if the request is to be an ordinary write.
   *
   * @throws ApiError if the request asks for more than such a write does
   */
  static @Nullable KeepLocal of(Exchange exchange, Swarm swarm) {
    if (!new Query(exchange).flag(PARAMETER)) {
      return null;
    }
    if (exchange.isAtomicChange()
        || WriteAck.of(exchange).ack() != Ack.LOCAL
        || exchange.queryParam(LeasedWrite.LEASE) != null) {
      throw Query.unusable(PARAMETER, "only for a write without ack, lease, ownedBy and condition");
    }
    return new KeepLocal(swarm, HostedNode.of(swarm).store());
  }

  /**
   * Checks and writes in one step of the event loop.
   *
   * @throws ApiError if the node has the key, or refuses the write
   */
  void write(OverlayKey key, Value.Dictionary value) {
    var expired = WriteRequests.checked(() -> expiredWrite(key));
    Put put = new Put(key, value, present -> present == null || present.equals(expired));
    if (WriteRequests.await(WriteRequests.checked(() -> store.put(put))) == 0) {
      throw new ApiError(
          HttpStatus.PRECONDITION_FAILED, "This node has the key. Nothing was written.");
    }
  }

  /** After its start, a node hides expired entries for some seconds before it removes them. */
  private @Nullable Write<OverlayKey, Value.Dictionary> expiredWrite(OverlayKey key) {
    SharedKey place = SharedKey.of(key);
    var stored = swarm.overlay().snapshot().store().write(key);
    if (place == null || stored == null || SharedEntry.ttlMillis(stored.value()) == 0) {
      return null;
    }
    boolean isShown =
        place.kind() == SharedKind.SET
            ? swarm.set(place.collection(), String.class).contains(place.key())
            : swarm.map(place.collection(), String.class, Value.class).get(place.key()).isPresent();
    return isShown ? null : stored;
  }
}
