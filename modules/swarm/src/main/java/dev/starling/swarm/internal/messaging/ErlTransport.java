package dev.starling.swarm.internal.messaging;

import dev.starling.core.port.DialFailure;
import dev.starling.core.port.LinkWriter;
import dev.starling.core.port.MessageTap;
import dev.starling.core.port.Pace;
import dev.starling.core.port.Transport;
import dev.starling.erldist.bytes.BoundedMap;
import dev.starling.erldist.callback.BackgroundLogger;
import dev.starling.erldist.connection.contract.ConnectException;
import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.connection.contract.DistFlags;
import dev.starling.erldist.connection.contract.PacedConnection;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.term.Atom;
import dev.starling.swarm.internal.wire.MessageTrace;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects the core to other nodes by Erlang's distribution protocol. Used only on the event loop.
 */
public final class ErlTransport implements Transport {
  /** Longer than the suspicion timeout, because even a late answer proves that a node is alive. */
  private static final Duration PING_TIMEOUT = Duration.ofMinutes(1);

  /** The registered name for messages from and to BEAM nodes without Starling. */
  public static final String COMMS = "swarm_comms";

  static final Atom SWARM_MSG = Atom.of("swarm_msg");
  private static final long PARTED_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int MAX_PARTED = 1_024;
  private static final int MAX_ADDRESSES = 4_096;

  private final ErlNode node;
  private final Outcomes outcomes;
  private final List<String> addresses;
  private final boolean usesEpmd;
  private final TermWriter.Senders senders;
  private final Bundles bundles;
  private final ListenerChecks checks;

  /** Nodes that disconnected this one on purpose, and until when that is respected. */
  private final Map<String, Long> partedUntilNanos = new BoundedMap<>(MAX_PARTED, false);

  /** What the last connection of each node has shown. */
  private final Map<String, BooleanSupplier> atItsAddress = new BoundedMap<>(MAX_ADDRESSES, true);

  /** For each connected node, whether it has announced that its JVM ends. */
  private final Map<String, BooleanSupplier> exits = new HashMap<>();

  /** Receives the results of asynchronous calls. */
  public interface Outcomes {
    /**
     * A connection attempt failed.
     *
     * @param nodesThere the names of other nodes that were found at the address of {@code node}
     * @param isRefusal whether the node runs, and its settings do not fit those of this one
     */
    void dialFailed(
        String node,
        DialFailure failure,
        String detail,
        List<String> nodesThere,
        boolean isRefusal);

    /** A dial of {@code host:port} has led to a node, whose connection is reported already. */
    void foundAt(String address, String node);

    /** A call of {@link #redial} has ended, with a new socket or without. */
    void redialed(String node, boolean succeeded);

    /** A connection has lost its socket. */
    void interrupted(String node);

    /** A connection without a socket waits for {@link #redial}. */
    void notResumed(String node);

    void beamAnswered(String node, long sequence);

    /** See {@link Transport#checkListener}. */
    void noListener(String node, long check);

    /** See {@link LinkWriter#writeForeign}. */
    void foreignWaits(String node);
  }

  /** Creates a transport that dials node names, and these {@code addresses} of bases. */
  public ErlTransport(
      ErlNode node, List<String> addresses, boolean usesEpmd, Bundles bundles, Outcomes outcomes) {
    this.usesEpmd = usesEpmd;
    this.addresses = addresses;
    this.node = node;
    this.outcomes = outcomes;
    this.bundles = bundles;
    this.checks = new ListenerChecks(node, outcomes::noListener);
    this.senders = new TermWriter.Senders(node, outcomes::foreignWaits);
  }

  @Override
  public void dial(String to) {
    if (addresses.contains(to)) {
      node.connectAt(to)
          .whenComplete((peer, error) -> {
            if (error == null) {
              if (addresses.size() > 1) {
                node.eventLoop().execute(() -> preferEarlierAddresses(peer.node()));
              }
              outcomes.foundAt(to, peer.node());
            } else {
              dialled(to, error);
            }
          });
    } else if (isParted(to)) {
      node.probe(to).whenComplete((connected, error) -> probed(to, error));
    } else {
      node.connect(to).whenComplete((connected, error) -> dialled(to, error));
    }
  }

  private void preferEarlierAddresses(String base) {
    if (node.connection(base) instanceof PacedConnection paced) {
      paced.preferInOrder(addresses, Duration.ofSeconds(1));
    }
  }

  @Override
  public void redial(String to, long quietNanos) {
    node.reconnect(to, Duration.ofNanos(quietNanos))
        .whenComplete((connected, error) -> outcomes.redialed(to, error == null));
  }

  private void dialled(String to, @Nullable Throwable error) {
    if (error == null) {
      return;
    }
    if (cause(error) instanceof ConnectException failed) {
      outcomes.dialFailed(
          to, failure(error), failed.reason(), failed.nodesFound(), isRefusal(failed.failure()));
    } else {
      outcomes.dialFailed(to, failure(error), Causes.describe(error), List.of(), false);
    }
  }

