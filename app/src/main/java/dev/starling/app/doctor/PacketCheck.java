package dev.starling.app.doctor;

import dev.starling.erldist.connection.contract.ConnectException;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.internal.HostPort;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.node.Mailbox;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/**
 * Finds out whether the path to a node drops large packets, in either direction.
 *
 * <p>It sends ever larger messages that come back: pings of Erlang with random bytes as their tag.
 * Every node answers these, whatever its release and the sender's rights are. They have a
 * connection of their own, because a member's connection also carries shared data, and hides the
 * fault by changing to smaller packets.
 *
 * <p>A slow link earns more time with each answer. An outage stops one connection, while a narrow
 * path stops a second one at the same size.
 */
final class PacketCheck {
  /** Close together where tunnels have their limits. The last one fills a jumbo frame. */
  private static final List<Integer> SIZES =
      List.of(200, 500, 900, 1_000, 1_100, 1_200, 1_300, 3_000, 10_000);

  private static final int ETHERNET_BYTES = 1_500;
  private static final int HEADER_BYTES = 40;

  /** Lets TCP repeat a packet several times, and Linux probe for the MTU in both directions. */
  private static final long LEAST_PATIENCE_MILLIS = 12_000;

  private static final long MOST_PATIENCE_MILLIS = 60_000;

  /** An answer may also take so many times as long as the slowest one before it. */
  private static final int SLOWER = 8;

  /** A link on which an answer takes longer has no jumbo frames, and is spared the last size. */
  private static final long SLOW_MILLIS = 1_000;

  enum End {
    PASSED,
    STALLED,
    DIAL_TIMED_OUT,
    UNCLEAR
  }

  /** How one connection has fared, with the largest size that came back on it. */
  record Trial(End end, int bytes, String detail) {}

  private final Supplier<ErlNode> nodes;
  private final String target;

  /**
   * Prepares the check.
   *
   * @param nodes starts a node that the peer accepts
   * @param target the name of the peer, or an address at which any node may answer
   */
  PacketCheck(Supplier<ErlNode> nodes, String target) {
    this.nodes = nodes;
    this.target = target;
  }

  /** Takes a few round trips, or about half a minute if packets are dropped. */
  CheckResult run() throws InterruptedException {
    Trial first = trial();
    return judge(target, first, first.end() == End.PASSED ? first : trial());
  }

  static CheckResult judge(String peer, Trial first, Trial last) {
    boolean repeats = first.end() == last.end() && first.bytes() == last.bytes();
    if (last.end() == End.PASSED) {
      return result(true, "a message of %,d bytes passes in both directions", last.bytes());
    }
    if (first.end() == End.UNCLEAR && last.end() == End.UNCLEAR) {
      return result(true, "not checked: %s", last.detail());
    }
    if (!repeats) {
      return result(
          false,
          "two connections to %s have failed (first: %s; then: %s); the link keeps failing, or"
              + " drops large packets: check it, and run the doctor again",
          peer,
          first.detail(),
          last.detail());
    }
    if (last.end() == End.DIAL_TIMED_OUT) {
      return result(false, "a connection with packets of the usual size fails: %s", last.detail());
    }
    return result(
        false,
        "the path to %s drops large packets without telling the sender, as a tunnel or VPN with too"
            + " high an MTU does: a message of %,d bytes passes, but %s; on both hosts, run"
            + " \"sysctl -w net.ipv4.tcp_mtu_probing=1\", or lower the MTU of the interface to %d"
            + " (IPv6 needs at least 1280)",
        peer,
        last.bytes(),
        last.detail(),
        Math.min(last.bytes() + HEADER_BYTES, ETHERNET_BYTES));
  }

  private Trial trial() throws InterruptedException {
    try (ErlNode node = nodes.get()) {
      var connected = HostPort.isAddress(target) ? node.connectAt(target) : node.connect(target);
      return sendGrowingMessages(node, connected.toCompletableFuture().get().node());
    } catch (ExecutionException e) {
      boolean timedOut =
          e.getCause() instanceof ConnectException dial && dial.failure().isTimeout();
      return new Trial(timedOut ? End.DIAL_TIMED_OUT : End.UNCLEAR, 0, Causes.describe(e));
    }
  }

  private Trial sendGrowingMessages(ErlNode node, String peer) throws InterruptedException {
    Mailbox answers = node.mailbox(1);
    int passed = 0;
    long slowestMillis = 0;
    for (int bytes : SIZES) {
      if (passed > ETHERNET_BYTES && slowestMillis > SLOW_MILLIS) {
        break;
      }
      long patienceMillis =
          Math.min(LEAST_PATIENCE_MILLIS + SLOWER * slowestMillis, MOST_PATIENCE_MILLIS);
      long startNanos = System.nanoTime();
      node.send("net_kernel", peer, ping(node, answers, bytes));
      if (answers.receive(Duration.ofMillis(patienceMillis)) == null) {
        boolean connected = node.nodes().stream().anyMatch(each -> each.node().equals(peer));
        String detail = String.format(Locale.ROOT, "%,d bytes get no answer", bytes);
        return new Trial(connected && passed > 0 ? End.STALLED : End.UNCLEAR, passed, detail);
      }
      slowestMillis = Math.max(slowestMillis, (System.nanoTime() - startNanos) / 1_000_000);
      passed = bytes;
    }
    return new Trial(End.PASSED, passed, "");
  }

  private static Term ping(ErlNode node, Mailbox answers, int bytes) {
    byte[] tag = new byte[bytes];
    ThreadLocalRandom.current().nextBytes(tag);
    return TupleTerm.of(
        Atom.of("$gen_call"),
        TupleTerm.of(answers.process().pid(), BinaryTerm.of(tag)),
        TupleTerm.of(Atom.of("is_auth"), Atom.of(node.name())));
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is no dependency of this module.
  private static CheckResult result(boolean good, String format, Object... details) {
    return new CheckResult(good, "packets", String.format(Locale.ROOT, format, details));
  }
}
