package dev.starling.erldist.connection.peer;

import dev.starling.erldist.connection.contract.ConnectException;
import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.internal.HostPort;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Where one attempt of a {@link Dial} looks for its node: at each address of each {@linkplain
 * AddressBook destination} in turn. It also chooses which of their failures is reported.
 */
final class DialTargets {
  /** A load balancer may pass the next socket to the wanted node. */
  private static final int MAX_MISSES = 16;

  /** So many tries are made however long they take. */
  private static final int MIN_MISSES = 4;

  private static final long HURRIED_MILLIS = 100;
  private static final int HURRIED_ROUND_TRIPS = 4;

  private final AddressBook book;
  private final boolean awaitsVerdict;
  private final Deque<String> destinations;
  private final Deque<InetSocketAddress> addresses = new ArrayDeque<>();
  private final @Nullable Duration searchTime;
  private final long createdNanos = System.nanoTime();
  private String destination;
  private @Nullable InetSocketAddress address;
  private @Nullable ConnectException failure;
  private long startedNanos;
  private long limitMillis = Long.MAX_VALUE;

  /** The tries that have met another node, or were closed after one that has. */
  private int misses;

  /**
   * @param awaitsVerdict whether the node has just lost its socket. After a refusal, silent
   *     addresses must then not delay the news of its death
   * @param searchTime how long to look for the peer of a connection behind a load balancer; null if
   *     there is no connection
   */
  DialTargets(
      AddressBook book,
      List<String> destinations,
      boolean awaitsVerdict,
      @Nullable Duration searchTime) {
    this.searchTime = searchTime;
    this.book = book;
    this.awaitsVerdict = awaitsVerdict;
    this.destinations = new ArrayDeque<>(destinations);
    this.destination = this.destinations.remove();
  }

  String destination() {
    return destination;
  }

  /** Returns the current destination; null if that is a node name. */
  @Nullable HostPort hostPort() {
    return HostPort.isAddress(destination) ? HostPort.parse(destination) : null;
  }

  InetSocketAddress address() {
    return Objects.requireNonNull(address);
  }

  void handleResolved(List<InetSocketAddress> found) {
    addresses.addAll(found);
  }

  /** Moves on to the next address of the current destination, if there is one. */
  boolean nextAddress() {
    address = addresses.poll();
    startedNanos = System.nanoTime();
    if (address != null && misses == 0) {
      // Noted in advance, because the dial may be cancelled before it times out.
      book.setSilent(destination, address, true);
    }
    return address != null;
  }

  /** Moves on to the next destination, which the caller has to look up. */
  void nextDestination() {
    destination = destinations.remove();
  }

  boolean hasMore() {
    return !addresses.isEmpty() || !destinations.isEmpty();
  }

  /** Returns how long the current socket may take to open, at most. */
  long limitMillis() {
    return limitMillis;
  }

  void handleWorked(String node) {
    book.handleWorked(destination, address(), node);
  }

  /** Notes a failure at the current address, and returns the one that tells most so far. */
  ConnectException handleFailed(ConnectException next) {
    if (HostPort.isAddress(destination)) {
      handleFailedAtHostPort(next.failure());
    } else if (awaitsVerdict && failure == null && next.failure() == ConnectFailure.REFUSED) {
      limitMillis =
          HURRIED_MILLIS + HURRIED_ROUND_TRIPS * (System.nanoTime() - startedNanos) / 1_000_000;
    }
    if (failure == null || (isRejection(next.failure()) && !isRejection(failure.failure()))) {
      failure = next;
    }
    return failure;
  }

  private void handleFailedAtHostPort(ConnectFailure how) {
    if (address == null || how.isTimeout() || how == ConnectFailure.UNREACHABLE) {
      return;
    }
    book.setSilent(destination, address, false);
    // A close just before the last message of a handshake looks like a wrong cookie.
    boolean isClosed = how == ConnectFailure.CLOSED || how == ConnectFailure.COOKIE_REJECTED;
    boolean isMiss = how == ConnectFailure.WRONG_NODE || (isClosed && misses > 0);
    if (searchTime == null || !isMiss) {
      return;
    }
    misses++;
    boolean hasTime =
        destinations.isEmpty() && System.nanoTime() - createdNanos < searchTime.toNanos();
    if (misses >= (hasTime ? MAX_MISSES : MIN_MISSES)) {
      return;
    }
    if (book.hasWorked(destination, address)) {
      addresses.addFirst(address);
    } else {
      addresses.addLast(address);
    }
  }

  /** Returns whether a {@code host:port} of the node has led to another one. */
  boolean hasMetAnotherNode() {
    return misses > 0;
  }

  static boolean isRejection(ConnectFailure how) {
    return how == ConnectFailure.COOKIE_REJECTED
        || how == ConnectFailure.NOT_ALLOWED
        || how.isOfTls();
  }
}
