package dev.starling.app.cli.admin;

import dev.starling.app.cli.text.TextTable;
import dev.starling.erldist.certificate.CertificateSubject;
import dev.starling.erldist.certificate.CertifiedNames;
import dev.starling.erldist.certificate.Revocations;
import dev.starling.erldist.tls.PemFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine.Help.Ansi;

/** Prints the certificates in the directory of an authority. Changes nothing, and needs no key. */
final class CertificateList {
  private CertificateList() {}

  /** Prints those with these names, or all if there is no name. */
  static void print(Path directory, List<String> names, PrintWriter out) throws IOException {
    Path authority = directory.resolve("ca.pem");
    var lists = PemFiles.revocationLists(authority);
    String text = new String(Files.readAllBytes(authority), StandardCharsets.UTF_8);
    Revocations revoked = Revocations.in(authority, text, lists);
    TextTable table = new TextTable(Ansi.OFF, "NAME", "HOSTS", "EXPIRES", "STATE");
    for (Path file : files(directory, names)) {
      String fileName = String.valueOf(file.getFileName());
      try {
        X509Certificate certificate = PemFiles.certificates(file).get(0);
        Instant end = certificate.getNotAfter().toInstant();
        String byDate = end.isBefore(Instant.now()) ? "expired" : "valid";
        table.row(
            Objects.requireNonNullElse(CertifiedNames.commonName(certificate), fileName),
            String.join(",", CertifiedNames.of(certificate).hosts()),
            end.toString(),
            revoked.include(certificate) ? "revoked" : byDate);
      } catch (IOException e) {
        if (!names.isEmpty()) {
          throw e;
        }
        if (!fileName.endsWith("-key.pem")) {
          table.row(fileName, "-", "-", "unreadable");
        }
      }
    }
    table.print(out);
  }

  private static List<Path> files(Path directory, List<String> names) throws IOException {
    if (!names.isEmpty()) {
      return names.stream()
          .map(CertificateSubject::certificateFile)
          .map(directory::resolve)
          .toList();
    }
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(file -> file.toString().endsWith(".pem") && !file.endsWith("ca.pem"))
          .sorted()
          .toList();
    }
  }
}
