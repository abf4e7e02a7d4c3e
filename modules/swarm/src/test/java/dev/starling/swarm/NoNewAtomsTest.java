package dev.starling.swarm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.starling.core.api.Value;
import dev.starling.erldist.support.Ports;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A BEAM node never frees an atom, so answers must not turn the text of users into atoms. */
class NoNewAtomsTest {
  private static final String SERVER = "server@127.0.0.1";
  private static final String RAXOL = "Elixir.Raxol.Swarm.TacticalOverlay";

  /** Each text of the test contains this. */
  private static final String MARK = "marked";

  @Test
  void namesKeysAndValuesStayText() throws Exception {
    int epmdPort;
    epmdPort = Ports.free();
    try (Swarm server = start(SERVER, epmdPort);
        Swarm client = start("client@127.0.0.1", epmdPort)) {
      Value.Dictionary record =
          Value.map(
              Map.of(
                  "marked_key", Value.list(text("element")),
                  "label", text("label"),
                  "status", text("status"),
                  "metadata", Value.map(Map.of("marked_inner", text("inner")))));
      for (String kind : List.of("entity", "waypoint", "annotation")) {
        call(client, "starling", request("put", Value.atom(kind), text("id"), record));
      }
      call(client, "starling", request("put", text("map"), text("key"), record));
      call(client, "starling", request("add", text("set"), text("element")));
      server.setTag("marked_tag", "marked_value");
      var unused = server.topic("marked_topic", String.class).subscribe(message -> {});

      for (Value request :
          List.of(
              request("all", Value.atom("entity")),
              request("all", Value.atom("waypoint")),
              request("all", Value.atom("annotation")),
              request("all", text("map")),
              request("get", text("map"), text("key")),
              request("elements", text("set")),
              request("tags", Value.atom(SERVER)),
              Value.atom("topics"),
              request("count", text("counter"), text("no_number")))) {
        assertOnlyText(request, call(client, "starling", request));
      }
      for (String name : List.of("get_all_entities", "get_all_waypoints", "get_overlay_state")) {
        assertOnlyText(Value.atom(name), call(client, RAXOL, Value.atom(name)));
      }
    }
  }

  private static void assertOnlyText(Value request, Value answer) {
    List<Value> marked = leaves(answer).filter(leaf -> leaf.toString().contains(MARK)).toList();
    assertFalse(marked.isEmpty(), request + " has the answer " + answer);
    assertEquals(
        List.of(), marked.stream().filter(Value.Symbol.class::isInstance).toList(), "" + request);
  }

  private static Stream<Value> leaves(Value value) {
    if (value instanceof Value.Sequence list) {
      return list.elements().stream().flatMap(NoNewAtomsTest::leaves);
    } else if (value instanceof Value.Tuple tuple) {
      return tuple.elements().stream().flatMap(NoNewAtomsTest::leaves);
    } else if (value instanceof Value.Dictionary map) {
      return Stream.concat(map.entries().keySet().stream(), map.entries().values().stream())
          .flatMap(NoNewAtomsTest::leaves);
    }
    return Stream.of(value);
  }

  private static Value text(String what) {
    return Value.of(MARK + "_" + what);
  }

  private static Value request(String name, Value... arguments) {
    return new Value.Tuple(
        Stream.concat(Stream.of(Value.atom(name)), Stream.of(arguments)).toList());
  }

  private static Value call(Swarm client, String process, Value request) throws Exception {
    return client
        .beam()
        .call(SERVER, process, request, Duration.ofSeconds(30))
        .toCompletableFuture()
        .get(60, TimeUnit.SECONDS);
  }

  private static Swarm start(String name, int epmdPort) {
    return Swarm.builder().name(name).cookie("atoms").epmdPort(epmdPort).start();
  }
}
