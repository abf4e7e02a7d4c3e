package dev.starling.swarm.internal.security;

import dev.starling.core.port.Now;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import dev.starling.erldist.input.ShellWord;
import java.util.SortedSet;
import java.util.stream.Collectors;

/**
 * Tells of restricted leaves whose certificate is valid for every name on its host. Each of them
 * could start as another vehicle, and get the grants of that one. A base that requires TLS refuses
 * them. One that only prefers TLS admits them, so that they can fetch new certificates. Also tells
 * of registered leaves that have no certificate at all.
 */
final class UnboundLeaves {
  private static final String SUBJECT = "restricted leaves";
  private static final String REGISTERED = "registered leaves";
  private static final int MAX_NAMED = 5;

  private UnboundLeaves() {}

  /** Returns why a leaf is refused. */
  static String refusal(String leaf) {
    return "its certificate is valid for every name on its host, but a restricted leaf needs its"
        + " own; make one with \"starling certs "
        + ShellWord.of(leaf)
        + "\" or with CN="
        + leaf
        + ", and revoke the old one. Until then, --tls-mode prefer admits the leaf";
  }

  static void showRefused(Problems problems, Now now, String leaf) {
    problems.occurred(
        now,
        ProblemCause.CERTIFICATE_BINDS_NO_NAME,
        leaf,
        1,
        "this leaf is refused: " + refusal(leaf));
  }

  static void showRenewed(Problems problems, String leaf) {
    problems.solved(ProblemCause.CERTIFICATE_BINDS_NO_NAME, leaf);
  }

  /** Shows one problem for all that are admitted. */
  static void showAdmitted(Problems problems, long nowMillis, SortedSet<String> leaves) {
    if (leaves.isEmpty()) {
      problems.solved(ProblemCause.CERTIFICATE_BINDS_NO_NAME, SUBJECT);
    } else {
      problems.report(nowMillis, ProblemCause.CERTIFICATE_BINDS_NO_NAME, SUBJECT, describe(leaves));
    }
  }

  /** Shows one problem for all whose entry in the register has no certificate. */
  static void showPlain(Problems problems, long nowMillis, SortedSet<String> leaves) {
    if (leaves.isEmpty()) {
      problems.solved(ProblemCause.PLAIN, REGISTERED);
    } else {
      problems.report(
          nowMillis,
          ProblemCause.PLAIN,
          REGISTERED,
          ("the last connection of " + named(leaves) + " had no TLS, so requiring TLS would lock")
              + " such a leaf out; give it a certificate and let it connect, or remove it from the"
              + " register if it is out of service");
    }
  }

  private static String named(SortedSet<String> leaves) {
    return leaves.stream().limit(MAX_NAMED).collect(Collectors.joining(", "))
        + (leaves.size() > MAX_NAMED ? " and " + (leaves.size() - MAX_NAMED) + " more" : "");
  }

  private static String describe(SortedSet<String> leaves) {
    String first = leaves.first();
    return "a certificate that is valid for every name on its host lets a restricted leaf start as"
        + " another one, and is used by "
        + named(leaves)
        + "; give each its own, with the whole node name as the common name, such as CN="
        + first
        + ", and revoke the old ones";
  }
}