  /**
   * Tells whether a dial has met a running node whose settings do not fit this one. An outdated
   * certificate is no such case: the rollout of this node may be bringing the new one.
   */
  private boolean isRefusal(ConnectFailure failure) {
    return switch (failure) {
      case COOKIE_REJECTED, NOT_ALLOWED, TLS -> true;
      // Unless EPMD has shown that the node runs, this may be a proxy that has no node behind it.
      case TLS_GARBLED, TLS_CLOSED -> usesEpmd;
      default -> false;
    };
  }

  private void probed(String to, @Nullable Throwable error) {
    boolean isAlive =
        error != null
            && cause(error) instanceof ConnectException failed
            && failed.failure() == ConnectFailure.LISTENING;
    if (!isAlive) {
      partedUntilNanos.remove(to);
      dialled(to, error);
    } else if (isParted(to)) {
      String detail = to + ": it has disconnected this node; it is dialled again after a minute";
      outcomes.dialFailed(to, DialFailure.UNREACHABLE, detail, List.of(), false);
    } else {
      dial(to);
    }
  }

  private boolean isParted(String other) {
    Long untilNanos = partedUntilNanos.get(other);
    return untilNanos != null && untilNanos - System.nanoTime() > 0;
  }

  /**
   * A node has disconnected this one on purpose. For a while, it is only checked for being alive,
   * unless it connects itself or {@link #rejoin} is called.
   */
  void parted(String from) {
    partedUntilNanos.put(from, System.nanoTime() + PARTED_NANOS);
  }

  /** Dials a node again that has disconnected this one on purpose. */
  void rejoin(String to) {
    partedUntilNanos.remove(to);
  }

  @Override
  public void disconnect(String from) {
    bundles.disconnect(from);
  }

  /** The connection to a node has ended. */
  void disconnected(String from) {
    bundles.end(from);
    checks.end(from, checks.position());
  }

  /** Sends what the protocols have written to a node. */
  void flush(String to) {
    bundles.flush(to);
  }

  /** Returns whether a node had announced its exit. Call it once when its connection has ended. */
  boolean takeExit(String from) {
    BooleanSupplier exit = exits.remove(from);
    return exit != null && exit.getAsBoolean();
  }

  @Override
  public LinkWriter writer(String to, LinkWriter.Format format) {
    if (node.connection(to) instanceof PacedConnection paced) {
      atItsAddress.put(to, paced.isAtItsAddress());
      exits.put(to, paced.peerExits());
      paced.leaveRetriesToOwner(() -> outcomes.interrupted(to), () -> outcomes.notResumed(to));
    }
    return format == LinkWriter.Format.BUNDLES
        ? bundles.begin(to, senders)
        : new TermWriter(senders, to, format == LinkWriter.Format.BEAM);
  }

  @Override
  public MessageTap tap(String peer) {
    return new MessageTrace(node.name(), peer, BackgroundLogger::of);
  }

  @Override
  public boolean wasAtItsAddress(String other) {
    return atItsAddress.getOrDefault(other, () -> true).getAsBoolean();
  }

  @Override
  public void setPace(String to, @Nullable Pace pace) {
    if (node.connection(to) instanceof PacedConnection paced) {
      paced.allowSilence(Duration.ofNanos(pace == null ? 0 : pace.downAfterNanos()));
    }
  }

  @Override
  public void leaveDialsTo(String to) {
    if (node.connection(to) instanceof PacedConnection paced) {
      paced.leaveDialsToPeer();
    }
  }

  @Override
  public long silentNanos(String from) {
    Connection connection = node.connection(from);
    return connection == null ? Long.MAX_VALUE : connection.silentNanos();
  }

  @Override
  public void checkListener(String to, long check) {
    Connection connection = node.connection(to);
    if (connection != null && (connection.peer().flags() & DistFlags.DIST_MONITOR_NAME) != 0) {
      checks.start(to, check);
    }
  }

  @Override
  public void pingBeam(String to, long sequence) {
    long position = checks.position();
    node.ping(to, PING_TIMEOUT)
        .whenComplete((rtt, error) -> {
          if (error == null) {
            outcomes.beamAnswered(to, sequence);
            node.eventLoop().execute(() -> checks.end(to, position));
          }
        });
  }

  private static DialFailure failure(Throwable error) {
    return cause(error) instanceof ConnectException failed
        ? failure(failed.failure())
        : DialFailure.UNREACHABLE;
  }

  private static DialFailure failure(ConnectFailure failure) {
    return switch (failure) {
      case NOT_IN_EPMD -> DialFailure.NAME_GONE;
      case REFUSED, WRONG_NODE -> DialFailure.REFUSED;
      case EPMD_UNREACHABLE -> DialFailure.NO_EPMD;
      case UNREACHABLE, CLOSED, LISTENING, TLS_BUSY -> DialFailure.UNREACHABLE;
      case TIMEOUT -> DialFailure.TIMEOUT;
      case STALLED, TLS_STALLED -> DialFailure.STALLED;
      case COOKIE_REJECTED,
          NOT_ALLOWED,
          TLS,
          TLS_OUTDATED,
          TLS_GARBLED,
          TLS_CLOSED,
          PROTOCOL_ERROR ->
          DialFailure.REJECTED;
      case ALREADY_CONNECTED, LOCAL -> DialFailure.SUPERSEDED;
    };
  }

  private static Throwable cause(Throwable error) {
    Throwable cause = error instanceof CompletionException ? error.getCause() : error;
    return cause == null ? error : cause;
  }
}
