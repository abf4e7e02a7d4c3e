package dev.starling.app.cli.admin;

import dev.starling.erldist.certificate.CertifiedNames;
import dev.starling.erldist.certificate.PrivateAuthority;
import dev.starling.erldist.internal.NominalStart;
import dev.starling.erldist.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Warns if the certificates of one {@code starling certs} will end sooner than users expect. */
final class Lifetimes {
  private final int days;
  private int shortened;

  /** The name whose replaced certificate had the longest lifetime, and that lifetime. */
  private String longest = "";

  private long longestDays;

  Lifetimes(int days) {
    this.days = days;
  }

  /** Notes the lifetime of a certificate that is about to be replaced. */
  void noteReplaced(String name, Path file) {
    try {
      if (Files.exists(file)) {
        note(name, PemFiles.certificates(file).get(0));
      }
    } catch (IOException e) {
      // The command has warned already that the file is unreadable.
    }
  }

  private void note(String name, X509Certificate former) {
    // The authority lets each certificate begin a day early.
    long formerDays =
        Duration.between(NominalStart.of(former), former.getNotAfter().toInstant()).toDays() - 1;
    if (formerDays > days) {
      shortened++;
      if (formerDays > longestDays) {
        longest = name;
        longestDays = formerDays;
      }
    }
  }

  /** Returns at most one warning of each kind, however many certificates were made. */
  List<String> warnings(X509Certificate authority, Instant now) {
    List<String> warnings = new ArrayList<>();
    if (shortened > 0) {
      warnings.add(
          "warning: %s had a certificate for %s days, and the new one lasts %s%s; to keep the lifetime, repeat the command with --days %s"
              .formatted(
                  longest,
                  longestDays,
                  days,
                  shortened > 1 ? " (shortened for " + shortened + " names in all)" : "",
                  Math.min(longestDays, PrivateAuthority.MAX_DAYS)));
    }
    Instant end = authority.getNotAfter().toInstant();
    // A certificate for the longest time always outlasts a new authority by some seconds.
    if (end.isBefore(now.plus(Duration.ofDays(days - 1L)))) {
      warnings.add(
          "warning: the new certificates outlast their authority %s, which %s at %s; change the authority %s"
              .formatted(
                  CertifiedNames.subject(authority),
                  end.isBefore(now) ? "has expired" : "expires",
                  end,
                  end.isBefore(now) ? "now" : "before then"));
    }
    return warnings;
  }
}
