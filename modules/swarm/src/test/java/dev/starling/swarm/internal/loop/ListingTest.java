package dev.starling.swarm.internal.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Changes before, within and after a listing. */
class ListingTest {
  private static final String ID = "m/";
  private final TextTable<Object> table = new TextTable<>(ID);

  @Test
  void itShowsTheEntriesOfItsBeginning() {
    for (int seed = 0; seed < 500; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      change(random);
      List<Map.Entry<String, Object>> expected =
          table.keys().keySet().stream()
              .filter(key -> key.startsWith("1"))
              .map(key -> Map.entry(key, table.get(key)))
              .toList();

      Listing<Object> listing = table.list();
      change(random);
      List<Map.Entry<String, Object>> found = new ArrayList<>();
      for (var each = listing.entries("1").iterator(); each.hasNext(); change(random)) {
        found.add(each.next());
      }
      assertEquals(expected, found);
    }
  }

  private void change(SplittableRandom random) {
    for (int left = random.nextInt(40); left > 0; left--) {
      table.set(ID + random.nextInt(25), random.nextInt(3) == 0 ? null : random.nextInt());
    }
  }

  @Test
  void aWriterOnAnotherThreadNeverShowsHalfOfAStep() throws InterruptedException {
    table.set(ID + 0, 0);
    Thread writer =
        Thread.ofPlatform()
            .start(() -> {
              for (int step = 1; step < 200_000; step++) {
                synchronized (ID) {
                  table.set(ID + (step - 1) % 50, null);
                  table.set(ID + step % 50, step);
                }
              }
            });
    while (!writer.join(Duration.ZERO)) {
      Listing<Object> listing;
      synchronized (ID) {
        listing = table.list();
      }
      assertEquals(1, listing.entries("").toList().size());
    }
  }

  /** A pass over all entries for each would take minutes. */
  @Test
  @Timeout(30)
  void aLoopMayTakeTheFirstEntryAgainAndAgain() {
    for (int i = 100_000; i < 200_000; i++) {
      table.set(ID + i, i);
    }
    for (int i = 100_000; i < 200_000; i++) {
      assertEquals(Map.entry("" + i, i), table.list().entries("").iterator().next());
      table.set(ID + i, null);
    }
  }

  @Test
  void aListingThatNobodyContinuesKeepsFewLaterValues() {
    table.set(ID + "a", 1);
    table.set(ID + "b", 2);
    Iterator<Map.Entry<String, Object>> entries = table.list().entries("").iterator();
    entries.next();
    List<WeakReference<Object>> later = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      Object value = new Object();
      later.add(new WeakReference<>(value));
      table.set(ID + "b", value);
    }
    System.gc();
    assertTrue(later.stream().filter(value -> !value.refersTo(null)).count() < 100);
    assertEquals(Map.entry("b", 2), entries.next());
  }
}
