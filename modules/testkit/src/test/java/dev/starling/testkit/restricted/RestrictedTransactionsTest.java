package dev.starling.testkit.restricted;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.Rights;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.slice.Slices;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.support.RestrictedFleet;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A restricted leaf that has caught up shows the keys of a transaction together. */
@Tag("slow")
class RestrictedTransactionsTest extends RestrictedFleet {
  private static final int KEYS = 60;

  private void writeAll(String name, int seed) {
    swarm
        .node(A)
        .transact(tx -> {
          IntStream.range(0, KEYS)
              .forEach(i -> tx.put(map(A, name), "k" + i, text(seed + i, 4_000)));
          return 0;
        });
  }

  /** Random text, which no link can compress. */
  private static String text(int seed, int characters) {
    byte[] bytes = new byte[characters / 2];
    new SplittableRandom(seed).nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  /** Each turn has several messages, and further transactions come while it is sent. */
  @ParameterizedTest
  @CsvSource({"60, 2000", "600, 100"})
  void moneyIsNeverInFlight(int accounts, int characters) {
    start(A, TRUCK);
    swarm.link(A, TRUCK).roundTrip(ofMillis(60)).rate(2_000_000);
    SharedMap<String, String> bank = map(A, "limits");
    IntStream.range(0, accounts).forEach(i -> bank.put("k" + i, "1 " + text(i, characters)));
    settle();
    List<FeedMessage.Values> messages = sent(A, FeedMessage.Values.class);
    SplittableRandom random = new SplittableRandom(1);
    Set<Map<String, String>> states = new HashSet<>();
    for (int step = 0; step < 400; step++) {
      int first = random.nextInt(accounts);
      int distance = 1 + random.nextInt(accounts / 4);
      var _ =
          swarm
              .node(A)
              .transactAsync(tx -> {
                for (int i = 0; i < 3; i++) {
                  String from = "k" + (first + i) % accounts;
                  String to = "k" + (first + i + distance) % accounts;
                  int amount = tx.remove(bank, from).map(this::amount).orElse(0);
                  amount += tx.get(bank, to).map(this::amount).orElse(0);
                  tx.put(bank, to, amount + " " + text(first + i, characters));
                  if (i > 0) {
                    tx.put(bank, from, "0 " + text(-first - i, characters));
                  }
                }
                return 0;
              });
      swarm.advance(ofMillis(10));
      Map<String, String> shown = map(TRUCK, "limits").entries();
      assertEquals(accounts, shown.values().stream().mapToInt(this::amount).sum(), "step " + step);
      states.add(shown);
    }
    assertTrue(states.size() > 2, "the leaf follows");
    assertTrue(messages.stream().anyMatch(FeedMessage.Values::more), "a turn has several messages");
    settle();
    assertMap(bank.entries(), "limits", TRUCK);
  }

  /** A transaction comes while a turn of plain writes is under way, which may have its key. */
  @ParameterizedTest
  @CsvSource({"true", "false"})
  void aTransactionIsWholeBesideBurstsOfPlainWrites(boolean opensAccounts) {
    start(A, TRUCK);
    swarm.link(A, TRUCK).roundTrip(ofMillis(60)).rate(1_000_000);
    SharedMap<String, String> bank = map(A, "limits");
    var _ = bank.put("bank", "1000 ");
    settle();
    for (int round = 0; round < 12; round++) {
      String account = opensAccounts ? "k" + round : "k";
      for (int i = 0; i < 80; i++) {
        var _ = bank.put("noise" + i, "0 " + text(round * 80 + i, 4_000));
      }
      if (opensAccounts) {
        var _ = bank.put(account, "0 ");
      }
      swarm.advance(ofMillis(100L * round));
      String padding = " " + text(round, 4_000);
      swarm
          .node(A)
          .transact(tx -> {
            tx.put(bank, "bank", amount(tx.get(bank, "bank").orElseThrow()) - 20 + padding);
            for (int i = 0; i < 20; i++) {
              String to = i == 0 ? account : "other" + i;
              tx.put(bank, to, tx.get(bank, to).map(this::amount).orElse(0) + 1 + padding);
            }
            return 0;
          });
      for (int step = 0; step < 250; step++) {
        swarm.advance(ofMillis(20));
        int sum = map(TRUCK, "limits").entries().values().stream().mapToInt(this::amount).sum();
        assertEquals(1_000, sum, "round " + round);
      }
    }
    assertMap(bank.entries(), "limits", TRUCK);
  }

  /** Small slices stand for an import of many thousand keys, here for another leaf. */
  @Test
  void aTransactionIsWholeThatTheBaseLogsBehindAnImport() {
    worldOf(swarm).setSlices(new Slices(1, 1));
    rights =
        Rights.parse(
            """
            base@* all
            truck1@fleet restricted read:maps/limits/*
            truck2@fleet restricted read:maps/routes/*
            unlisted refuse\
            """);
    start(A, TRUCK, "truck2@fleet");
    swarm.link(A, TRUCK).roundTrip(ofMillis(20)).rate(1_000_000);
    SharedMap<String, String> bank = map(A, "limits");
    IntStream.range(0, KEYS).forEach(i -> bank.put("k" + i, "0 " + text(i, 4_000)));
    assertTrue(swarm.advanceUntil(() -> map(TRUCK, "limits").size() > 5, ofSeconds(5)));
    var _ = map(A, "routes").put("first", "The next round follows after 100 ms.");
    swarm.advance(ofMillis(10));
    IntStream.range(0, 3_000).forEach(i -> map(A, "routes").put("r" + i, "road"));
    swarm.advance(ofMillis(20));
    swarm
        .node(A)
        .transact(tx -> {
          IntStream.range(0, KEYS)
              .forEach(i -> tx.put(bank, "k" + i, (i == 0 ? 1 - KEYS : 1) + " " + text(-i, 4_000)));
          return 0;
        });
    assertTrue(map(TRUCK, "limits").size() < KEYS / 2, "the turn is open");
    for (int step = 0; step < 250; step++) {
      swarm.advance(ofMillis(20));
      int sum = map(TRUCK, "limits").entries().values().stream().mapToInt(this::amount).sum();
      assertEquals(0, sum, "step " + step);
    }
    assertMap(bank.entries(), "limits", TRUCK);
  }

  private int amount(String value) {
    return Integer.parseInt(value.substring(0, value.indexOf(' ')));
  }

  @Test
  void aLeafThatLagsGetsTheKeysOneByOne() {
    start(A, TRUCK);
    swarm.link(A, TRUCK).roundTrip(ofMillis(200)).rate(30_000);
    settle();
    writeAll("limits", 0);
    swarm.advance(ofSeconds(15));
    int shown = map(TRUCK, "limits").size();
    assertTrue(shown > 0 && shown < KEYS, shown + " keys");
    swarm.advance(ofMinutes(2));
    assertMap(map(A, "limits").entries(), "limits", TRUCK);
  }

  /** The writes of the leaf also make the rest of the turn needless, which must still end. */
  @Test
  void aValueThatWaitsReplacesNoLaterWriteOfTheLeaf() {
    start(A, TRUCK);
    swarm.link(A, TRUCK).roundTrip(ofMillis(60)).rate(400_000);
    for (int delayMillis = 200; delayMillis < 1_500; delayMillis += 400) {
      var _ = map(A, "limits").put("first", "at " + delayMillis);
      writeAll("own", delayMillis);
      swarm.advance(ofMillis(delayMillis));
      var atOnce = map(TRUCK, "own").withAck(Ack.ONE);
      IntStream.range(0, KEYS).forEach(i -> atOnce.put("k" + i, "truck"));
      for (int step = 0; step < 100; step++) {
        swarm.advance(ofMillis(50));
        assertEquals(Set.of("truck"), Set.copyOf(map(TRUCK, "own").entries().values()));
      }
      assertMap(map(A, "own").entries(), "own", TRUCK);
      assertMap(Map.of("first", "at " + delayMillis), "limits", TRUCK);
    }
  }
}
