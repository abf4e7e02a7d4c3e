package dev.starling.app.cli.admin;

import dev.starling.app.cli.text.Printable;
import dev.starling.erldist.bytes.Addresses;
import dev.starling.erldist.certificate.CertificateSubject;
import dev.starling.erldist.certificate.PrivateAuthority;
import dev.starling.erldist.input.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The names of one {@code starling certs}: its arguments, and then the lines of its file. A check
 * throws an {@link IllegalArgumentException} that names the line of the first bad name.
 */
final class NameList {
  private static final int MAX_BYTES = 16 << 20;

  /** A node may have such a name, but it is more likely the rest of another column. */
  private static final Pattern ODD_NAME = Pattern.compile(".*[,;:|'=].*@.*");

  private static final Pattern SINGLE_WORD = Pattern.compile("(?!(?i:localhost)$)[^@.:]+");

  private record Entry(String name, TextFile.@Nullable Line line) {}

  private final List<Entry> entries = new ArrayList<>();

  /** Reads the file, if there is one; {@code -} is standard input. */
  NameList(List<String> arguments, @Nullable Path file) throws IOException {
    arguments.forEach(name -> entries.add(new Entry(name, null)));
    if (file == null) {
      return;
    }
    boolean isInput = file.toString().equals("-");
    String source = isInput ? "standard input" : file.toString();
    TextFile text =
        isInput ? TextFile.read(source, System.in, MAX_BYTES) : TextFile.read(file, MAX_BYTES);
    Set<String> known = new HashSet<>(arguments);
    for (TextFile.Line line : text.entries()) {
      if (known.add(line.text())) {
        entries.add(new Entry(line.text(), line));
      }
    }
    if (entries.isEmpty()) {
      // A program that failed before a pipe must not look like a fleet without vehicles.
      throw new IllegalArgumentException("names-from: " + source + " has no names");
    }
  }

  List<String> names() {
    return entries.stream().map(Entry::name).toList();
  }

  /** Checks that each name can have a certificate, and that none overwrites that of another. */
  void requireIssuable() {
    Map<String, String> owners = new HashMap<>();
    check(name -> {
      CertificateSubject.of(name, List.of());
      for (String file :
          List.of(CertificateSubject.certificateFile(name), CertificateSubject.keyFile(name))) {
        String owner = owners.putIfAbsent(file, name);
        if (owner != null && !owner.equals(name)) {
          throw new IllegalArgumentException(
              "\"%s\" is not usable beside \"%s\": both need the file %s"
                  .formatted(name, owner, file));
        }
      }
    });
  }

  /** Checks that no line looks like the heading or the columns of a spreadsheet. */
  void requireOneColumn() {
    List<TextFile.Line> lines = entries.stream().map(Entry::line).filter(Objects::nonNull).toList();
    boolean hasNodes = entries.stream().anyMatch(entry -> entry.name().contains("@"));
    // Hosts may be single words, so among hosts only a first line that is unlike the rest counts.
    boolean isRestQualified =
        lines.size() > 1
            && lines.stream().skip(1).noneMatch(line -> SINGLE_WORD.matcher(line.text()).matches());
    Set<String> hostsOfNodes =
        names().stream()
            .filter(name -> name.contains("@"))
            .map(name -> name.substring(name.indexOf('@') + 1).toLowerCase(Locale.ROOT))
            .filter(host -> !host.equals("localhost") && Addresses.literal(host) == null)
            .collect(Collectors.toSet());
    for (TextFile.Line line : lines) {
      if (ODD_NAME.matcher(line.text()).matches()) {
        throw refusal(line, "looks like several columns, and all of it would become one name");
      } else if (hostsOfNodes.contains(line.text().toLowerCase(Locale.ROOT))
          || ((hasNodes || isRestQualified) && SINGLE_WORD.matcher(line.text()).matches())) {
        throw refusal(
            line,
            "looks like a heading, and its certificate would be valid for every node on that host");
      }
    }
  }

  private static IllegalArgumentException refusal(TextFile.Line line, String why) {
    return new IllegalArgumentException(
        "names-from: %s: \"%s\" %s; correct the list, or give this name as an argument"
            .formatted(line.origin(), Printable.of(line.text()), why));
  }

  /** Checks that each name has had a certificate in this directory. */
  void requireRevocable(Path directory) {
    check(name -> {
      CertificateSubject.requireNoAuthority(name);
      Path certificate = directory.resolve(CertificateSubject.certificateFile(name));
      if (!Files.exists(certificate)
          && !Files.exists(directory.resolve(CertificateSubject.replacedFile(name)))) {
        throw new IllegalArgumentException(certificate + " does not exist, so nothing was revoked");
      }
    });
  }

  /** Checks that each name can keep its key. */
  void requireRenewable(PrivateAuthority authority) throws IOException {
    check(authority::requireRenewable);
  }

  private interface Rule<E extends Exception> {
    void accept(String name) throws E;
  }

  private <E extends Exception> void check(Rule<E> rule) throws E {
    for (Entry entry : entries) {
      try {
        rule.accept(entry.name());
      } catch (IllegalArgumentException e) {
        TextFile.Line line = entry.line();
        throw line == null
            ? e
            : new IllegalArgumentException(
                "names-from: " + line.origin() + ": " + e.getMessage(), e);
      }
    }
  }
}
