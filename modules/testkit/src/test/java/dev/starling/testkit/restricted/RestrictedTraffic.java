package dev.starling.testkit.restricted;

import static dev.starling.testkit.restricted.RestrictedChecker.isLeaf;
import static dev.starling.testkit.restricted.RestrictedScenario.BASES;
import static dev.starling.testkit.restricted.RestrictedScenario.LEAVES;
import static dev.starling.testkit.restricted.RestrictedScenario.NODES;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.core.message.Message;
import dev.starling.testkit.VirtualNode;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.restricted.RestrictedChecker.Event;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Sends and judges the messages, publications and tags of a {@link RestrictedScenario}. */
final class RestrictedTraffic {
  private static final Pattern MARKER = Pattern.compile("<m(\\d+)>");
  private static final Pattern NAME = Pattern.compile("truck(10|1|2)");
  private static final List<String> TOPICS =
      List.of("weather", "wages", "alarms/truck1", "alarms/truck10");

  /** A call, with the grant that a leaf needs for it. */
  private record Sent(String marker, String from, String action, long millis) {}

  private final VirtualSwarm swarm;
  private final RestrictedChecker checker;
  private final SplittableRandom random;
  private final Consumer<String> seen;
  private final List<Sent> calls = new ArrayList<>();
  private final List<Sent> stored = new ArrayList<>();
  private final Set<Sent> arrived = new HashSet<>();
  private final Set<List<String>> subscriptions = new HashSet<>();

  /** What handlers have got. An error that they throw would not end the test. */
  private final List<Map.Entry<String, String>> received = new ArrayList<>();

  RestrictedTraffic(
      VirtualSwarm swarm,
      RestrictedChecker checker,
      SplittableRandom random,
      Consumer<String> seen) {
    this.swarm = swarm;
    this.checker = checker;
    this.random = random;
    this.seen = seen;
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  void handleStarted(String node) {
    subscriptions.removeIf(pair -> pair.contains(node));
    swarm
        .node(node)
        .comms()
        .onMessage(message -> received.add(Map.entry(node, message.body().as(String.class))));
  }

  /** Makes a random call, granted or not, and returns it. */
  Object call(String node) {
    String to =
        any(
            (random.nextBoolean() ? BASES : NODES)
                .stream().filter(other -> !other.equals(node)).toList());
    String topic = any(TOPICS);
    String action =
        any(
            List.of(
                "to:" + to,
                "publish:" + topic,
                "subscribe:" + topic,
                "tag:" + any(List.of("firmware", "role"))));
    Sent call = newCall(node, action);
    try {
      perform(call);
    } catch (RuntimeException e) {
      assertTrue(isLeaf(node) && String.valueOf(e.getMessage()).contains(action), e::toString);
    }
    return call;
  }

  private Sent newCall(String node, String action) {
    Sent call = new Sent("<m" + calls.size() + ">", node, action, swarm.elapsed().toMillis());
    calls.add(call);
    return call;
  }

  private void perform(Sent call) {
    VirtualNode node = swarm.node(call.from());
    String[] words = call.action().split(":", 2);
    Priority priority = any(List.of(Priority.CRITICAL, Priority.HIGH));
    switch (words[0]) {
      case "tag" -> node.setTag(words[1], call.marker());
      case "subscribe" -> subscribe(call.from(), words[1]);
      case "publish" -> node.topic(words[1], String.class).publish(call.marker(), priority);
      default -> {
        if (random.nextBoolean()) {
          node.comms().send(words[1], Value.of(call.marker()), priority);
        } else {
          node.outbox()
              .send(words[1], Value.of(call.marker()), ofDays(1))
              .thenRun(() -> stored.add(call));
        }
      }
    }
  }

  private void subscribe(String node, String topic) {
    if (!subscriptions.contains(List.of(node, topic))) {
      swarm
          .node(node)
          .topic(topic, String.class)
          .subscribe(value -> received.add(Map.entry(node, value)));
      subscriptions.add(List.of(node, topic));
    }
  }

  private List<Sent> callsIn(String bytes) {
    return MARKER
        .matcher(bytes)
        .results()
        .map(found -> calls.get(Integer.parseInt(found.group(1))))
        .toList();
  }

  void sentDown(String leaf, String bytes, Message message) {
    NAME.matcher(bytes)
        .results()
        .forEach(name -> assertEquals(leaf, name.group() + "@fleet", message::toString));
    for (Sent call : callsIn(bytes)) {
      boolean isForIt =
          call.action().startsWith("publish:")
              ? checker.allows(leaf, call.action().replace("publish:", "subscribe:"))
              : call.action().startsWith("tag:") || call.action().equals("to:" + leaf);
      assertTrue(
          call.from().equals(leaf) || (isForIt && !isLeaf(call.from())),
          () -> leaf + " gets " + call + " in " + message);
    }
  }

  /** Checks what programs have got since the last call, and the tags that the bases show. */
  void check() {
    for (var each : received) {
      Sent call = callsIn(each.getValue()).get(0);
      if (!call.from().equals(each.getKey())) {
        arrived.add(call);
        seen.accept(call.action().startsWith("to:") ? "message" : "publication");
        assertTrue(
            !isLeaf(call.from())
                || checker
                    .grantsSince(call.millis())
                    .anyMatch(it -> it.allow(call.from(), call.action())),
            () -> each.getKey() + " gets the forbidden " + call);
      }
    }
    received.clear();
    for (String base : BASES.stream().filter(node -> swarm.node(node).isAlive()).toList()) {
      for (String leaf : LEAVES) {
        for (String key : swarm.node(base).monitor().tags(leaf).keySet()) {
          assertTrue(
              checker.allows(leaf, "tag:" + key),
              () -> base + " shows the tag " + key + " of " + leaf);
        }
      }
    }
  }

  /** After all faults and under all grants, stored messages have arrived, and new traffic flows. */
  void checkEnd() {
    List<Sent> expected = new ArrayList<>(stored.stream().filter(this::mustArrive).toList());
    String leaf = any(LEAVES.subList(0, 2));
    String base = any(BASES);
    String alarms = "alarms/" + leaf.substring(0, leaf.indexOf('@'));
    subscribe(leaf, "weather");
    subscribe(base, alarms);
    Sent tag = newCall(leaf, "tag:firmware");
    Sent up = newCall(leaf, "publish:" + alarms);
    Sent down = newCall(base, "publish:weather");
    List.of(tag, up, down).forEach(this::perform);
    swarm.advance(ofSeconds(10));
    assertTrue(received.contains(Map.entry(base, up.marker())), up::toString);
    assertTrue(received.contains(Map.entry(leaf, down.marker())), down::toString);
    assertEquals(tag.marker(), swarm.node(base).monitor().tags(leaf).get("firmware"));
    check();
    expected.removeAll(arrived);
    assertEquals(List.of(), expected, "stored messages that have not arrived");
  }

  /** Wrong clocks may end its lifetime, which the tests of the outbox judge. */
  private boolean mustArrive(Sent call) {
    return !checker.since(call.millis(), Event.DISK_LOST, call.from())
        && !checker.since(0, Event.CLOCK_SET, call.from())
        && (!isLeaf(call.from())
            || checker.grantsSince(0).allMatch(it -> it.allow(call.from(), call.action())));
  }
}
