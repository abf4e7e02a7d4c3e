package dev.starling.core.overlay.catchup;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.OverlayMessage.Detail;
import dev.starling.core.port.Now;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.VersionVector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Answers the requests of one member for a snapshot of the store, in their order. */
final class SnapshotSender {
  /** A range that is still to be sent, without the hashes whose writes {@code held} contains. */
  private record Request(HashRange range, Detail detail, VersionVector held) {}

  final long exchange;
  final boolean isForLeaf;
  private final CausalStore<OverlayKey, Value.Dictionary> store;
  private final VersionVector known;
  private final Deque<Request> requests = new ArrayDeque<>();

  private long activeNanos;

  /**
   * Starts a transfer.
   *
   * @param known the vector of the receiver; values of writes that it has seen are left out
   */
  SnapshotSender(
      long exchange,
      boolean isForLeaf,
      CausalStore<OverlayKey, Value.Dictionary> store,
      VersionVector known) {
    this.exchange = exchange;
    this.isForLeaf = isForLeaf;
    this.store = store;
    this.known = known;
  }

  boolean hasSentAll() {
    return requests.isEmpty();
  }

  /** Returns the nanoseconds since the transfer has made progress. */
  long idleNanos(Now now) {
    return now.nanos() - activeNanos;
  }

  /**
   * The receiver wants everything but what it holds.
   *
   * @throws IllegalArgumentException if the ranges do not ascend to the last hash
   */
  void fetched(Now now, List<OverlayMessage.Held> held) {
    activeNanos = now.nanos();
    for (int i = 0; i < held.size(); i++) {
      HashRange range = HashRange.of(i == 0 ? 0 : held.get(i - 1).next(), held.get(i).next());
      if ((range.end() == HashRange.END) != (i == held.size() - 1)) {
        throw new IllegalArgumentException("held ranges must end with the last hash");
      }
      requests.add(new Request(range, Detail.VALUES, held.get(i).vector()));
    }
  }

  /**
   * The receiver wants more about a range.
   *
   * @throws IllegalArgumentException if the range is empty, or too many requests are open
   */
  void inspected(Now now, OverlayMessage.Inspect inspect) {
    if (requests.size() >= SnapshotReceiver.MAX_ASKED + OverlayMessage.Fetch.MAX_HELD) {
      throw new IllegalArgumentException(requests.size() + " requests are open already");
    }
    activeNanos = now.nanos();
    HashRange range = HashRange.of(inspect.from(), inspect.next());
    requests.add(new Request(range, inspect.detail(), VersionVector.EMPTY));
  }

  /** Returns the next part of the answers; null if all requests are answered. */
  @Nullable OverlayMessage poll(Now now, int maxBytes) {
    Request request = requests.poll();
    if (request == null) {
      return null;
    }
    activeNanos = now.nanos();
    if (request.detail() == Detail.CHECKSUMS) {
      return checksums(request.range());
    }
    OverlayMessage.News news =
        SnapshotRanges.first(
            request.range(),
            exchange,
            store,
            request.held(),
            dot -> request.detail() == Detail.DOTS || known.contains(dot),
            maxBytes);
    OverlayMessage.Range range = news.range();
    if (range.next() != request.range().next()) {
      HashRange rest = HashRange.of(range.next(), request.range().next());
      requests.addFirst(new Request(rest, request.detail(), request.held()));
    }
    return news.checksum().count() == range.known().size() + range.writes().size() ? range : news;
  }

  private OverlayMessage.Checksums checksums(HashRange range) {
    List<OverlayMessage.Checksum> parts = new ArrayList<>();
    for (int i = 0; i < OverlayMessage.Checksums.PARTS; i++) {
      parts.add(HashRange.checksum(range.part(i).writesIn(store)));
    }
    return new OverlayMessage.Checksums(exchange, range.first(), parts);
  }
}
