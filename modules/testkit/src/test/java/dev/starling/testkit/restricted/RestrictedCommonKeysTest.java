package dev.starling.testkit.restricted;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.message.FeedMessage;
import dev.starling.core.value.SharedKey;
import dev.starling.testkit.support.RestrictedFleet;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys that many restricted leaves read. */
@Tag("full")
class RestrictedCommonKeysTest extends RestrictedFleet {
  private static final List<String> MAPS = List.of("jobs", "jobs2", "stops", "truck1");

  private List<String> startTrucks(int count, Consumer<String> before) {
    List<String> trucks =
        IntStream.rangeClosed(1, count).mapToObj(i -> "truck" + i + "@fleet").toList();
    for (String truck : trucks) {
      swarm.add(truck);
      before.accept(truck);
      swarm.configure(
          truck, it -> it.leaf(true).rights(rights).discovery("epmd", Map.of("hosts", A)));
      swarm.start(truck);
    }
    return trucks;
  }

  private void putMany(String name, String prefix, int count, String value) {
    var map = map(A, name);
    IntStream.range(0, count).forEach(i -> map.put(prefix + i, value));
  }

  private Map<String, String> entriesOf(String node) {
    Map<String, String> all = new TreeMap<>();
    MAPS.forEach(name ->
        map(node, name).entries().forEach((key, value) -> all.put(name + " " + key, value)));
    return all;
  }

