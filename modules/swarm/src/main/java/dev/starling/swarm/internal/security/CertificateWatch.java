package dev.starling.swarm.internal.security;

import dev.starling.core.api.Problem;
import dev.starling.erldist.tls.TlsFiles;
import dev.starling.swarm.internal.loop.CoreLoop;
import io.netty.util.concurrent.EventExecutor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;

/** Shows a problem while the certificate of this node is about to expire. */
public final class CertificateWatch {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(15);
  private static final Duration MAX_NOTICE = Duration.ofDays(14);

  /** Tools that renew certificates do so earlier, after about two thirds of the lifetime. */
  private static final int SHARE_OF_LIFETIME = 5;

  private static final String SUBJECT = "certificate of this node";

  private final TlsFiles certificates;
  private final CoreLoop loop;

  public CertificateWatch(TlsFiles certificates, CoreLoop loop) {
    this.certificates = certificates;
    this.loop = loop;
  }

  public void start(EventExecutor eventLoop) {
    var unused =
        eventLoop.scheduleWithFixedDelay(
            this::check, 0, CHECK_INTERVAL.toSeconds(), TimeUnit.SECONDS);
  }

  private void check() {
    X509Certificate certificate = certificates.certificate();
    Instant end = certificate.getNotAfter().toInstant();
    loop.input(
        (core, now) -> {
          if (isDue(
              certificate.getNotBefore().toInstant(),
              end,
              Instant.ofEpochMilli(now.epochMillis()))) {
            core.problems()
                .report(
                    now.epochMillis(),
                    Problem.Kind.CERTIFICATE,
                    SUBJECT,
                    "it expires at "
                        + end.truncatedTo(ChronoUnit.SECONDS)
                        + "; replace its file before, or this node cannot connect any more");
          } else {
            core.problems().solved(Problem.Kind.CERTIFICATE, SUBJECT);
          }
        });
  }

  /** Returns whether a certificate should have been renewed by now. */
  static boolean isDue(Instant start, Instant end, Instant now) {
    Duration share = Duration.between(start, end).dividedBy(SHARE_OF_LIFETIME);
    Duration notice = share.compareTo(MAX_NOTICE) < 0 ? share : MAX_NOTICE;
    return now.isAfter(end.minus(notice));
  }
}
