package dev.starling.beam.erlang;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Epmd;
import dev.starling.erldist.certificate.PrivateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Erlang nodes with the options that {@code starling certs} writes. */
final class RevocationBeamTest {
  private static final String SERVER = "server@127.0.0.1";
  private static final String STOLEN = "stolen@127.0.0.1";
  private static final String GOOD = "good@127.0.0.1";
  private static final Duration DAY = Duration.ofDays(1);

  @TempDir Path folder;

  /** The list alone is what another authority gives. The line alone covers a lost certificate. */
  @ParameterizedTest
  @ValueSource(strings = {"(?m)^Revoked.*\n", "(?s)-----BEGIN X509 CRL.*END X509 CRL-----\n"})
  void eachFormOfARevocationKeepsANodeOutInBothDirections(String otherForm) throws Exception {
    Path certs = folder.resolve("certs");
    PrivateAuthority authority = PrivateAuthority.open(certs);
    for (String name : List.of(SERVER, STOLEN, GOOD)) {
      authority.issue(name, List.of(), DAY);
    }
    Path loot = Files.createDirectory(folder.resolve("loot"));
    for (Path file :
        List.of(authority.certificate(), authority.certificate(STOLEN), authority.key(STOLEN))) {
      Files.copy(file, loot.resolve(file.getFileName()));
    }
    Path ofThief =
        Files.writeString(
            loot.resolve("options"),
            Files.readString(authority.options(STOLEN)).replace(certs.toString(), loot.toString()));
    try (Epmd epmd = Epmd.start();
        Beam server = start(SERVER, authority.options(SERVER), epmd)) {
      try (Beam thief = start(STOLEN, ofThief, epmd)) {
        assertEquals("pong", thief.eval(ping(SERVER)));
        authority.revoke(STOLEN);
        Path ca = authority.certificate();
        Files.writeString(ca, Files.readString(ca).replaceAll(otherForm, ""));
        thief.eval("erlang:disconnect_node('" + SERVER + "')");
        assertEquals("pang", thief.eval(ping(SERVER)));
        assertEquals("pang", server.eval(ping(STOLEN)));
      }
      authority.issue(STOLEN, List.of(), DAY);
      for (String name : List.of(GOOD, STOLEN)) {
        try (Beam node = start(name, authority.options(name), epmd)) {
          assertEquals("pong", node.eval(ping(SERVER)), name);
        }
      }
    }
  }

  /** The function in the options replaces that of Erlang, and must be no laxer. */
  @Test
  void anotherAuthorityAndAnotherHostAreStillRefused() throws Exception {
    PrivateAuthority authority = PrivateAuthority.open(folder.resolve("certs"));
    authority.issue(SERVER, List.of(), DAY);
    authority.issue("10.9.9.9", List.of(), DAY);
    PrivateAuthority foreign = PrivateAuthority.open(folder.resolve("foreign"));
    foreign.issue(STOLEN, List.of(), DAY);
    Files.copy(authority.certificate(), foreign.certificate(), StandardCopyOption.REPLACE_EXISTING);
    try (Epmd epmd = Epmd.start();
        Beam server = start(SERVER, authority.options(SERVER), epmd);
        Beam stranger = start(STOLEN, foreign.options(STOLEN), epmd);
        Beam elsewhere = start(GOOD, authority.options("10.9.9.9"), epmd)) {
      assertEquals("pang", stranger.eval(ping(SERVER)));
      assertEquals("pang", server.eval(ping(GOOD)));
      assertEquals("pong", elsewhere.eval(ping(SERVER)), "Erlang does not check a caller's name");
    }
  }

  private static String ping(String node) {
    return "net_adm:ping('" + node + "')";
  }

  private static Beam start(String name, Path options, Epmd epmd) throws IOException {
    return Beam.start(
        name,
        "revocation-test",
        epmd.port(),
        "-proto_dist",
        "inet_tls",
        "-ssl_dist_optfile",
        options.toString());
  }
}
