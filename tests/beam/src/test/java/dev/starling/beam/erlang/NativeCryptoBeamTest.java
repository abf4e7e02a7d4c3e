package dev.starling.beam.erlang;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.starling.app.crypto.NativeCrypto;
import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Command;
import dev.starling.beam.support.Epmd;
import dev.starling.beam.support.JavaCommand;
import dev.starling.beam.support.StarlingProcess;
import dev.starling.beam.support.TlsCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Erlang's TLS gets the same answers from a JVM with the native provider as from one without. */
@Tag("full")
@EnabledOnOs(
    value = OS.LINUX,
    architectures = {"amd64", "aarch64"})
class NativeCryptoBeamTest {
  private static final Duration BOUND = Duration.ofMinutes(1);
  private static final String ADMITTED = "admitted";

  private static final List<String> GOOD =
      List.of("p256", "p384", "p521", "rsa", "ed25519", "sha512", "under-rsa", "chain");
  private static final List<String> BAD =
      List.of("k1", "under-k1", "stranger", "forged", "expired", "under-leaf", "other-key");

  /** Writes KIND.pem, with the key and the chain, for each kind. */
  private static final String CERTIFICATES =
      """
      set -e
      ec() { echo "EC -pkeyopt ec_paramgen_curve:$1"; }
      root() { openssl genpkey -algorithm $2 >$1.key; openssl req -x509 -key $1.key -subj /CN=${3:-$1} >$1.crt; }
      issue() {
        name=$1 issuer=$3 extension=${4:-subjectAltName=IP:127.0.0.1}
        openssl genpkey -algorithm $2 >$name.key
        openssl req -new -key $name.key -subj /CN=$name -addext $extension |
          openssl x509 -req -CA $issuer.crt -CAkey $issuer.key -copy_extensions copy $5 >$name.crt
        cat $name.key $name.crt $issuer.crt >$name.pem
      }
      p256=$(ec P-256)
      root ca "$p256"; root ca521 "$(ec P-521)"; root carsa RSA; root cak1 "$(ec secp256k1)"
      root unknown "$p256"; root twin "$p256" ca
      cat ca.crt ca521.crt carsa.crt cak1.crt >trusted.pem
      issue p256 "$p256" ca; issue p384 "$(ec P-384)" ca "" -sha384; issue p521 "$(ec P-521)" ca521
      issue rsa RSA ca; issue ed25519 ed25519 ca; issue sha512 "$p256" ca521 "" -sha512
      issue pss "RSA-PSS" ca; issue sha1 "$p256" ca "" -sha1
      issue under-rsa "$p256" carsa
      issue middle "$(ec P-384)" ca basicConstraints=critical,CA:true; issue chain "$p256" middle
      issue k1 "$(ec secp256k1)" ca; issue under-k1 "$p256" cak1
      issue stranger "$p256" unknown; issue forged "$p256" twin; issue under-leaf "$p256" p256
      issue expired "$p256" ca "" "-days -1"
      cat sha512.key p256.crt >other-key.pem
      """;

  /** Functions of a kind and a version. {@code Dial} says whether a name gets an answer. */
  private static final String ERLANG =
      """
      ssl:start(), logger:set_primary_config(level, none),
      Options = fun(File, Version) -> [binary, {active, false}, {certfile, File},
        {versions, [Version]}, {verify, verify_none}] end,
      Dial = fun(File, Version, Port) ->
        case catch ssl:connect({127,0,0,1}, Port, Options(File, Version), 20000) of
          {ok, S} -> ssl:send(S, <<26:32, $N, 16#d074f5fbd:64, 1:32, 11:16, "e@127.0.0.1">>),
            Answer = ssl:recv(S, 7, 20000), ssl:close(S),
            case Answer of {ok, <<_:32, "sok">>} -> admitted; _ -> refused end;
          _ -> refused end end,
      Listen = fun(File, Version) ->
        {ok, L} = ssl:listen(0, [{ip, {127,0,0,1}} | Options(File, Version)]),
        spawn(fun() -> {ok, T} = ssl:transport_accept(L),
          case ssl:handshake(T, 20000) of
            {ok, S} -> ssl:recv(S, 0, 20000), ssl:send(S, <<12:32, "snot_allowed">>), ssl:recv(S, 0, 20000);
            _ -> ok end end),
        {ok, {_, Port}} = ssl:sockname(L), Port end,
      ok
      """
          .replace('\n', ' ');

  @TempDir Path directory;

