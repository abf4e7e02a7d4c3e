package dev.starling.core.slice;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SlicesTest {
  private static NavigableSet<String> names(int count) {
    return new TreeSet<>(IntStream.range(0, count).mapToObj(i -> "n" + i).toList());
  }

  @Test
  void aNameMapEqualsATreeMapAndKeepsItsEarlierVersions() {
    Random random = new Random(1);
    NameMap<Integer> map = NameMap.empty();
    SortedMap<String, Integer> model = new TreeMap<>();
    for (int i = 0; i < 3_000; i++) {
      String name = "n" + random.nextInt(200);
      NameMap<Integer> before = map;
      boolean removes = random.nextInt(3) == 0;
      map = map.with(name, removes ? null : i);
      assertEquals(model, before);
      if (removes) {
        model.remove(name);
      } else {
        model.put(name, i);
      }
      assertEquals(List.copyOf(model.values()), map.toList());
    }
    assertEquals(List.copyOf(model.entrySet()), List.copyOf(map.entrySet()));
    assertEquals(model.subMap("n1", "n5"), map.subMap("n1", "n5"));
  }

  @Test
  void sortedNamesDoNotMakeANameMapTooDeepForTheStack() {
    NavigableSet<String> names = names(30_000);
    for (Set<String> order : List.of(names, names.descendingSet())) {
      NameMap<String> map = NameMap.empty();
      for (String name : order) {
        map = map.with(name, name);
      }
      assertEquals(List.copyOf(names), map.toList());
    }
  }

  @Test
  void aListingReadsOnlyTheRowsThatHaveChanged() {
    Listing<String> listing = new Listing<>();
    List<Listing.Row> rows = names(100).stream().map(listing::add).toList();
    List<String> first = listing.read(name -> "old");
    for (int changed : List.of(3, 90)) {
      rows.subList(0, changed).forEach(Listing.Row::changed);
      listing.remove(rows.get(0));
      List<String> next = listing.read(name -> "new");
      assertEquals(Collections.nCopies(changed - 1, "new"), next.subList(0, changed - 1));
      assertEquals(
          Collections.nCopies(100 - changed, "old"), next.subList(changed - 1, next.size()));
    }
    assertEquals(Collections.nCopies(100, "old"), first);
  }

  @Test
  void aWalkThatIsStartedAgainFinishesItsRoundAndRepeatsIt() {
    Walk walk = new Walk(names(500), Slices.DEFAULT);
    walk.start();
    List<String> seen = new ArrayList<>(walk.next());
    assertEquals(Slices.DEFAULT.size(), seen.size());
    walk.start();
    for (int i = 0; i < 100; i++) {
      seen.addAll(walk.next());
    }
    assertFalse(walk.isRunning());
    assertEquals(Stream.concat(names(500).stream(), names(500).stream()).toList(), seen);
  }

  @Test
  void aFanoutTellsEachNodeTheNewsSinceItWasAddedOnceAndInOrder() {
    Fanout fanout = new Fanout(Slices.DEFAULT);
    names(500).forEach(fanout::add);
    for (int round = 0; round < 2; round++) {
      Map<String, String> told = new HashMap<>();
      fanout.announce(node -> told.merge(node, "a", String::concat));
      fanout.advance();
      assertEquals(Slices.DEFAULT.size(), told.size());
      fanout.add("late");
      fanout.announce(node -> told.merge(node, "b", String::concat));
      fanout.catchUp("n99");
      assertEquals("ab", told.get("n99"));
      fanout.finish();
      assertEquals("b", told.remove("late"));
      assertEquals(Collections.nCopies(500, "ab"), List.copyOf(told.values()));
      fanout.remove("late");
    }
  }

  @Test
  void tooManyWaitingNewsAreToldAtOnce() {
    Fanout fanout = new Fanout(Slices.DEFAULT);
    names(200).forEach(fanout::add);
    List<String> told = new ArrayList<>();
    for (int i = 0; i <= Fanout.MAX_WAITING; i++) {
      fanout.announce(told::add);
    }
    assertEquals(200 * (Fanout.MAX_WAITING + 1), told.size());
  }

  @Test
  void anAgendaKeepsItsOrderWhenTheClockWrapsAround() {
    Agenda agenda = new Agenda();
    agenda.put("late", Long.MAX_VALUE - 9);
    agenda.put("late", Long.MIN_VALUE + 1);
    agenda.put("early", Long.MAX_VALUE);
    assertEquals(List.of("early"), agenda.takeDue(Long.MIN_VALUE, Slices.DEFAULT));
    assertEquals(1, agenda.untilNextNanos(Long.MIN_VALUE));
  }
}