  private Map<String, String> granted(String grants, String truck) {
    Pattern pattern =
        Pattern.compile(
            grants
                .replace(' ', '|')
                .replaceAll("\\w+:maps/([^/]+)/", "$1 ")
                .replace("*", ".*")
                .replace("{name}", truck.replace("@fleet", "")));
    Map<String, String> all = entriesOf(A);
    all.keySet().removeIf(key -> !pattern.matcher(key).matches());
    return all;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "read:maps/jobs/* write:maps/jobs/{name}/*",
        "read:maps/*/* write:maps/stops/* write:maps/{name}/*",
        "write:maps/*/{name}/* read:maps/stops/*",
        "write:maps/jobs/*/{name} read:maps/jobs*/*/{name}/*",
        "read:maps/job*/a* read:maps/*s/*b read:maps/jobs/*a*a* write:maps/jobs/a/b read:maps/stops/b"
      })
  void eachFormOfGrantGivesExactlyItsKeysAndTheirDigests(String grants) {
    rights = restricted(grants);
    start(A);
    Random random = new Random(1);
    changeAtRandom(random);
    List<String> trucks = startTrucks(11, truck -> {});
    List<FeedMessage.Opened> answers = sent(A, FeedMessage.Opened.class);
    for (int round = 0; round < 2; round++) {
      changeAtRandom(random);
      swarm.advance(ofSeconds(5));
      trucks.forEach(truck -> assertEquals(granted(grants, truck), entriesOf(truck), truck));
      answers.clear();
      change(rights.restrict(TRUCK, "tag:t" + round));
      swarm.advance(ofSeconds(1));
      assertEquals(List.of(0), answers.stream().map(answer -> answer.differing().size()).toList());
    }
  }

  private void changeAtRandom(Random random) {
    List<String> segments = List.of("a", "b", "aa", "truck1", "truck2", "truck10", "truck11");
    for (int i = 0; i < 800; i++) {
      var map = map(A, MAPS.get(random.nextInt(MAPS.size())));
      String key =
          random
              .ints(random.nextInt(1, 4), 0, segments.size())
              .mapToObj(segments::get)
              .collect(Collectors.joining("/"));
      var unused = random.nextInt(4) == 0 ? map.remove(key) : map.put(key, "v" + i);
      swarm.advance(Duration.ofNanos(500_000));
    }
  }

  @Test
  void anImportIsSentInStepsAndEndsNoFeed() {
    start(A);
    List<String> trucks = startTrucks(40, truck -> {});
    swarm.advance(ofSeconds(5));
    Map<Duration, Integer> messages = new HashMap<>();
    worldOf(swarm)
        .requireProcess(A)
        .lose((to, message) -> {
          assertFalse(message instanceof FeedMessage.Offer);
          if (message instanceof FeedMessage.Values values) {
            messages.merge(swarm.elapsed(), values.items().size(), Integer::sum);
          }
          return false;
        });
    putMany("limits", "k", 30_000, "v");
    swarm.advance(ofMillis(60));
    trucks.stream().skip(1).forEach(swarm::kill);
    swarm.advance(ofSeconds(20));
    assertEquals(30_000, map(TRUCK, "limits").size());
    assertTrue(Collections.max(messages.values()) <= 5_000);
  }

  @Test
  void theSlicesOfALargeStoreAreNoBusyLoop() {
    rights = restricted("write:maps/limit*/*");
    start(A);
    IntStream.range(0, 15).forEach(i -> putMany("limits", i + "/", 10_000, "v"));
    startTrucks(1, truck -> swarm.link(truck).rate(64_000));
    swarm.advance(ofSeconds(3));
    assertEquals(Optional.of("v"), map(TRUCK, "limits").get("0/0"));
  }

  @Test
  void writesWaitForNoComparisonOfOtherLeaves() {
    start(A);
    putMany("limits", "k", 20_000, "v");
    for (String truck : startTrucks(40, truck -> swarm.link(truck).rate(200_000))) {
      put(truck, "own", truck, "here");
    }
    swarm.advance(ofSeconds(2));
    assertEquals(40, map(A, "own").size());
  }

  @Test
  void ownAndCommonKeysArriveInTheOrderOfTheirWrites() {
    start(A, TRUCK);
    List<FeedMessage.Values> sent = sent(A, FeedMessage.Values.class);
    for (String value : List.of("1", "2")) {
      sent.clear();
      put(A, "limits", "turn", value); // All that follows shares the next turn.
      swarm.advance(ofMillis(10));
      put(A, "own", "begun", value);
      putMany("limits", "k", 600, value);
      put(A, "own", "complete", value);
      swarm.advance(ofSeconds(5));
      List<String> keys = keysOf(sent);
      assertEquals(List.of(1, 602), List.of(keys.indexOf("begun"), keys.indexOf("complete")));
    }
  }

  @Test
  void behindAnImportChangesKeepTheOrderOfTheirIntervals() {
    start(A);
    startTrucks(1, truck -> swarm.link(truck).rate(16_000));
    List<FeedMessage.Values> sent = sent(A, FeedMessage.Values.class);
    for (String value : List.of("1", "2")) {
      put(A, "limits", "old", value);
      settle();
      sent.clear();
      for (Runnable step :
          List.<Runnable>of(
              () -> putMany("limits", "a", 3_000, value),
              () -> put(A, "limits", "order", "wrong"),
              () -> putMany("limits", "b", 300, value),
              () -> put(A, "limits", "order", value),
              () -> join(map(A, "limits").remove("old")))) {
        step.run();
        swarm.advance(ofMillis(1_500));
      }
      swarm.advance(ofMinutes(2));
      List<String> keys = keysOf(sent);
      assertEquals(List.of(3_000, 3_301), List.of(keys.indexOf("order"), keys.indexOf("old")));
      assertEquals(Optional.of(value), map(TRUCK, "limits").get("order"));
    }
  }

  private static List<String> keysOf(List<FeedMessage.Values> sent) {
    return sent.stream()
        .flatMap(values -> values.items().stream())
        .map(item -> requireNonNull(SharedKey.of(item.key())).key())
        .toList();
  }

  @Test
  void aKeyThatChangesAllTheTimeReachesALeafThatNeverCatchesUp() {
    start(A);
    startTrucks(1, truck -> swarm.link(truck).rate(64_000));
    Set<Optional<String>> seen = new HashSet<>();
    for (int i = 0; i < 120; i++) {
      putMany("limits", i % 4 + "/", 200, "v" + i);
      put(A, "limits", "hot", "v" + i);
      swarm.advance(ofMillis(500));
      seen.add(map(TRUCK, "limits").get("hot"));
    }
    assertTrue(seen.size() >= 4, seen::toString);
  }
}
