package dev.starling.beam.erlang;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Epmd;
import dev.starling.discovery.gossip.Gossip;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.SwarmBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node and a stand-in for libcluster 3.6.1 connect by each kind of gossip. */
@Tag("full")
class LibclusterBeamTest {
  private static final Path STAND_IN =
      Path.of("src/test/resources/dev/starling/beam/erlang/strict_gossip.erl").toAbsolutePath();
  private static final String COOKIE = "the-cookie-of-both-nodes";
  private static final String JVM = "jvm@127.0.0.1";

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          plain                        ;       ; false ; true
          plain                        ;       ; false ; false
          {secret, <<"s3cret">>}       ; s3cret; false ; true
          {authenticated, cookie}      ;       ; true  ; true
          {authenticated, <<"s3cret">>}; s3cret; true  ; false
          """)
  void bothConnect(String kind, @Nullable String secret, boolean authenticated, boolean jvmFirst)
      throws Exception {
    int port = Ports.free();
    Gossip.Builder gossip = Gossip.builder().port(port).authenticated(authenticated);
    if (secret != null) {
      gossip.secret(secret);
    }
    try (Epmd epmd = Epmd.start();
        Beam beam = Beam.start("beam@127.0.0.1", COOKIE, epmd.port())) {
      beam.eval(
          "{ok, M, Code} = compile:file(\"%s\", [binary]), code:load_binary(M, \"\", Code)"
              .formatted(STAND_IN));
      Runnable startBeam =
          () -> assertEquals("ok", beam.eval("strict_gossip:start(%s, %s)".formatted(port, kind)));
      SwarmBuilder node =
          Swarm.builder().name(JVM).cookie(COOKIE).epmdPort(epmd.port()).discovery(gossip.build());
      if (!jvmFirst) {
        startBeam.run();
      }
      try (Swarm swarm = node.start()) {
        if (jvmFirst) {
          startBeam.run();
        }
        Await.until(
            "the BEAM node has accepted a heartbeat, and is connected",
            Duration.ofSeconds(30),
            () ->
                beam.eval("{nodes(), persistent_term:get('%s', unheard)}".formatted(JVM))
                    .equals("{['%s'],heard}".formatted(JVM)));
        assertEquals(List.of(), swarm.problems());
      }
    }
  }
}
