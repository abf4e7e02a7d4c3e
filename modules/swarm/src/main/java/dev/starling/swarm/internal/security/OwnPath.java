package dev.starling.swarm.internal.security;

import dev.starling.core.problem.ProblemCause;
import dev.starling.core.problem.Problems;
import dev.starling.erldist.certificate.CertifiedNames;
import dev.starling.erldist.internal.NominalStart;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Judges the dates of this node's certificate, and of the authorities above it. */
public final class OwnPath {
  private static final Duration MAX_NOTICE = Duration.ofDays(14);

  /** Tools that renew certificates do so earlier, after about two thirds of the lifetime. */
  private static final int SHARE_OF_LIFETIME = 5;

  /** An authority that lasts longer gets the whole notice, since people have to replace it. */
  private static final Duration LONGEST_ROTATION = MAX_NOTICE.multipliedBy(SHARE_OF_LIFETIME);

  /** Tools stop signing with an authority earlier: SPIRE when a sixth of its lifetime is left. */
  private static final int OVERDUE_SHARE = 20;

  private static final String SUBJECT = "certificate of this node";
  private static final String AUTHORITY = "authority of this node";

  /**
   * The dates of one certificate.
   *
   * @param issued its start without the backdating for slow clocks
   */
  public record Dates(String name, Instant start, Instant issued, Instant end) {
    static Dates of(X509Certificate certificate) {
      return new Dates(
          CertifiedNames.subject(certificate),
          certificate.getNotBefore().toInstant(),
          NominalStart.of(certificate),
          certificate.getNotAfter().toInstant());
    }

    boolean isDue(Instant now) {
      return now.isAfter(renewal(issued, end));
    }
  }

  private OwnPath() {}

  /**
   * Begins or ends the problems of a path.
   *
   * @param path the own certificate, followed by each issuer up to the root
   */
  public static void show(Problems problems, long nowMillis, List<Dates> path) {
    Instant now = Instant.ofEpochMilli(nowMillis);
    problems.show(nowMillis, ProblemCause.CERTIFICATE, SUBJECT, describe(path.get(0), now));
    problems.show(nowMillis, ProblemCause.CERTIFICATE, AUTHORITY, describeAuthority(path, now));
  }

  private static @Nullable String describe(Dates own, Instant now) {
    String clock = ", and the clock of this node shows " + LocalDate.ofInstant(now, ZoneOffset.UTC);
    if (now.isBefore(own.start)) {
      return "it is not valid before "
          + own.start
          + clock
          + "; set the clock, or the node may not connect";
    } else if (now.isAfter(own.end)) {
      return "it has expired at "
          + own.end
          + clock
          + "; the node connects once its file is replaced, or its clock is corrected";
    }
    return own.isDue(now)
        ? "it expires at "
            + own.end
            + "; replace its file before, or this node cannot connect any more"
        : null;
  }

  /** Java checks no date of an authority in the trusted file, but Erlang and OpenSSL do. */
  static @Nullable String describeAuthority(List<Dates> path, Instant now) {
    Dates first = null;
    for (int i = 1; i < path.size(); i++) {
      Dates authority = path.get(i);
      if (authority.isDue(now)
          && (now.isAfter(authority.end) || !isOnSchedule(authority, path.get(i - 1)))
          && (first == null || authority.end.isBefore(first.end))) {
        first = authority;
      }
    }
    return first == null
        ? null
        : ("the certificate of the authority " + first.name)
            + (now.isAfter(first.end) ? " has expired at " : " expires at ")
            + first.end
            + "; renew it or change the authority, because peers may refuse this node after that date";
  }

  /**
   * A tool that rotates a short-lived authority gives the next certificate a new one. If it fails,
   * it either keeps signing with the old one, or the certificate below becomes due itself.
   */
  private static boolean isOnSchedule(Dates authority, Dates below) {
    Duration lifetime = Duration.between(authority.issued, authority.end);
    return lifetime.compareTo(LONGEST_ROTATION) < 0
        && !below.end.isAfter(authority.end)
        && below.issued.isBefore(authority.end.minus(lifetime.dividedBy(OVERDUE_SHARE)));
  }

  /** Returns when a certificate should have been renewed. */
  static Instant renewal(Instant start, Instant end) {
    Duration share = Duration.between(start, end).dividedBy(SHARE_OF_LIFETIME);
    Duration notice = share.compareTo(MAX_NOTICE) < 0 ? share : MAX_NOTICE;
    return end.minus(notice);
  }
}
