package dev.starling.simulator.scenario;

import static dev.starling.simulator.check.KeyHistory.ABSENT;
import static dev.starling.simulator.check.KeyHistory.SAME;

import dev.starling.core.api.Ack;
import dev.starling.core.api.LockException;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.OverlayException;
import dev.starling.simulator.check.KeyHistory;
import dev.starling.swarm.AsyncMap;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SwarmException;
import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/** Makes random atomic calls, and keeps the record of what they were told. */
final class AtomicCallers {
  static final int KEYS = 10;

  /** The entries of this key expire. */
  private static final int EXPIRING = 0;

  private static final Duration TTL = Duration.ofSeconds(6);
  private static final Duration WAIT = Duration.ofSeconds(12);

  final Map<String, Integer> counts = new TreeMap<>();
  private final VirtualSwarm swarm;
  private final SplittableRandom random;
  private final List<KeyHistory> histories = new ArrayList<>();
  private final List<String> errors = new ArrayList<>();

  /** The last value that any caller has seen of each key, so that comparisons often match. */
  private final int[] recent = new int[KEYS];

  private int numbers;
  private int open;

  AtomicCallers(VirtualSwarm swarm, SplittableRandom random, boolean rightClocks) {
    this.swarm = swarm;
    this.random = random;
    long life = rightClocks ? TTL.toMillis() - 10 : 0;
    for (int key = 0; key < KEYS; key++) {
      histories.add(
          new KeyHistory(
              () -> swarm.elapsed().toMillis(), key == EXPIRING ? life : Long.MAX_VALUE));
    }
  }

  SharedMap<Integer, Integer> map(String node) {
    return swarm.node(node).map("m", Integer.class, Integer.class);
  }

  /** Notes each value that a process shows from now on. */
  void watch(String node) {
    var unused =
        map(node)
            .watch(change -> {
              if (change.key() < KEYS && !change.isRemoval()) {
                histories.get(change.key()).handleShown(change.after());
              }
            });
  }

  void look(String node) {
    for (int key = 0; key < KEYS; key++) {
      map(node).get(key).ifPresent(histories.get(key)::handleShown);
    }
  }

  private AsyncMap<Integer, Integer> calls(String node, int key) {
    return (key == EXPIRING ? map(node).expireAfterWrite(TTL) : map(node)).async(WAIT);
  }

  void callAny(String node, int key) {
    switch (random.nextInt(12)) {
      case 0, 1, 2 -> update(node, key);
      case 3, 4, 5 -> putIfAbsent(node, key);
      case 6, 7 -> take(node, key);
      case 8 -> compare(node, key, ++numbers);
      case 9 -> compare(node, key, ABSENT);
      default -> read(node, key);
    }
  }

  /** Some functions throw, which tells their callers what they have read. */
  void update(String node, int key) {
    int number = ++numbers;
    boolean refuses = random.nextInt(8) == 0;
    KeyHistory.Call call = histories.get(key).begin(node + " updates to " + number);
    List<Integer> met = new ArrayList<>();
    CompletionStage<Integer> stage =
        calls(node, key)
            .update(
                key,
                old -> {
                  if (!met.isEmpty()) {
                    errors.add("the function of " + call + " runs twice");
                  }
                  met.add(old.orElse(ABSENT));
                  if (refuses) {
                    throw new ArithmeticException();
                  }
                  call.changing(is(met.get(0)), number);
                  return number;
                });
    follow(
        call,
        stage.exceptionally(why -> cause(why) instanceof ArithmeticException ? SAME : rethrow(why)),
        left -> {
          call.succeed(is(met.get(0)), left, met.get(0) + (refuses ? ", and throws" : ""));
          recent[key] = refuses ? met.get(0) : number;
        });
  }

  private void putIfAbsent(String node, int key) {
    int number = ++numbers;
    KeyHistory.Call call = histories.get(key).begin(node + " claims with " + number);
    follow(
        call.changing(is(ABSENT), number),
        calls(node, key).putIfAbsent(key, number),
        old -> {
          call.succeed(is(old.orElse(ABSENT)), old.isEmpty() ? number : SAME, old);
          recent[key] = old.orElse(number);
        });
  }

  private void take(String node, int key) {
    KeyHistory.Call call = histories.get(key).begin(node + " takes");
    follow(
        call.changing(is(ABSENT).negate(), ABSENT),
        calls(node, key).take(key),
        old -> call.succeed(is(old.orElse(ABSENT)), old.isEmpty() ? SAME : ABSENT, old));
  }

  private void compare(String node, int key, int next) {
    int expected = Math.max(1, recent[key]);
    KeyHistory.Call call = histories.get(key).begin(node + " changes " + expected + " to " + next);
    follow(
        call.changing(is(expected), next),
        next == ABSENT
            ? calls(node, key).remove(key, expected)
            : calls(node, key).replace(key, expected, next),
        done ->
            call.succeed(done ? is(expected) : is(expected).negate(), done ? next : SAME, done));
  }

  void read(String node, int key) {
    KeyHistory.Call call = histories.get(key).begin(node + " reads");
    follow(
        call,
        calls(node, key).getLatest(key),
        value -> {
          call.succeed(is(value.orElse(ABSENT)), SAME, value);
          recent[key] = value.orElse(ABSENT);
        });
  }

  /** Writes a new key to a majority, and reads it on another node as soon as that has succeeded. */
  void putAndRead(String writer, String reader) {
    int key = KEYS + ++numbers;
    var unused =
        map(writer)
            .withAck(Ack.MAJORITY)
            .put(key, key)
            .thenCompose(done -> map(reader).async(WAIT).getLatest(key))
            .whenComplete((value, failure) -> {
              if (failure == null && value.isEmpty()) {
                errors.add(reader + " misses the confirmed put of " + writer);
              }
            });
  }

  private static IntPredicate is(int value) {
    return present -> present == value;
  }

  private static Throwable cause(Throwable failure) {
    return failure instanceof CompletionException ? failure.getCause() : failure;
  }

  private static int rethrow(Throwable failure) {
    throw new CompletionException(cause(failure));
  }

  private <T> void follow(KeyHistory.Call call, CompletionStage<T> stage, Consumer<T> success) {
    open++;
    var unused =
        stage.whenComplete((result, failure) -> {
          open--;
          Throwable why = failure == null ? null : cause(failure);
          if (why == null) {
            success.accept(result);
          } else if (why instanceof LockException
              || why instanceof OverlayException
              || why instanceof SwarmException) {
            call.fail();
          } else if (!(why instanceof OutcomeUnknownException)) {
            errors.add(call + " throws " + why);
          }
          counts.merge(why == null ? "confirmed" : why.getClass().getSimpleName(), 1, Integer::sum);
        });
  }

  boolean isIdle() {
    return open == 0;
  }

  int confirmed() {
    return counts.getOrDefault("confirmed", 0);
  }

  List<String> violations() {
    List<String> all = new ArrayList<>(errors);
    for (int key = 0; key < KEYS; key++) {
      String violation = histories.get(key).violation();
      if (violation != null) {
        all.add("key " + key + ": " + violation);
      }
    }
    return all;
  }
}
