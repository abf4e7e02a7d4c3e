package dev.starling.swarm.internal.security;

import dev.starling.core.SwarmCore;
import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.register.Register;
import dev.starling.swarm.internal.host.WatchedFile;
import dev.starling.swarm.internal.loop.CoreLoop;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Shows a problem while the certificate of this node is about to expire or does not fit its clock,
 * or while its files are unusable. Also watches those of leaves, whose own problems nobody may see.
 */
public final class CertificateWatch {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);
  private static final Duration AFTER_EXPIRY = Duration.ofDays(14);
  private static final int SLICE = 128;

  /** No more problems of one cause are shown, and a whole fleet may be due on the same day. */
  private static final int MAX_REPORTED = 64;

  private final WatchedIdentity certificates;
  private final CoreLoop loop;
  private final Predicate<String> isRestricted;
  private final LockedOut lockedOut;
  private final Set<String> reported = new HashSet<>();

  /** The rest of the present check, and what it has found so far. */
  private final Deque<String> unchecked = new ArrayDeque<>(0);

  private final Set<String> due = new HashSet<>();
  private final SortedSet<String> unboundNames = new TreeSet<>();

  private Set<String> unboundInRegister = Set.of();
  private boolean requiresOwn;

  public CertificateWatch(
      WatchedIdentity certificates, CoreLoop loop, Predicate<String> isRestricted) {
    this.isRestricted = isRestricted;
    this.certificates = certificates;
    this.loop = loop;
    this.lockedOut = new LockedOut(certificates);
  }

  /**
   * Refuses restricted leaves unless their certificates are their own. Call it before a base that
   * requires TLS listens.
   */
  public void requireOwnCertificates() {
    requiresOwn = true;
    certificates.requireOwn(
        isRestricted,
        leaf -> loop.input((core, now) -> UnboundLeaves.showRefused(core.problems(), now, leaf)));
  }

  public void start(EventExecutor eventLoop) {
    certificates.files.watchRefusals(
        refusal -> loop.input((core, now) -> lockedOut.handleRefused(core, now, refusal)));
    var unused =
        eventLoop.scheduleWithFixedDelay(
            () -> loop.input((core, now) -> check(core, now, eventLoop)),
            0,
            CHECK_INTERVAL.toSeconds(),
            TimeUnit.SECONDS);
  }

  private void check(SwarmCore core, Now now, EventExecutor eventLoop) {
    OwnPath.show(
        core.problems(),
        now.epochMillis(),
        certificates.files.ownPath().stream().map(OwnPath.Dates::of).toList());
    lockedOut.review(core, now);
    WatchedFile.CERTIFICATES.show(core.problems(), now.epochMillis(), certificates.files.failure());
    // Once TLS is required, a refused leaf gets its own problem when it calls.
    Register register = requiresOwn ? null : core.register();
    if (register != null) {
      UnboundLeaves.showPlain(core.problems(), now.epochMillis(), register.unproven().plain());
      unboundInRegister = register.unproven().unbound();
    }
    if (unchecked.isEmpty()) {
      unchecked.addAll(certificates.peers.keySet());
      unboundInRegister.stream()
          .filter(node -> !certificates.peers.containsKey(node))
          .forEach(unchecked::add);
      due.clear();
      unboundNames.clear();
    }
    checkSlice(core, now, eventLoop);
  }

  private void checkSlice(SwarmCore core, Now now, EventExecutor eventLoop) {
    Instant time = Instant.ofEpochMilli(now.epochMillis());
    for (int i = 0; i < SLICE && !unchecked.isEmpty(); i++) {
      String node = unchecked.remove();
      if (unboundInRegister.contains(node) && isRestricted.test(node)) {
        unboundNames.add(node);
      }
      WatchedIdentity.Shown shown = certificates.peers.get(node);
      if (shown == null) {
        continue;
      }
      shown.isOfLeaf |= core.peers().isLeaf(node);
      lockedOut.check(core, now, node, shown);
      if (shown.bindsName) {
        UnboundLeaves.showRenewed(core.problems(), node);
      } else if (core.peers().grantsOf(node) != null && core.monitor().members().isMember(node)) {
        unboundNames.add(node);
      }
      // A vehicle that is out of service must not be listed for ever.
      if (shown.isOfLeaf
          && core.register() == null
          && (reported.size() < MAX_REPORTED || reported.contains(node))
          && time.isAfter(shown.renewal)
          && time.isBefore(shown.endOfChain().plus(AFTER_EXPIRY))
          && !certificates.isRevoked(shown)) {
        due.add(node);
        reported.add(node);
        String text =
            (shown.ending == null ? "" : "an intermediate authority of ")
                + ("its certificate expires at " + shown.endOfChain())
                + "; "
                + ProblemCause.LEAF_CERTIFICATE.advice();
        core.problems().report(now.epochMillis(), ProblemCause.LEAF_CERTIFICATE, node, text);
      }
    }
    if (!unchecked.isEmpty()) {
      Runnable next = () -> loop.input((same, then) -> checkSlice(same, then, eventLoop));
      var unused = eventLoop.schedule(next, 1, TimeUnit.MILLISECONDS);
      return;
    }
    reported.stream()
        .filter(node -> !due.contains(node))
        .forEach(node -> core.problems().solved(ProblemCause.LEAF_CERTIFICATE, node));
    reported.retainAll(due);
    UnboundLeaves.showAdmitted(core.problems(), now.epochMillis(), unboundNames);
  }
}
