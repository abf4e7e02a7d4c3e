package dev.starling.app.cli;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.erldist.tls.PemFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509CRL;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code starling certs} with many names. */
@Tag("slow")
final class CertsNameListTest {
  @TempDir Path folder;

  @Test
  void eachFormOfAFileGivesTheResultOfArguments() throws IOException {
    String expected = succeeds("a@fleet", "b@fleet");
    for (byte[] content :
        List.of(
            "a@fleet\nb@fleet".getBytes(UTF_8),
            "\uFEFFa@fleet\r\n\r\n b@fleet\t\r\n".getBytes(UTF_8),
            "\uFEFFa@fleet\r\nb@fleet\r\n".getBytes(UTF_16LE),
            "a@fleet\nb@fleet\na@fleet\n".getBytes(UTF_8),
            "# trucks\na@fleet # the first\nb@fleet\n".getBytes(UTF_8))) {
      Path file = Files.write(folder.resolve("names"), content);
      assertEquals(expected, succeeds("--names-from=" + file));
    }
    assertEquals(expected, succeeds("a@fleet", from("b@fleet")));
  }

  @Test
  void readsStandardInput() {
    InputStream before = System.in;
    System.setIn(new ByteArrayInputStream("a@fleet\n".getBytes(UTF_8)));
    try {
      assertTrue(succeeds("--names-from", "-").startsWith("a@fleet: --tls-cert"));
    } finally {
      System.setIn(before);
    }
  }

  @Test
  void aBadNameRefusesTheListBeforeAnythingIsWritten() throws IOException {
    for (String bad :
        List.of("t 7@fleet", "t@my_fleet", "../t@fleet", "CA", "a@b-key", "t".repeat(248) + "@f")) {
      assertEquals(2, certs("a@b", bad).exitCode(), bad);
      assertRefused("names, line 3: \"", from("a@b\n\n" + bad));
    }
    assertRefused("\"my_host\" is not usable", from("a@b"), "--also-host=my_host");
    assertRefused("has no names", from("\n# none\n"));
    assertRefused("has no names", from(""), "--list");
    Run missing = certs("--names-from=" + folder.resolve("missing"));
    assertEquals(1, missing.exitCode());
    assertTrue(missing.err().contains("missing does not exist"), missing.err());
    assertFalse(Files.exists(folder.resolve("certs")));
  }

  @Test
  void revokesAllNamesOfAFileOrNone() throws IOException {
    succeeds("a@fleet", "b@fleet", "c@fleet");
    assertRefused("line 2: ", "--revoke", from("a@fleet\ntypo@fleet"));
    assertEquals(List.of("valid", "valid", "valid"), states());
    succeeds("--revoke", from("a@fleet\nb@fleet"));
    assertEquals(List.of("revoked", "revoked", "valid"), states());
    assertEquals(List.of("valid", "revoked"), states(from("c@fleet\na@fleet")));
  }

  @Test
  void signsAListOnceAndConfirmsNoNameOfOneThatFails() throws IOException {
    succeeds("a@fleet", "b@fleet", "c@fleet");
    Files.writeString(folder.resolve("certs/c@fleet.pem"), "damaged");
    Run failed = certs("--revoke", from("a@fleet\nb@fleet\nc@fleet"));
    assertEquals(1, failed.exitCode());
    assertEquals("", failed.out());
    assertEquals(List.of("valid", "valid", "unreadable"), states());

    assertEquals(2, succeeds("--revoke", from("a@fleet\nb@fleet")).lines().count());
    X509CRL list = PemFiles.revocationLists(folder.resolve("certs/ca.pem")).get(0);
    assertEquals(2, list.getRevokedCertificates().size());
    assertEquals("0403020101", HexFormat.of().formatHex(list.getExtensionValue("2.5.29.20")));
  }

  /** The lines of a file are separated by slashes here. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '>',
      value = {
        "a@fleet/b.c-d_e@fleet/10.0.0.1/depot.test/::1/localhost >",
        "web1/web2/db.test >",
        "workshop >",
        "Fleet/a@fleet > 1",
        "# trucks/Name/a@fleet/b > 2",
        "a@trucks.test/Trucks.test > 2",
        "Host/10.0.0.1/depot.test > 1",
        "d@fleet/17,a@fleet > 2",
        "18;b@fleet > 1",
        "19|c@fleet > 1",
      })
  void refusesALineThatLooksLikeASpreadsheet(String names, @Nullable String line)
      throws IOException {
    String list = from(names.replace('/', '\n'));
    if (line == null) {
      succeeds(list);
    } else {
      assertRefused("names, line " + line + ": ", list);
      assertFalse(Files.exists(folder.resolve("certs")));
    }
  }

  @Test
  void takesSuchANameAsAnArgument() throws IOException {
    assertTrue(succeeds("workshop", from("a@fleet")).startsWith("workshop: "));
  }

  @Test
  void revokesArgumentsUpToAnUnknownName() {
    succeeds("a@fleet");
    assertEquals(1, certs("--revoke", "a@fleet", "typo@fleet").exitCode());
    assertEquals(List.of("revoked"), states());
  }

  private List<String> states(String... arguments) {
    String[] all = Stream.concat(Stream.of("--list"), Stream.of(arguments)).toArray(String[]::new);
    return succeeds(all).lines().skip(1).map(row -> row.strip().replaceAll(".* ", "")).toList();
  }

  private void assertRefused(String reason, String... arguments) {
    Run run = certs(arguments);
    assertEquals(2, run.exitCode(), run.err());
    assertTrue(run.err().contains(reason), run.err());
    assertEquals("", run.out());
  }

  private String from(String names) throws IOException {
    return "--names-from=" + Files.writeString(folder.resolve("names"), names);
  }

  private String succeeds(String... arguments) {
    Run run = certs(arguments);
    assertEquals(0, run.exitCode(), run.err());
    return run.out();
  }

  private Run certs(String... arguments) {
    return Run.of(
        Stream.concat(Stream.of("certs", "--dir=" + folder.resolve("certs")), Stream.of(arguments))
            .toArray(String[]::new));
  }
}
