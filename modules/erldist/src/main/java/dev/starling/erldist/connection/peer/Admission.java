package dev.starling.erldist.connection.peer;

import dev.starling.erldist.bytes.Addresses;
import dev.starling.erldist.connection.socket.TcpControl;
import dev.starling.erldist.internal.Callers;
import dev.starling.erldist.internal.Eviction;
import dev.starling.erldist.internal.Listening;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which callers a node serves when more of them dial than it can serve. Must be used on the
 * event loop, except for {@link #handleThreadFree}.
 *
 * <h2>The idea</h2>
 *
 * <p>A TLS handshake needs several turns on one thread, and is worth nothing until its last. If
 * thousands of callers shared that thread in one queue, each would get its first answer just before
 * its timeout, and nobody a second one. So the node finishes a few handshakes at a time. The other
 * callers wait in a <em>line</em>, where they cost almost nothing. One that has waited too long is
 * told that the node is busy, and dials again.
 *
 * <p><b>Invariant: a handshake that has begun does not wait behind those that have not.</b>
 *
 * <h2>When a line forms</h2>
 *
 * <p>A node that expects a <em>crowd</em> of {@link Callers}, as a base expects its vehicles, forms
 * a line as soon as the thread is busy. Other peers may dial only once, and one queue serves a
 * short rush of them without closing any. So elsewhere a line forms only when that queue is about
 * to fail.
 *
 * <h2>Partners do not wait behind the crowd</h2>
 *
 * <p>A <em>partner</em> is a node outside the crowd, such as another base. Without it, there may be
 * no leader. TLS hides a name for most of a handshake, so partners are known by their addresses.
 * They have a line of their own, and the two lines take turns.
 *
 * <p>A partner's dial may also be stuck in the kernel's queue, which a node that has just started
 * empties too slowly while it also shakes hands. Both sides dial, so a long line rests while this
 * node's own dial awaits an answer and that queue was long a moment ago. A node that has run for a
 * while never rests: it dials a frozen partner just when that one's vehicles come to it.
 *
 * <h2>When all places are taken</h2>
 *
 * <p>With a long line, a waiting caller makes room for a new one; otherwise the oldest handshake
 * does. But if thousands of peers keep dialing, each would be closed before its last round trip. So
 * a node that expects a crowd has further places, in which the oldest handshakes and those of
 * partners can finish. Whoever holds these places without a right leaves the usual ones as they
 * are.
 */
final class Admission {
  /** A shorter line is no crowd, so its callers may wait as long as they like. */
  static final int LONG_LINE = 16;

  /** So many waiting tasks keep the thread busy until the event loop brings more. */
  private static final int FEW_TASKS = 4;

  private static final int MAX_PREFERRED = 64;
  private static final int MAX_HOSTS = 1_024;
  private static final int MANY_SOCKETS = 100;

  /**
   * Each accepted socket costs work in the following turns, and the messages of connected nodes
   * wait for a whole turn. So when thousands dial at once, long turns would cost a node its lease.
   */
  private static final int CROWDED_ACCEPTS = 8;

  /** Joining a line is cheap, and a partner must not wait behind a crowd in the kernel's queue. */
  private static final int ACCEPTS_INTO_LINE = 32;

  /**
   * A turn that accepts all it may shows a long queue in the kernel. The line may then rest for so
   * many checks: enough to meet a partner, and too few for a caller to be turned away.
   */
  private static final int CHECKS_AFTER_A_RUSH = 12;

  /** The line rests for at most so many checks in a row, which take two handshake timeouts. */
  private static final int MAX_RESTS = 56;

  /** Then it works so many checks for each rest, because a frozen partner is dialed for good. */
  private static final int CHECKS_FOR_A_REST = 4;

  private final DistSettings settings;
  private final Supplier<Stream<String>> dialed;
  private final Supplier<LongStream> waitsNanos;
  private final Consumer<InboundHandshake> turnedAway;

  /** All inbound handshakes, oldest first, including those that wait in a line. */
  private final Set<InboundHandshake> incoming = new LinkedHashSet<>();

  /** The hosts that this node has dialed, and those where nodes outside the crowd have been. */
  private final Set<Object> hosts = new LinkedHashSet<>();

  private final CallerLine partners = new CallerLine();
  private final CallerLine others = new CallerLine();
  private boolean servedPartner;

  /** Each check of a resting line takes {@link #CHECKS_FOR_A_REST}, and each other one adds 1. */
  private int restCredit;

  private int acceptedInTurn;

  /** For how many more checks the line may rest. */
  private int restChecks;

  /** True from the first caller in a line until a check has found both lines empty. */
  private volatile boolean watchesLines;

  /**
   * @param waitsNanos tells how long each task for the thread of TLS has waited, oldest first
   * @param dialed names the nodes to which a dial of this one has an open socket
   * @param turnedAway gets each caller that is closed before its turn
   */
  Admission(
      DistSettings settings,
      Supplier<LongStream> waitsNanos,
      Supplier<Stream<String>> dialed,
      Consumer<InboundHandshake> turnedAway) {
    this.settings = settings;
    this.waitsNanos = waitsNanos;
    this.dialed = dialed;
    this.turnedAway = turnedAway;
  }

  Set<InboundHandshake> incoming() {
    return Collections.unmodifiableSet(incoming);
  }

  private @Nullable Callers callers() {
    return settings.handler() instanceof Listening owner ? owner.callers() : null;
  }

  boolean isOutsideCrowd(String node) {
    Callers crowd = callers();
    return crowd != null && !crowd.includes(node);
  }

  void handleConnected(String node, @Nullable SocketAddress address) {
    if (isOutsideCrowd(node)) {
      expectPartnerAt(address);
    }
  }

  /** This node is about to look a node up, whose own dial may come before the answer. */
  void expectPartner(String node) {
    expectPartnerFrom(Addresses.literal(node.substring(node.indexOf('@') + 1)));
  }

  void expectPartnerAt(@Nullable SocketAddress address) {
    expectPartnerFrom(address instanceof InetSocketAddress internet ? internet.getAddress() : null);
  }

  private void expectPartnerFrom(@Nullable InetAddress host) {
    if (host != null) {
      hosts.remove(host);
      hosts.add(host);
      others.moveTo(partners, host);
      if (hosts.size() > MAX_HOSTS) {
        hosts.remove(hosts.iterator().next());
      }
    }
  }

  /** Adds a new handshake. Returns the begun one that was closed to make room for it, if any. */
  @Nullable InboundHandshake add(
      InboundHandshake caller, @Nullable Channel server, int connections) {
    CallerLine longest = partners.size() > others.size() ? partners : others;
    boolean hasLongLine = longest.size() > LONG_LINE;
    if (server != null) {
      boolean isCrowded = incoming.size() + connections >= MANY_SOCKETS && callers() != null;
      TcpControl.limitAccepts(
          server,
          hasLongLine
              ? ACCEPTS_INTO_LINE
              : isCrowded ? CROWDED_ACCEPTS : TcpControl.ACCEPTS_PER_TURN);
    }
    if (hasLongLine) {
      countAccepted();
    }
    InboundHandshake closed = null;
    if (isFull(connections) && hasLongLine) {
      turnAway(longest.oldestLike(caller));
    } else if (isFull(connections) && (closed = toClose(connections)) != null) {
      remove(closed);
      closed.close();
    }
    incoming.add(caller);
    return closed;
  }

  private void countAccepted() {
    if (++acceptedInTurn == 1) {
      settings.eventLoop().execute(() -> acceptedInTurn = 0);
    }
    if (acceptedInTurn >= ACCEPTS_INTO_LINE) {
      restChecks = CHECKS_AFTER_A_RUSH;
    }
  }

  /** Returns false if the handshake was closed to make room. */
  boolean remove(InboundHandshake caller) {
    partners.remove(caller);
    others.remove(caller);
    return incoming.remove(caller);
  }

  private boolean isFull(int connections) {
    Callers crowd = incoming.size() < settings.maxHandshakes() ? null : callers();
    int further = crowd != null && hasFiles(crowd, connections) ? crowd.sparedHandshakes() : 0;
    return incoming.size() - further >= settings.maxHandshakes();
  }

  private boolean hasFiles(Callers crowd, int connections) {
    return connections + incoming.size() < crowd.maxSockets();
  }

  private @Nullable InboundHandshake toClose(int connections) {
    Callers crowd = callers();
    if (crowd == null) {
      return Eviction.oldestFromBusiestHost(incoming, InboundHandshake::host);
    }
    int spared = hasFiles(crowd, connections) ? crowd.sparedHandshakes() : incoming.size() / 2;
    int preferred = Math.min(MAX_PREFERRED, spared / 2);
    Set<InboundHandshake> exposed = new LinkedHashSet<>();
    incoming.stream().skip(spared - preferred).forEach(exposed::add);
    // Names count first, because the crowd may come through a proxy on the host of another node.
    preferred = spare(exposed, preferred, InboundHandshake::isOutsideCrowd);
    spare(exposed, preferred, each -> each.node() == null && hosts.contains(each.host()));
    return Eviction.oldestFromBusiestHost(exposed, InboundHandshake::host);
  }

  /** Returns how many places are left. */
  private static int spare(
      Set<InboundHandshake> exposed, int places, Predicate<InboundHandshake> isPreferred) {
    for (Iterator<InboundHandshake> each = exposed.iterator(); places > 0 && each.hasNext(); ) {
      if (isPreferred.test(each.next())) {
        each.remove();
        places--;
      }
    }
    return places;
  }

  /** A caller has sent the first bytes of TLS. Runs {@code begin} now, or in the caller's turn. */
  void awaitTurn(InboundHandshake caller, Runnable begin) {
    if (!watchesLines && !needsLine()) {
      begin.run();
    } else if (incoming.contains(caller)) {
      (hosts.contains(caller.host()) ? partners : others).add(caller, begin);
      if (!watchesLines) {
        watchesLines = true;
        restChecks = 0;
        restCredit = MAX_RESTS * CHECKS_FOR_A_REST;
        checkLinesLater();
      }
      handleThreadFree();
    }
  }

  private boolean hasThreadRoom() {
    return waitsNanos.get().count() < FEW_TASKS;
  }

  private boolean needsLine() {
    return callers() == null
        ? waitsNanos.get().findFirst().orElse(0) >= settings.handshakeTimeout().toNanos() / 7 * 6
        : !hasThreadRoom();
  }

  boolean isWaiting(InboundHandshake caller) {
    return partners.contains(caller) || others.contains(caller);
  }

  /** The thread for TLS may have room. Thread-safe. */
  void handleThreadFree() {
    try {
      if (watchesLines) {
        settings.eventLoop().execute(this::serveLines);
      }
    } catch (RejectedExecutionException stopped) {
      // The loop has closed all callers.
    }
  }

  private void serveLines() {
    while (hasThreadRoom()) {
      boolean isOthersDue = others.size() > 0 && !rests();
      if (!isOthersDue && partners.size() == 0) {
        return;
      }
      servedPartner = !isOthersDue || (partners.size() > 0 && !servedPartner);
      (servedPartner ? partners : others).takeNext().run();
    }
  }

  private boolean rests() {
    Callers crowd = callers();
    return restChecks > 0
        && others.size() > LONG_LINE
        && crowd != null
        && crowd.hasJustStarted()
        && restCredit >= CHECKS_FOR_A_REST
        && dialed.get().anyMatch(this::isOutsideCrowd);
  }

  /**
   * A caller of a crowd is closed well before its own timeout. An answer at the last moment would
   * be wasted, and a caller that hears nothing takes that for a path that drops large packets.
   */
  private long patienceNanos() {
    return settings.handshakeTimeout().toNanos() / 7 * 4;
  }

  private void checkLinesLater() {
    var unused =
        settings.eventLoop().schedule(this::checkLines, patienceNanos() / 16, TimeUnit.NANOSECONDS);
  }

  private void checkLines() {
    restCredit =
        rests()
            ? restCredit - CHECKS_FOR_A_REST
            : Math.min(restCredit + 1, MAX_RESTS * CHECKS_FOR_A_REST);
    restChecks = Math.max(0, restChecks - 1);
    serveLines();
    turnAwayLate(partners);
    turnAwayLate(others);
    watchesLines = partners.size() + others.size() > 0;
    if (watchesLines) {
      checkLinesLater();
    }
  }

  private void turnAwayLate(CallerLine line) {
    while (line.size() > LONG_LINE && line.oldest().ageNanos() >= patienceNanos()) {
      turnAway(line.oldest());
    }
  }

  void turnAway(InboundHandshake caller) {
    remove(caller);
    caller.closeAsBusy();
    turnedAway.accept(caller);
  }
}
