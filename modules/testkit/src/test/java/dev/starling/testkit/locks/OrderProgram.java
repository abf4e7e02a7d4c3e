package dev.starling.testkit.locks;

import dev.starling.core.api.OverlayException;
import dev.starling.swarm.Lease;
import dev.starling.swarm.NamedLock;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.locks.SequentialMap.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Reads, writes and removes orders under one lock, and some of them without it. */
final class OrderProgram {
  static final String LOCK = "orders";

  /** Plain writers leave the first one alone. */
  private static final List<String> KEYS = List.of("own", "common", "other");

  private static final int BY_HOLDER = -1;

  private final String name;
  private final Swarm node;
  private final SplittableRandom random;
  private final OrderBook book;
  private final SharedMap<String, Integer> map;
  private @Nullable CompletableFuture<Lease> request;
  private @Nullable Holding holding;

  /** The lock that it must take next, and keep until {@link #letGo}. */
  private @Nullable NamedLock toKeep;

  private boolean keeps;

  OrderProgram(String name, Swarm node, SplittableRandom random, OrderBook book) {
    this.name = name;
    this.node = node;
    this.random = random;
    this.book = book;
    this.map = node.map("orders", String.class, Integer.class);
  }

  void keepNext(Duration atMost) {
    toKeep = node.lock(LOCK).atMost(atMost);
  }

  /** Returns the holder that {@link #keepNext} has asked for; null until it has begun. */
  SequentialMap.@Nullable Holder keeper() {
    return keeps && holding != null ? holding.holder : null;
  }

  void letGo() {
    toKeep = null;
    keeps = false;
  }

  boolean hasHolderWon(String race) {
    return get(race) == BY_HOLDER;
  }

  void step() {
    if (random.nextInt(40) == 0) {
      expectSuccess(map.put(book.openRace(name), 1));
    } else if (random.nextInt(40) == 0) {
      expectSuccess(change(map, KEYS.get(random.nextInt(1, KEYS.size())), null, false));
    }
    if (holding != null) {
      holding.step();
    } else if (request == null && random.nextInt(8) == 0) {
      keeps = toKeep != null;
      request = (toKeep == null ? node.lock(LOCK) : toKeep).acquireAsync(Duration.ofMinutes(10));
    } else if (request != null && request.isDone()) {
      holding = request.isCompletedExceptionally() ? null : new Holding(request.join());
      request = null;
    }
  }

  private void expectSuccess(CompletionStage<?> plain) {
    var unused =
        plain.whenComplete((done, failure) -> {
          if (isRefusal(failure)) {
            book.report("a plain write is refused: " + failure);
          }
        });
  }

  private static boolean isRefusal(@Nullable Throwable failure) {
    return failure instanceof OverlayException why
        && why.reason() == OverlayException.Reason.NOT_ALLOWED;
  }

  private int get(String key) {
    return map.get(key).orElse(SequentialMap.ABSENT);
  }

  private CompletionStage<?> change(
      SharedMap<String, Integer> view,
      String key,
      SequentialMap.@Nullable Holder by,
      boolean late) {
    Kind kind = random.nextInt(3) == 0 ? Kind.REMOVE : Kind.PUT;
    SequentialMap.Step step = book.history.add(kind, key, by, get(key), late);
    CompletionStage<?> write = kind == Kind.PUT ? view.put(key, step.number()) : view.remove(key);
    var unused =
        write.whenComplete((done, failure) -> {
          if (isRefusal(failure)) {
            book.history.refuse(step);
          }
        });
    return write;
  }

  /** Makes one more change after its lease has ended, as a holder that was suspended. */
  private final class Holding {
    private final Lease lease;
    private final SequentialMap.Holder holder;
    private final boolean onlyReads = !keeps && random.nextInt(3) == 0;

    /** The orders that it has seen after its lease had ended. */
    private final Set<String> outlived = new TreeSet<>();

    Holding(Lease lease) {
      this.lease = lease;
      this.holder = new SequentialMap.Holder(lease.token());
    }

    void step() {
      boolean late = !lease.isCurrent();
      if (late && keeps) {
        KEYS.forEach(this::reviveIfRemoved);
        return;
      }
      if (keeps && random.nextInt(5) > 0) {
        return;
      }
      KEYS.forEach(key -> book.history.add(Kind.READ, key, holder, get(key), late));
      if (!onlyReads) {
        write(late);
      }
      if (late || (!keeps && random.nextBoolean())) {
        holding = null;
        var unused = lease.closeAsync();
        var unusedToo = lease.handedOver().thenAccept(safe -> holder.confirmed = safe);
      }
    }

    private void write(boolean late) {
      SharedMap<String, Integer> guarded = map.guardedBy(lease);
      var unused = change(guarded, KEYS.get(random.nextInt(KEYS.size())), holder, late);
      if (!late && !book.wrongClocks.contains(name)) {
        for (String race : book.joinRaces(holder, key -> get(key) != SequentialMap.ABSENT)) {
          var unusedToo = guarded.put(race, BY_HOLDER);
        }
      }
    }

    private void reviveIfRemoved(String key) {
      if (get(key) != SequentialMap.ABSENT) {
        outlived.add(key);
      } else if (outlived.remove(key)) {
        SequentialMap.Step step =
            book.history.add(Kind.PUT, key, holder, SequentialMap.ABSENT, true);
        book.history.refuse(step);
        var unused =
            map.guardedBy(lease)
                .put(key, step.number())
                .thenRun(() -> book.report("a late write revives an order: " + step));
      }
    }
  }
}