  @Test
  void eachKindOfKeyAndChainGetsTheSameAnswerAndText() throws Exception {
    assumeTrue(
        Command.run("sh", "-c", "openssl version || true").startsWith("OpenSSL 3"),
        "OpenSSL 3 is missing");
    Command.run(new ProcessBuilder("sh", "-c", CERTIFICATES).directory(directory.toFile()), BOUND);
    try (Epmd epmd = Epmd.start();
        Beam beam = Beam.start("m@127.0.0.1", "biscuit", epmd.port())) {
      beam.eval(ERLANG);
      Map<String, String> ofJdk = answers(beam, false);

      assertEquals(ofJdk, answers(beam, true));
      for (String kind : GOOD) {
        assertEquals(ADMITTED, ofJdk.get(kind + " dials with 'tlsv1.3'"), kind);
        assertEquals(ADMITTED, ofJdk.get(kind + " is the own key"), kind);
        assertTrue(String.valueOf(ofJdk.get(kind + " is dialed with 'tlsv1.3'")).contains("allow"));
      }
      for (String kind : BAD) {
        assertFalse(ADMITTED.equals(ofJdk.get(kind + " dials with 'tlsv1.3'")), kind);
      }
    }
  }

  private Map<String, String> answers(Beam beam, boolean isNative) throws Exception {
    List<String> command = JavaCommand.with("-D" + NativeCrypto.PROPERTY + "=" + isNative);
    command.add(TlsAnswers.class.getName());
    Process jvm =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      assertTrue(!isNative || ask(jvm, "log").contains("the native signatures"));
      List<String> kinds = new ArrayList<>(List.of("sha1"));
      kinds.addAll(GOOD);
      kinds.addAll(BAD);
      Map<String, String> answers = new TreeMap<>();
      for (String kind : kinds) {
        for (String version : List.of("'tlsv1.3'", "'tlsv1.2'")) {
          answers.put(kind + " dials with " + version, dial(beam, kind, version, jvm, "p256"));
          String port = beam.eval("Listen(%s, %s)".formatted(file(kind), version));
          answers.put(kind + " is dialed with " + version, ask(jvm, "dial p256 " + port));
        }
        answers.put(kind + " is the own key", dial(beam, "p256", "'tlsv1.3'", jvm, kind));
      }
      // Not each release of Erlang can present such a key.
      answers.put("pss is the own key", dial(beam, "p256", "'tlsv1.3'", jvm, "pss"));
      return answers;
    } finally {
      jvm.destroyForcibly().waitFor();
    }
  }

  private String dial(Beam beam, String kind, String version, Process jvm, String ownKind)
      throws IOException {
    String port = ask(jvm, "listen " + ownKind);
    if (!port.matches("\\d+")) {
      return port;
    }
    String answer = beam.eval("Dial(%s, %s, %s)".formatted(file(kind), version, port));
    return answer.equals(ADMITTED) ? answer : ask(jvm, "log");
  }

  private String file(String kind) {
    return "\"" + directory.resolve(kind + ".pem") + "\"";
  }

  private static String ask(Process jvm, String question) throws IOException {
    jvm.outputWriter().append(question).append('\n').flush();
    return jvm.inputReader().readLine();
  }

  @Test
  void onlyANodeThatIsDialedLoadsTheLibraryAndErlangConnectsBothWays() throws Exception {
    TlsCertificates certificates = new TlsCertificates(directory.resolve("certs"));
    Path temporary = Files.createDirectory(directory.resolve("tmp"));
    List<String> prefix = List.of("env", "JDK_JAVA_OPTIONS=-Djava.io.tmpdir=" + temporary);
    List<String> options = new ArrayList<>(List.of(certificates.starlingOptions()));
    options.addAll(List.of("--strategy=epmd", "--hosts=first@127.0.0.1,last@127.0.0.1"));
    try (Epmd epmd = Epmd.start();
        Beam first = erlang("first", epmd, certificates);
        StarlingProcess base =
            StarlingProcess.start(
                prefix, "base@127.0.0.1", "biscuit", epmd.port(), options.toArray(String[]::new))) {
      base.awaitStatus("first@127.0.0.1", "healthy", BOUND);
      assertFalse(hasLibrary(base));

      assertEquals("pong", redial(first));
      Await.until("it is in use", BOUND, () -> base.output().contains("the native signatures"));
      assertTrue(hasLibrary(base));
      try (var files = Files.list(temporary)) {
        assertEquals(List.of(), files.toList());
      }

      assertEquals("pong", redial(first));
      try (Beam last = erlang("last", epmd, certificates)) {
        base.awaitStatus("last@127.0.0.1", "healthy", BOUND);
        assertEquals("pong", last.eval("net_adm:ping('base@127.0.0.1')"));
      }
    }
  }

  private static Beam erlang(String name, Epmd epmd, TlsCertificates certificates)
      throws IOException {
    return Beam.start(name + "@127.0.0.1", "biscuit", epmd.port(), certificates.erlArguments());
  }

  private static String redial(Beam beam) {
    return beam.eval("disconnect_node('base@127.0.0.1'), net_adm:ping('base@127.0.0.1')");
  }

  private static boolean hasLibrary(StarlingProcess node) throws IOException {
    return Files.readString(Path.of("/proc/" + node.process().pid() + "/maps"))
        .contains("Corretto");
  }
}
