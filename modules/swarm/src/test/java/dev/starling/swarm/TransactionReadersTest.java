package dev.starling.swarm;

import static java.time.Duration.ofMillis;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Quorum;
import dev.starling.erldist.support.Ports;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Another thread reads a real node while the keys of transactions enter its copy. */
@Tag("slow")
@Timeout(120)
class TransactionReadersTest {
  private static final int KEYS = 32;

  @Test
  void noReadShowsHalfOfATransaction() {
    try (Swarm node =
        Swarm.builder()
            .name("a@127.0.0.1")
            .cookie("transaction-readers")
            .epmdPort(Ports.free())
            .quorum(Quorum.ONE)
            .discoveryGrace(ofMillis(1))
            .start()) {
      SharedMap<Integer, Integer> same = node.map("same", Integer.class, Integer.class);
      SharedMap<Integer, Integer> moving = node.map("moving", Integer.class, Integer.class);
      AtomicBoolean ends = new AtomicBoolean();
      step(node, same, moving, 0);
      CompletableFuture<Set<String>> torn =
          CompletableFuture.supplyAsync(
              () -> lookUntil(ends, same, moving), task -> new Thread(task).start());
      try {
        IntStream.rangeClosed(1, 400).forEach(next -> step(node, same, moving, next));
      } finally {
        ends.set(true);
      }
      assertEquals(Set.of(), torn.join());
    }
  }

  /** Gives all keys of one map the same number, and replaces the keys of the other. */
  private static void step(
      Swarm node, SharedMap<Integer, Integer> same, SharedMap<Integer, Integer> moving, int next) {
    node.transact(tx -> {
      IntStream.range(0, KEYS).forEach(key -> tx.put(same, key, next));
      for (int i = 0; i < KEYS / 2; i++) {
        tx.remove(moving, (next - 1) * KEYS + i);
        tx.put(moving, next * KEYS + i, 0);
      }
      return next;
    });
  }

  private static Set<String> lookUntil(
      AtomicBoolean ends, SharedMap<Integer, Integer> same, SharedMap<Integer, Integer> moving) {
    Set<String> torn = new TreeSet<>();
    while (!ends.get()) {
      List<Map.Entry<Integer, Integer>> page = same.page(PageQuery.first(KEYS)).items();
      Map.of(
              "get", same.get(0).orElseThrow() > same.get(9).orElseThrow(),
              "entries", Set.copyOf(same.entries().values()).size() > 1,
              "page", page.stream().map(Map.Entry::getValue).distinct().count() > 1,
              "values", Set.copyOf(same.asMap().values()).size() > 1,
              "keySet", List.copyOf(moving.asMap().keySet()).size() != KEYS / 2,
              "keys", moving.entries().size() != KEYS / 2,
              "size", moving.size() != KEYS / 2)
          .forEach((read, isTorn) -> torn.addAll(isTorn ? Set.of(read) : Set.of()));
    }
    return torn;
  }
}
