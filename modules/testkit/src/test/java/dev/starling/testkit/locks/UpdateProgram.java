package dev.starling.testkit.locks;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OverlayException;
import dev.starling.swarm.Lease;
import dev.starling.swarm.NamedLock;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The program of one process in an {@link UpdateScenario}. It uses only the public API. */
final class UpdateProgram {
  static final List<String> DUTIES = List.of("lock", "rare lock", "shard", "job");
  static final int KEYS = 3;

  private final String name;
  private final Swarm node;
  private final SplittableRandom random;
  private final UpdateChecker checker;
  private final SharedMap<String, Integer> map;
  private final List<Holding> holdings = new CopyOnWriteArrayList<>();
  private final Map<String, CompletableFuture<Lease>> requests = new HashMap<>();

  UpdateProgram(String name, Swarm node, SplittableRandom random, UpdateChecker checker) {
    this.name = name;
    this.node = node;
    this.random = random;
    this.checker = checker;
    this.map = node.map("m", String.class, Integer.class);
    node.singleton(
        "shard",
        term -> holdings.add(new Holding("shard", map.guardedBy(term), term::isCurrent, null)));
    node.topology()
        .whileCommander(
            term -> holdings.add(new Holding("job", map.guardedBy(term), term::isCurrent, null)));
  }

  /** Returns whether it has read a value under a duty, and not written yet. */
  boolean isUpdating(String duty) {
    return holdings.stream()
        .anyMatch(
            each -> each.duty.equals(duty) && each.key != null && each.current.getAsBoolean());
  }

  void step() {
    ask("lock", 10);
    ask("rare lock", 300);
    holdings.forEach(Holding::step);
  }

  private void ask(String lock, int meanSteps) {
    CompletableFuture<Lease> request = requests.get(lock);
    if (request == null && random.nextInt(meanSteps) == 0) {
      Duration wait = Duration.ofSeconds(random.nextInt(4) == 0 ? 1 : 600);
      NamedLock named =
          random.nextInt(5) == 0 ? node.lock(lock).atMost(Duration.ofSeconds(4)) : node.lock(lock);
      requests.put(lock, named.acquireAsync(wait));
    } else if (request != null && request.isDone()) {
      requests.remove(lock);
      if (!request.isCompletedExceptionally()) {
        Lease lease = request.join();
        holdings.add(new Holding(lock, map.guardedBy(lease), lease::isCurrent, lease));
      }
    }
  }

  void readAll() {
    for (String duty : DUTIES) {
      for (int i = 0; i < KEYS; i++) {
        checker.read(name, duty + i, map.get(duty + i).orElse(0));
      }
    }
  }

  /** Reads in one step and writes in a later one, whatever has happened to its lease meanwhile. */
  private final class Holding {
    private final String duty;
    private final SharedMap<String, Integer> guarded;
    private final BooleanSupplier current;
    private final @Nullable Lease lease;
    private final List<Integer> written = new ArrayList<>();
    private @Nullable String key;
    private int read;

    Holding(
        String duty,
        SharedMap<String, Integer> guarded,
        BooleanSupplier current,
        @Nullable Lease lease) {
      this.duty = duty;
      this.guarded = guarded;
      this.current = current;
      this.lease = lease;
    }

    void step() {
      if (key != null) {
        if (random.nextInt(lease == null ? 10 : 2) == 0) {
          write(key);
          key = null;
        }
      } else if (current.getAsBoolean()
          && (lease == null || written.isEmpty() || random.nextInt(3) == 0)) {
        key = duty + (random.nextInt(20) == 0 ? KEYS - 1 : random.nextInt(KEYS - 1));
        read = map.get(key).orElse(0);
        checker.read(name, key, read);
      } else {
        holdings.remove(this);
        if (lease != null) {
          release(lease);
        }
      }
    }

    private void write(String to) {
      boolean late = !current.getAsBoolean();
      int value = checker.write(name, to, read, late);
      Ack ack = random.nextBoolean() ? Ack.MAJORITY : Ack.LOCAL;
      if (!late) {
        written.add(value);
      }
      var unused =
          guarded
              .withAck(ack)
              .put(to, value)
              .whenComplete((done, failure) -> {
                if (failure == null && ack == Ack.MAJORITY && current.getAsBoolean()) {
                  checker.confirm(value);
                } else if (failure instanceof OverlayException && !current.getAsBoolean()) {
                  checker.excuse(value, UpdateChecker.Excuse.REFUSED);
                }
              });
    }

    private void release(Lease held) {
      var unused = held.closeAsync();
      var unusedToo =
          held.handedOver()
              .thenAccept(safe ->
                  written.forEach(
                      safe
                          ? checker::confirm
                          : value -> checker.excuse(value, UpdateChecker.Excuse.TOLD)));
    }
  }
}
