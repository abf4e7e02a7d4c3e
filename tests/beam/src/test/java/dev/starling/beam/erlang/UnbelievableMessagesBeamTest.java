package dev.starling.beam.erlang;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.StarlingProcess;
import dev.starling.erldist.support.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An Erlang node that knows the cookie uses the Starling protocol and sends impossible messages.
 * Two nodes with data directories must ignore them, also after a restart.
 */
class UnbelievableMessagesBeamTest {
  private static final String COOKIE = "unbelievable-messages";
  private static final String A = "a@127.0.0.1";
  private static final String B = "b@127.0.0.1";
  private static final Duration SOON = Duration.ofSeconds(60);

  @TempDir private Path data;
  private final List<AutoCloseable> nodes = new ArrayList<>();
  private int epmdPort;
  private StarlingProcess a;
  private StarlingProcess b;
  private Beam beam;

  @BeforeEach
  void connectThree() throws Exception {
    epmdPort = Ports.free();
    a = starling(A);
    b = starling(B);
    beam = Beam.start("liar@127.0.0.1", COOKIE, epmdPort);
    nodes.add(beam);
    beam.eval("All = ['" + A + "','" + B + "']");
    beam.eval("Tell = fun(K, M) -> [{starling, N} ! {starling, 1, K, M} || N <- All], ok end");
    beam.eval("Now = os:system_time(microsecond)");
    // Write(Name, First, Values) sends the changes of a replica with this name, numbered from
    // First.
    beam.eval(
        "Write = fun(Name, First, Values) -> Tell(overlay_changes, #{seq => First, more => false,"
            + " replicas => [{Name, Now}], spans => [{0, First - 1, First - 1 + length(Values)}],"
            + " entries => [{entity, Id, [], [{0, First + I, 5, #{<<\"k\">> => V}}]}"
            + " || {I, {Id, V}} <- lists:zip(lists:seq(0, length(Values) - 1), Values)]}) end");
    hello();
  }

  private void hello() {
    beam.eval("[pong = net_adm:ping(N) || N <- All]");
    beam.eval(
        "Tell(hello, #{incarnation => Now, release => <<\"1\">>, versions => [1],"
            + " protocol => 3, features => [<<\"overlay\">>]})");
  }

  private StarlingProcess starling(String name) throws IOException {
    StarlingProcess node =
        StarlingProcess.start(
            name,
            COOKIE,
            epmdPort,
            "--strategy",
            "epmd",
            "--hosts",
            A + "," + B,
            "--quorum-size",
            "2",
            "--data-dir",
            data.resolve(name).toString());
    nodes.add(node);
    return node;
  }

  @AfterEach
  void end() throws Exception {
    for (AutoCloseable node : nodes) {
      node.close();
    }
  }

  private static boolean hasEntity(StarlingProcess node, String id) {
    return node.get("/api/v1/overlay").toString().contains("\"" + id + "\"");
  }

  private static void awaitEntity(StarlingProcess node, String id) {
    Await.until(node.name() + " shows " + id, SOON, () -> hasEntity(node, id));
  }

  private void assertBothWrite(String id) {
    for (StarlingProcess node : List.of(a, b)) {
      String own = id + node.name().charAt(0);
      assertEquals(204, node.put("/api/v1/overlay/entities/" + own, "{\"v\":1}").statusCode());
      awaitEntity(a, own);
      awaitEntity(b, own);
    }
  }

  private static String commander(StarlingProcess node) {
    return node.get("/api/v1/topology").path("commander").asString("");
  }

  private void awaitCommander() {
    Await.until(
        "both follow one commander",
        SOON,
        () -> !commander(a).isEmpty() && commander(a).equals(commander(b)));
  }

  @Test
  @Tag("long")
  void impossibleMessagesAreIgnored() throws Exception {
    a.awaitStatus(B, "healthy", SOON);
    awaitCommander();
    // A value of 4 MB is too large. The other values in the same message and after it must be
    // accepted.
    beam.eval(
        "Write(<<\"liar@127.0.0.1\">>, 1,"
            + " [{<<\"first\">>, 1}, {<<\"large\">>, binary:copy(<<\"x\">>, 4000000)},"
            + " {<<\"bytes\">>, <<255>>}])");
    beam.eval("Write(<<\"liar@127.0.0.1\">>, 4, [{<<\"later\">>, 1}])");
    for (StarlingProcess node : List.of(a, b)) {
      awaitEntity(node, "first");
      awaitEntity(node, "later");
      assertTrue(!hasEntity(node, "large") && !hasEntity(node, "bytes"), node::name);
      assertTrue(node.metric("starling_overlay_writes_refused_total") >= 2, node::output);
    }
    assertBothWrite("one");

    beam.eval("Write(binary:copy(<<255>>, 200), 1, [{<<\"unnamed\">>, 1}])");
    beam.eval("High = 1 bsl 62 - 1");
    beam.eval(
        "Tell(overlay_state, #{full => true, digest => 0, clock => High, retired => [],"
            + " vector => [{<<\"a@127.0.0.1\">>, High, 1}]})");
    beam.eval("Tell(topology_refusal, #{term => 1, seq => 1, promised => High})");
    beam.eval("Tell(topology_told, #{seq => 1, promised => High, memory => kept, voters => 3})");
    beam.eval("Tell(topology_claim, #{term => High, seq => 1, birth => 1, won => true})");
    beam.eval("Tell(topology_release, #{term => High})");
    assertBothWrite("two");
    assertTrue(a.metric("starling_messages_malformed_total") >= 6, a::output);
    String problems = a.get("/api/v1/node").path("problems").toString();
    assertTrue(problems.contains("\"kind\":\"state\",\"subject\":\"liar@127.0.0.1\""), problems);

    // Restart both nodes, so that a new term is needed and all state is read from disk.
    beam.close();
    for (String name : List.of(A, B)) {
      StarlingProcess old = name.equals(A) ? a : b;
      old.signal("-TERM");
      old.process().waitFor();
      StarlingProcess again = starling(name);
      a = name.equals(A) ? again : a;
      b = name.equals(B) ? again : b;
    }
    a.awaitStatus(B, "healthy", SOON);
    awaitCommander();
    assertBothWrite("three");
    for (StarlingProcess node : List.of(a, b)) {
      for (String id : List.of("first", "later", "onea", "oneb", "twoa", "twob")) {
        assertTrue(hasEntity(node, id), () -> node.name() + " lost " + id);
      }
      assertTrue(!hasEntity(node, "unnamed"), node::name);
    }
  }
}
