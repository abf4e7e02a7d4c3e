package dev.starling.erldist.certificate;

import dev.starling.erldist.internal.NominalStart;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;

/**
 * What a file of authorities revokes. It needs no signature, because whoever can write the file can
 * also add an authority.
 *
 * <p>A revocation list names serial numbers, which are lost with the certificates, and only those
 * of one authority. Therefore the file also revokes by name, in lines that other programs ignore.
 *
 * @param names for common names, the time before which no valid certificate starts
 */
public record Revocations(Set<X509CRL> lists, Map<String, Instant> names) {
  public static final Revocations NONE = new Revocations(Set.of(), Map.of());

  private static final String START = "Revoked if valid from before ";
  private static final Pattern LINE = Pattern.compile("(?m)^\\h*" + START + "(\\S+): ([^\r\n]+)");

  /** Reads the lines in the text of a file, and adds its lists. */
  public static Revocations in(Path file, String text, List<X509CRL> lists) throws IOException {
    Map<String, Instant> names = new TreeMap<>();
    Matcher line = LINE.matcher(text);
    while (line.find()) {
      try {
        names.merge(line.group(2).strip(), Instant.parse(line.group(1)), Revocations::later);
      } catch (DateTimeParseException e) {
        throw new IOException(file + " has a line \"" + START + "\" without a time", e);
      }
    }
    return new Revocations(new LinkedHashSet<>(lists), names);
  }

  public Revocations and(Revocations other) {
    Set<X509CRL> allLists = new LinkedHashSet<>(lists);
    allLists.addAll(other.lists);
    Map<String, Instant> allNames = new TreeMap<>(names);
    other.names.forEach((name, time) -> allNames.merge(name, time, Revocations::later));
    return new Revocations(allLists, allNames);
  }

  /** Returns the time from which on a certificate for this common name may start. */
  public Instant earliestStart(String name) {
    return names.getOrDefault(name.strip(), Instant.MIN);
  }

  /** Returns whether the first certificate or one of its issuers is revoked. */
  public boolean include(Certificate... chain) {
    if (chain[0] instanceof X509Certificate own && !names.isEmpty()) {
      String name = CertifiedNames.commonName(own);
      if (name != null && NominalStart.of(own).isBefore(earliestStart(name))) {
        return true;
      }
    }
    for (Certificate certificate : chain) {
      for (X509CRL list : lists) {
        if (certificate instanceof X509Certificate issued
            && issued.getIssuerX500Principal().equals(list.getIssuerX500Principal())
            && list.isRevoked(issued)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns whether a list has this certificate. Revocations by name are not considered. */
  public boolean include(X500Principal issuer, BigInteger serial) {
    for (X509CRL list : lists) {
      if (list.getIssuerX500Principal().equals(issuer)
          && list.getRevokedCertificate(serial) != null) {
        return true;
      }
    }
    return false;
  }

  /** Returns the lines that {@link #in} reads. */
  public String lines() {
    StringBuilder text = new StringBuilder();

    names.forEach((name, time) -> text.append(START + time + ": " + name + "\n"));
    return text.toString();
  }

  public static Instant later(Instant one, Instant other) {
    return one.isAfter(other) ? one : other;
  }
}
