package dev.starling.beam.erlang;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Epmd;
import dev.starling.discovery.gossip.Gossip;
import dev.starling.discovery.gossip.GossipCount;
import dev.starling.discovery.gossip.RunningGossip;
import dev.starling.erldist.connection.contract.Cookie;
import dev.starling.erldist.support.Ports;
import dev.starling.swarm.discovery.DiscoveryContext;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests heartbeats between Starling and a stock {@code erl} that uses the socket options, the
 * format and the encryption of libcluster.
 */
class GossipBeamTest {
  private static final Duration BOUND = Duration.ofSeconds(30);
  private static final String BEAM = "beam@127.0.0.1";
  private static final String OURS = "ours@127.0.0.1";

  private final Listener listener = new Listener();
  private final int port = Ports.free();
  private Epmd epmd;
  private Beam beam;

  @BeforeEach
  void start() throws Exception {
    epmd = Epmd.start();
    beam = Beam.start(BEAM, "cookie", epmd.port());
    beam.eval(
        "{ok, S} = gen_udp:open("
            + port
            + ", [binary, {active, false}, {ip, {0,0,0,0}}, {reuseaddr, true}, {broadcast, true},"
            + " {multicast_if, {127,0,0,1}}, {multicast_ttl, 1}, {multicast_loop, true},"
            + " {add_membership, {{233,252,1,32}, {127,0,0,1}}},"
            + " {raw, 16#FFFF, 16#0200, <<1:32/native>>}])");
  }

  @AfterEach
  void close() {
    beam.close();
    epmd.close();
  }

  @Test
  void answersPlainHeartbeats() throws Exception {
    try (RunningGossip gossip = Gossip.builder().port(port).build().start(listener)) {
      send("[<<\"heartbeat::\">>, term_to_binary(#{node => node()})]");
      Await.until("the heartbeat is counted", BOUND, () -> gossip.count(GossipCount.UNPROVEN) > 0);
      assertEquals("'" + OURS + "'", nextHeartbeat("P"));
      assertEquals(0, gossip.count(GossipCount.MALFORMED));
      assertEquals(Set.of(), listener.found, "only the Erlang node dials");
      assertEquals(Set.of(), listener.failures);
    }
  }

  @Test
  @Tag("smoke")
  void exchangesEncryptedHeartbeats() throws Exception {
    beam.eval("Key = crypto:hash(sha256, <<\"s3cret\">>)");
    try (RunningGossip gossip =
        Gossip.builder().port(port).secret("s3cret").build().start(listener)) {
      beam.eval(
          "Plain = <<\"heartbeat::\", (term_to_binary(#{node => node()}))/binary>>,"
              + " Pad = 16 - byte_size(Plain) rem 16,"
              + " Padded = <<Plain/binary, (binary:copy(<<Pad>>, Pad))/binary>>,"
              + " IV = crypto:strong_rand_bytes(16)");
      send("[IV, crypto:crypto_one_time(aes_256_cbc, Key, IV, Padded, true)]");
      Await.until("the heartbeat is counted", BOUND, () -> gossip.count(GossipCount.UNPROVEN) > 0);
      assertEquals(
          "'" + OURS + "'",
          nextHeartbeat(
              "begin <<V:16/binary, C/binary>> = P,"
                  + " D = crypto:crypto_one_time(aes_256_cbc, Key, V, C, false),"
                  + " binary:part(D, 0, byte_size(D) - binary:last(D)) end"));
      assertEquals(0, gossip.count(GossipCount.WRONG_SECRET));
      assertEquals(Set.of(), listener.found, "only the Erlang node dials");
      assertEquals(Set.of(), listener.failures);
    }
  }

  @Test
  void refusesPlainHeartbeatsIfASecretIsSet() throws Exception {
    try (RunningGossip gossip =
        Gossip.builder().port(port).secret("s3cret").build().start(listener)) {
      send("[<<\"heartbeat::\">>, term_to_binary(#{node => node()})]");
      Await.until(
          "the refused heartbeat is counted",
          BOUND,
          () -> gossip.count(GossipCount.WRONG_SECRET) > 0);
      assertEquals(Set.of(), listener.found);
      Await.until("the refused heartbeat is reported", BOUND, () -> !listener.failures.isEmpty());
    }
  }

  private void send(String payload) {
    assertEquals("ok", beam.eval("gen_udp:send(S, {233,252,1,32}, " + port + ", " + payload + ")"));
  }

  /**
   * Returns the name in the first heartbeat that the Erlang node receives from another node.
   *
   * @param plain an expression for the plain heartbeat in the datagram {@code P}
   */
  private String nextHeartbeat(String plain) {
    return beam.eval(
        "(fun Next() -> {ok, {_, _, P}} = gen_udp:recv(S, 0, 30000),"
            + " <<\"heartbeat::\", T/binary>> = "
            + plain
            + ", case binary_to_term(T) of #{node := N} when N =/= node() -> N;"
            + " _ -> Next() end end)()");
  }

  private static final class Listener implements DiscoveryContext {
    private final Set<String> found = ConcurrentHashMap.newKeySet();
    private final Set<String> failures = ConcurrentHashMap.newKeySet();

    @Override
    public String localNode() {
      return OURS;
    }

    @Override
    public InetAddress listenAddress() {
      return InetAddress.getLoopbackAddress();
    }

    @Override
    public byte[] authenticate(byte[] data) {
      return Cookie.of("cookie").authenticate(data);
    }

    @Override
    public void found(String node, Duration holds) {
      found.add(node);
    }

    @Override
    public void failed(String detail) {
      failures.add(detail);
    }
  }
}
