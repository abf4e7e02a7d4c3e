package dev.starling.swarm.internal.security;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.NodeHealth;
import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.erldist.certificate.CertifiedNames;
import dev.starling.erldist.internal.RefusedCertificate;
import dev.starling.swarm.internal.security.WatchedIdentity.Shown;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Names the nodes whose certificates keep them out, or may do so at their next connection. Each
 * name comes from a certificate that this node trusts or has trusted, so strangers cannot invent
 * one. Only for the event loop.
 */
final class LockedOut {

  private static final String WITHDRAWN_TEXT =
      "it has connected with a certificate whose authority is no longer trusted"
          + " here; unless its files were replaced since, it is locked out at its next"
          + " connection. "
          + ProblemCause.AUTHORITY_WITHDRAWN.advice();

  /** No more problems of one cause are shown. */
  private static final int MAX_REPORTED = 64;

  private final WatchedIdentity certificates;

  /** The nodes that are reported as locked out, and what each had last connected with. */
  private final Map<String, @Nullable Shown> refused = new HashMap<>();

  private final Set<String> withdrawn = new HashSet<>();

  LockedOut(WatchedIdentity certificates) {
    this.certificates = certificates;
  }

  void handleRefused(SwarmCore core, Now now, RefusedCertificate refusal) {
    String node = CertifiedNames.subject(refusal.certificate());
    Shown last = certificates.peers.get(node);
    switch (refusal.fault()) {
      case DATES -> {
        if (!isReplaced(core, now, node, refusal.certificate())) {
          lockOut(core, now, node, refusal.reason() + "; renew it, or check the clocks");
        }
      }
      case REVOKED -> {
        if (!core.peers().isConnected(node)) {
          core.problems().solved(ProblemCause.LOCKED_OUT, node);
        }
        core.problems()
            .occurred(
                now,
                ProblemCause.REVOKED,
                node,
                1,
                "it dials with a revoked certificate, and is refused");
      }
      case OTHER -> {
        if (last != null && isSame(last, refusal.certificate()) && isWithdrawn(last)) {
          lockOut(
              core,
              now,
              node,
              "its authority is no longer trusted here; replace its certificate, or trust that authority again");
        }
      }
    }
  }

  /**
   * Returns whether this node or a connected one works with another certificate of that subject.
   * Each node that listens shows its certificate to anybody, and a caller is refused before it
   * proves that it has the key. So a stranger could fire the alert with the former one of a base.
   */
  private boolean isReplaced(SwarmCore core, Now now, String subject, X509Certificate refused) {
    X509Certificate own = certificates.files.certificate();
    if (subject.equals(CertifiedNames.subject(own)) && !own.equals(refused)) {
      return true;
    }
    return Stream.concat(
            Stream.of(subject),
            core.monitor().members().withoutLeaves(now).stream().map(NodeHealth::node))
        .filter(core.peers()::isConnected)
        .map(certificates.peers::get)
        .anyMatch(shown ->
            shown != null
                && subject.equals(shown.commonName)
                && !isSame(shown, refused)
                && now.epochMillis() < shown.end.toEpochMilli());
  }

  private static boolean isSame(Shown shown, X509Certificate certificate) {
    return shown.serial.equals(certificate.getSerialNumber())
        && shown.issuer.name().equals(certificate.getIssuerX500Principal());
  }

  private boolean isWithdrawn(Shown shown) {
    return !shown.issuer.isAmongOrBelow(certificates.files.authorities())
        && !certificates.isRevoked(shown);
  }

  private void lockOut(SwarmCore core, Now now, String node, String why) {
    ProblemCause cause =
        core.peers().isSuspended(node) ? ProblemCause.SUSPENDED : ProblemCause.LOCKED_OUT;
    core.problems().occurred(now, cause, node, 1, "it dials in vain, because " + why);
    if (core.problems().has(ProblemCause.LOCKED_OUT, node)) {
      refused.put(node, certificates.peers.get(node));
    }
  }

  /** Looks at the certificate with which a peer has last connected. */
  void check(SwarmCore core, Now now, String node, Shown shown) {
    if (withdrawn.size() < MAX_REPORTED
        && isAtRisk(core, now, node, shown)
        && withdrawn.add(node)) {
      core.problems()
          .report(now.epochMillis(), ProblemCause.AUTHORITY_WITHDRAWN, node, WITHDRAWN_TEXT);
    }
  }

  /** A parked leaf returns, but another node may have been replaced by one of another name. */
  private boolean isAtRisk(SwarmCore core, Now now, String node, @Nullable Shown shown) {
    return shown != null
        && isWithdrawn(shown)
        && (core.peers().isConnected(node)
            || (shown.isOfLeaf && now.epochMillis() < shown.end.toEpochMilli()));
  }

  /** Ends the problems whose cause is gone. */
  void review(SwarmCore core, Now now) {
    for (String node : Set.copyOf(withdrawn)) {
      if (!isAtRisk(core, now, node, certificates.peers.get(node))) {
        withdrawn.remove(node);
        core.problems().solved(ProblemCause.AUTHORITY_WITHDRAWN, node);
      }
    }
    refused.forEach((node, before) -> {
      if (!Objects.equals(before, certificates.peers.get(node))) {
        core.problems().solved(ProblemCause.LOCKED_OUT, node);
      }
    });
    refused.keySet().removeIf(node -> !core.problems().has(ProblemCause.LOCKED_OUT, node));
  }
}
