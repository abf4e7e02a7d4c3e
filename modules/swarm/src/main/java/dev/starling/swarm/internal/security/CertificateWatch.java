package dev.starling.swarm.internal.security;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Problem;
import dev.starling.core.port.Now;
import dev.starling.core.problem.Problems;
import dev.starling.erldist.internal.CertifiedNames;
import dev.starling.erldist.internal.NominalStart;
import dev.starling.erldist.internal.TlsAccess;
import dev.starling.swarm.internal.host.WatchedFile;
import dev.starling.swarm.internal.loop.CoreLoop;
import io.netty.util.concurrent.EventExecutor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Shows a problem while the certificate of this node is about to expire or does not fit its clock,
 * or while its files are unusable. Also watches those of leaves, whose own problems nobody may see.
 */
public final class CertificateWatch {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);
  private static final Duration MAX_NOTICE = Duration.ofDays(14);

  /** Tools that renew certificates do so earlier, after about two thirds of the lifetime. */
  private static final int SHARE_OF_LIFETIME = 5;

  private static final int SLICE = 128;

  /** No more problems of one cause are shown, and a whole fleet may be due on the same day. */
  private static final int MAX_REPORTED = 64;

  private static final String SUBJECT = "certificate of this node";
  private static final String AUTHORITY = "authority of this node";
  private static final Problems.Cause OF_LEAF =
      new Problems.Cause(Problem.Kind.CERTIFICATE, "leaf-certificate");

  private final WatchedIdentity certificates;
  private final CoreLoop loop;
  private final UnboundLeaves unbound;
  private final LockedOut lockedOut;
  private final Set<String> reported = new HashSet<>();

  /** The rest of the present check, and what it has found so far. */
  private final Deque<String> unchecked = new ArrayDeque<>(0);

  private final Set<String> due = new HashSet<>();
  private final SortedSet<String> unboundNames = new TreeSet<>();

  public CertificateWatch(WatchedIdentity certificates, CoreLoop loop, boolean strict) {
    this.certificates = certificates;
    this.loop = loop;
    this.unbound = new UnboundLeaves(strict);
    this.lockedOut = new LockedOut(certificates);
  }

  public void start(EventExecutor eventLoop) {
    TlsAccess.watchRefusals(
        certificates.files,
        refusal -> loop.input((core, now) -> lockedOut.handleRefused(core, now, refusal)));
    var unused =
        eventLoop.scheduleWithFixedDelay(
            () -> loop.input((core, now) -> check(core, now, eventLoop)),
            0,
            CHECK_INTERVAL.toSeconds(),
            TimeUnit.SECONDS);
  }

  private void check(SwarmCore core, Now now, EventExecutor eventLoop) {
    Instant time = Instant.ofEpochMilli(now.epochMillis());
    String own = describe(certificates.files.certificate(), time);
    if (own == null) {
      core.problems().solved(Problem.Kind.CERTIFICATE, SUBJECT);
    } else {
      core.problems().report(now.epochMillis(), Problem.Kind.CERTIFICATE, SUBJECT, own);
    }
    checkAuthority(core, now);
    lockedOut.review(core, now);
    WatchedFile.CERTIFICATES.show(
        core.problems(), now.epochMillis(), TlsAccess.failure(certificates.files));
    if (unchecked.isEmpty()) {
      unchecked.addAll(certificates.peers.keySet());
      due.clear();
      unboundNames.clear();
    }
    checkSlice(core, now, eventLoop);
  }

  private void checkAuthority(SwarmCore core, Now now) {
    X509Certificate authority = TlsAccess.firstIssuerToEnd(certificates.files);
    String text =
        authority == null
            ? null
            : describeAuthority(authority, Instant.ofEpochMilli(now.epochMillis()));
    if (text == null) {
      core.problems().solved(Problem.Kind.CERTIFICATE, AUTHORITY);
    } else {
      core.problems().report(now.epochMillis(), Problem.Kind.CERTIFICATE, AUTHORITY, text);
    }
  }

  /** Java checks no date of an authority in the trusted file, but Erlang and OpenSSL do. */
  private static @Nullable String describeAuthority(X509Certificate authority, Instant now) {
    Instant end = authority.getNotAfter().toInstant();
    if (!isDue(NominalStart.of(authority), end, now)) {
      return null;
    }
    return ("the certificate of the authority " + CertifiedNames.subject(authority))
        + (now.isAfter(end) ? " has expired at " : " expires at ")
        + end
        + "; renew it or change the authority, because peers may refuse this node after that date";
  }

  private void checkSlice(SwarmCore core, Now now, EventExecutor eventLoop) {
    Instant time = Instant.ofEpochMilli(now.epochMillis());
    for (int i = 0; i < SLICE && !unchecked.isEmpty(); i++) {
      String node = unchecked.remove();
      WatchedIdentity.Shown shown = certificates.peers.get(node);
      if (shown == null) {
        continue;
      }
      shown.isOfLeaf |= core.peers().isLeaf(node);
      lockedOut.check(core, now, node, shown);
      if (!shown.bindsName
          && core.peers().grantsOf(node) != null
          && core.monitor().members().isMember(node)) {
        unboundNames.add(node);
      }
      // A vehicle that is out of service must not be listed for ever.
      if (shown.isOfLeaf
          && core.register() == null
          && (reported.size() < MAX_REPORTED || reported.contains(node))
          && time.isAfter(shown.renewal)
          && time.isBefore(shown.end.plus(MAX_NOTICE))
          && !certificates.isRevoked(shown)) {
        due.add(node);
        reported.add(node);
        String text =
            ("its certificate expires at " + shown.end)
                + "; renew it before, or this leaf cannot connect any more. A new one is seen"
                + " here when the leaf connects again";
        core.problems().report(now.epochMillis(), OF_LEAF, node, text);
      }
    }
    if (!unchecked.isEmpty()) {
      Runnable next = () -> loop.input((same, then) -> checkSlice(same, then, eventLoop));
      var unused = eventLoop.schedule(next, 1, TimeUnit.MILLISECONDS);
      return;
    }
    reported.stream()
        .filter(node -> !due.contains(node))
        .forEach(node -> core.problems().solved(OF_LEAF, node));
    reported.retainAll(due);
    unbound.show(core.problems(), now.epochMillis(), unboundNames);
  }

  /** Returns what is wrong with the dates of the own certificate; null if nothing is. */
  static @Nullable String describe(X509Certificate certificate, Instant now) {
    Instant start = certificate.getNotBefore().toInstant();
    Instant end = certificate.getNotAfter().toInstant();
    String clock = ", and the clock of this node shows " + LocalDate.ofInstant(now, ZoneOffset.UTC);
    if (now.isBefore(start)) {
      return "it is not valid before "
          + start
          + clock
          + "; set the clock, or the node may not connect";
    } else if (now.isAfter(end)) {
      return "it has expired at "
          + end
          + clock
          + "; the node connects once its file is replaced, or its clock is corrected";
    }
    return isDue(NominalStart.of(certificate), end, now)
        ? "it expires at " + end + "; replace its file before, or this node cannot connect any more"
        : null;
  }

  /** Returns whether a certificate should have been renewed by now. */
  static boolean isDue(Instant start, Instant end, Instant now) {
    return now.isAfter(renewal(start, end));
  }

  static Instant renewal(Instant start, Instant end) {
    Duration share = Duration.between(start, end).dividedBy(SHARE_OF_LIFETIME);
    Duration notice = share.compareTo(MAX_NOTICE) < 0 ? share : MAX_NOTICE;
    return end.minus(notice);
  }
}
