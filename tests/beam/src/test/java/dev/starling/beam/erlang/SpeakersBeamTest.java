package dev.starling.beam.erlang;

import static dev.starling.beam.support.ErlNodes.COOKIE;
import static dev.starling.core.api.Priority.CRITICAL;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import dev.starling.beam.support.Epmd;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Value;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.Topic;
import dev.starling.swarm.TopicEvent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an Erlang node may make a JVM node say, and what it keeps when its rights change. */
@Tag("full")
class SpeakersBeamTest {
  private static final String BASE = "base@127.0.0.1";
  private static final String TRUCK = "truck@127.0.0.1";
  private static final String SENSOR = "sensor@127.0.0.1";
  private static final Duration SOON = ofSeconds(40);

  private static Swarm start(String name, Epmd epmd, Path rights) {
    return Swarm.builder()
        .quorum(Quorum.ONE)
        .name(name)
        .cookie(COOKIE)
        .epmdPort(epmd.port())
        .rightsFile(rights)
        .start();
  }

  private static String call(Beam beam, String node, String request) {
    return beam.eval("gen_server:call({starling, '%s'}, %s, 20000)".formatted(node, request));
  }

  @Test
  void withSendOwnAMessageNamesItsSpeakerOrIsRefused(@TempDir Path folder) throws Exception {
    Path rights = Files.writeString(folder.resolve("rights"), "base@* all\n*@* send-own");
    try (Epmd epmd = Epmd.start();
        Swarm base = start(BASE, epmd, rights);
        Swarm truck = start(TRUCK, epmd, rights);
        Beam sensor = Beam.start(SENSOR, COOKIE, epmd.port())) {
      truck.connect(BASE).toCompletableFuture().join();
      List<String> heard = new CopyOnWriteArrayList<>();
      for (Swarm node : List.of(base, truck)) {
        node.comms().onMessage(message -> heard.add(message.from()));
        node.topic("t", Integer.class)
            .listen(event -> {
              if (event instanceof TopicEvent.Message<Integer> message) {
                heard.add(message.from() + " via " + message.via());
              }
            })
            .announced()
            .toCompletableFuture()
            .join();
      }
      Await.until(
          "both subscribe", SOON, () -> base.topic("t", Integer.class).subscribers().size() == 2);
      String rpc = "rpc:call('%s', %s, ['%s', 1, high])";
      for (String answer :
          List.of(
              call(sensor, BASE, "{send, '" + TRUCK + "', 1, critical}"),
              sensor.eval(rpc.formatted(BASE, "starling, send", TRUCK)),
              sensor.eval(
                  rpc.formatted(BASE, "'Elixir.Raxol.Swarm.CommsManager', send_msg", TRUCK)),
              call(sensor, TRUCK, "{publish, t, 1}"))) {
        assertTrue(answer.contains("not allowed") && answer.contains("send-own"), answer);
      }

      assertEquals("ok", call(sensor, BASE, "{send, '" + BASE + "', 1, critical}"));
      call(sensor, BASE, "{publish, t, 1, critical}");
      Await.until("all arrive", SOON, () -> heard.size() >= 3);
      assertEquals(
          List.of(SENSOR, SENSOR + " via " + BASE, SENSOR + " via null"),
          heard.stream().sorted().toList());
    }
  }

  @Test
  void aNodeLosesWhatItHadSetUpUnderARight(@TempDir Path folder) throws Exception {
    Path rights = Files.writeString(folder.resolve("rights"), "*@* all");
    try (Epmd epmd = Epmd.start();
        Swarm base = start(BASE, epmd, rights);
        Beam sensor = Beam.start(SENSOR, COOKIE, epmd.port())) {
      sensor.eval("process_flag(trap_exit, true), Me = self(), S = {starling, '" + BASE + "'}");
      assertTrue(call(sensor, BASE, "{lock, l, #{wait => 15000}}").startsWith("{ok,"));
      sensor.eval(
          "spawn(fun() -> Me ! {waited, gen_server:call(S, {lock, l, #{wait => 90000}}, infinity)} end),"
              + " spawn(fun O() -> gen_server:call(S, {own, g, 1, #{}}), timer:sleep(200), O() end), ok");
      for (String topic : List.of("messages", "{topic, t}", "data")) {
        assertEquals("ok", call(sensor, BASE, "{subscribe, " + topic + ", self()}"));
      }
      Await.until("an owner", SOON, () -> call(sensor, BASE, "{owner, g, 1, k}").contains(BASE));
      Topic<Integer> topic = base.topic("t", Integer.class);

      Files.writeString(rights, "base@* all");
      Await.until("no subscriber", SOON, () -> topic.subscribers().isEmpty());
      base.comms().send(BASE, Value.of(1), CRITICAL);
      Await.until("no lock", SOON, () -> call(sensor, BASE, "locks").equals("[]"));
      Await.until(
          "no owner", SOON, () -> call(sensor, BASE, "{owner, g, 1, k}").equals("{ok,nil}"));
      var unused = base.counter("c").add(1);
      expect(sensor, "{'EXIT', _, {lock_lost, _, _}}");
      expect(sensor, "{waited, {error, <<\"not allowed\", _/binary>>}}");
      expect(sensor, "{starling, {missed, {topic, t}, unknown}}");
      expect(sensor, "{starling, {counter, _, 1}}");
      assertEquals(
          "none", sensor.eval("receive {starling, {message, _, _, _}} -> got after 0 -> none end"));

      Files.writeString(rights, "*@* all");
      Await.until("a subscriber", SOON, () -> !topic.subscribers().isEmpty());
      expect(sensor, "{starling, {message, _, critical, 1}}");
    }
  }

  private static void expect(Beam beam, String pattern) {
    assertEquals("ok", beam.eval("receive " + pattern + " -> ok after 10000 -> none end"), pattern);
  }
}
