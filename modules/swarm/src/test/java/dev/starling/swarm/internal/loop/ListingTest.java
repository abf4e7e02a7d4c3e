package dev.starling.swarm.internal.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Changes before, within and after the scan of a listing. */
class ListingTest {
  private static final String ID = SharedKey.prefix(SharedKind.MAP, "m");

  @Test
  void itShowsTheEntriesOfItsBeginning() {
    for (int seed = 0; seed < 200; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      TextTable<Value.Dictionary> table = new TextTable<>(ID);
      change(table, random, (_, _) -> {});
      List<Map.Entry<String, Value.Dictionary>> expected =
          table.keys().keySet().stream()
              .filter(key -> key.startsWith("1"))
              .map(key -> Map.entry(key, table.get(key)))
              .toList();

      Listing listing = new Listing(SharedKind.MAP, "m", "1");
      change(table, random, listing::handleChange);
      listing.scan(table, true);
      change(table, random, listing::handleChange);

      assertEquals(expected, listing.entries().toList());
      assertEquals(expected.stream().map(Map.Entry::getKey).toList(), listing.keys().toList());
    }
  }

  private static void change(
      TextTable<Value.Dictionary> table,
      SplittableRandom random,
      BiConsumer<String, Value.@Nullable Dictionary> replaced) {
    for (int i = 0; i < 20; i++) {
      String id = ID + random.nextInt(25);
      Value.Dictionary value = new SharedEntry(Value.of(random.nextInt()), 0).toStored();
      replaced.accept(id, table.set(id, random.nextInt(3) == 0 ? null : value));
    }
  }
}
