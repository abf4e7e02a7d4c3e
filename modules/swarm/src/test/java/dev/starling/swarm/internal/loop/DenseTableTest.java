package dev.starling.swarm.internal.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class DenseTableTest {
  private final DenseTable<Integer> table = new DenseTable<>();

  /** All these texts have the same hash code. */
  private static String colliding(int number) {
    return Integer.toBinaryString(number | (1 << 12)).replace("0", "Aa").replace("1", "BB");
  }

  @Test
  void agreesWithAHashMapWhileItGrowsAndShrinks() {
    Map<String, Integer> model = new HashMap<>();
    Random random = new Random(1);
    for (int removedPercent : List.of(0, 50, 100, 10, 95, 50)) {
      for (int step = 0; step < 30_000; step++) {
        int number = random.nextInt(3_000);
        String id = number < 500 ? colliding(number) : "key-" + number;
        assertEquals(model.get(id), table.get(id));
        if (random.nextInt(100) < removedPercent) {
          assertEquals(model.remove(id), table.set(id, null));
        } else {
          assertEquals(model.put(id, step), table.set(id, step));
        }
        assertEquals(model.size(), table.size());
      }
      Map<String, Integer> listed = new HashMap<>();
      table.forEach((id, value) -> assertNull(listed.put(id, value)));
      assertEquals(model, listed);
    }
  }

  @Test
  void aReaderSeesEachFinishedWriteWhileGenerationsChange() {
    AtomicInteger written = new AtomicInteger();
    table.set("latest", 0);
    CompletableFuture<Void> writer =
        CompletableFuture.runAsync(() -> {
          for (int i = 1; i <= 300_000; i++) {
            table.set("key-" + i, i);
            table.set("key-" + (i - 20), null);
            table.set("latest", i);
            written.set(i);
          }
        });
    do {
      int least = written.get();
      Integer latest = table.get("latest");
      assertTrue(latest != null && latest >= least);
      Integer next = table.get("key-" + (least + 1));
      assertTrue(next == null || next == least + 1);
    } while (!writer.isDone());
    writer.join();
  }
}
