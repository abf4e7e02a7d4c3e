package dev.starling.simulator.scenario;

import dev.starling.core.api.LockException;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.OverlayException;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.Transaction;
import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;

/**
 * A queue whose keys follow from its two counters. One call raises the tail and writes the entry
 * with that number. Another one raises the head, and moves that entry to the taken ones. Both
 * counters only grow, so the numbers that a call has left show its place in the order of all calls.
 */
final class Tickets {
  private static final Duration WAIT = Duration.ofSeconds(12);

  private static final class Call {
    final int id;
    final boolean takes;
    final long begin;
    long end = Long.MAX_VALUE;
    boolean failed;
    Ends left = new Ends(0, 0, false);

    Call(int id, boolean takes, long begin) {
      this.id = id;
      this.takes = takes;
      this.begin = begin;
    }
  }

  /** The counters after a call. One that adds has not read the head, and gives 0. */
  private record Ends(int head, int tail, boolean changed) {}

  private final VirtualSwarm swarm;
  private final SplittableRandom random;
  private final Map<String, Integer> counts;

  /** The name of the counters' map, which sorts before or after those of the entries. */
  private final String counters;

  private final List<Call> calls = new ArrayList<>();
  private final Set<String> errors = new TreeSet<>();
  private long time;
  private int open;

  Tickets(VirtualSwarm swarm, SplittableRandom random, Map<String, Integer> counts) {
    this.swarm = swarm;
    this.random = random;
    this.counts = counts;
    this.counters = random.nextBoolean() ? "counters" : "values";
  }

  private SharedMap<String, Integer> map(String node, String name) {
    return swarm.node(node).map(name, String.class, Integer.class);
  }

  /** Begins several calls at once, so that they run on each other's results. */
  void callSome(String node) {
    for (int i = random.nextInt(1, 5); i > 0; i--) {
      Call call = new Call(calls.size() + 1, random.nextBoolean(), ++time);
      calls.add(call);
      open++;
      var _ =
          swarm
              .node(node)
              .transactAsync(WAIT, tx -> call.takes ? take(tx, node, call) : add(tx, node, call))
              .whenComplete((left, failure) -> {
                open--;
                if (failure == null) {
                  call.left = left;
                  call.end = ++time;
                  counts.merge("tickets confirmed", 1, Integer::sum);
                } else {
                  handleFailure(call, failure);
                }
              });
    }
  }

  private void handleFailure(Call call, Throwable failure) {
    Throwable why = failure instanceof CompletionException ? failure.getCause() : failure;
    call.failed =
        why instanceof LockException
            || why instanceof OverlayException
            || why instanceof SwarmException;
    if (!call.failed && !(why instanceof OutcomeUnknownException)) {
      errors.add("call " + call.id + " of the queue throws " + why);
    }
  }

  private Ends add(Transaction tx, String node, Call call) {
    int tail = tx.get(map(node, counters), "tail").orElse(0) + 1;
    checkRun(tx.get(map(node, "tickets"), "" + tail).isEmpty());
    tx.put(map(node, counters), "tail", tail);
    tx.put(map(node, "tickets"), "" + tail, call.id);
    return new Ends(0, tail, true);
  }

  private Ends take(Transaction tx, String node, Call call) {
    int head = tx.get(map(node, counters), "head").orElse(0);
    int tail = tx.get(map(node, counters), "tail").orElse(0);
    var adder = tx.remove(map(node, "tickets"), "" + (head + 1));
    checkRun(head <= tail && adder.isPresent() == (head < tail));
    if (adder.isEmpty()) {
      return new Ends(head, tail, false);
    }
    tx.put(map(node, counters), "head", head + 1);
    tx.put(map(node, "taken"), (head + 1) + " from", adder.get());
    tx.put(map(node, "taken"), (head + 1) + " by", call.id);
    return new Ends(head + 1, tail, true);
  }

  /** Also a run that is repeated afterwards must see a whole state. */
  private void checkRun(boolean isWhole) {
    if (!isWhole) {
      errors.add("a run has seen counters that do not fit the queue");
    }
  }

  boolean isIdle() {
    return open == 0;
  }

  /** Called when all calls have ended, and the replicas have had time to agree. */
  Set<String> violations() {
    int head = map("a", counters).get("head").orElse(0);
    int tail = map("a", counters).get("tail").orElse(0);
    Map<String, Integer> waiting = map("a", "tickets").entries();
    Map<String, Integer> taken = map("a", "taken").entries();
    Map<Integer, Integer> numbers = new HashMap<>();
    for (int number = 1; number <= tail; number++) {
      List<Integer> ids =
          number > head
              ? List.of(waiting.getOrDefault("" + number, 0))
              : List.of(
                  taken.getOrDefault(number + " from", 0), taken.getOrDefault(number + " by", 0));
      for (int id : ids) {
        if (id == 0 || calls.get(id - 1).failed || numbers.put(id, number) != null) {
          errors.add("ticket " + number + " is missing, or call " + id + " counts too often");
        }
      }
    }
    if (waiting.size() != tail - head || taken.size() != 2 * head) {
      errors.add("the counters do not fit the queue");
    }
    calls.stream().filter(it -> it.end != Long.MAX_VALUE).forEach(it -> check(it, numbers));
    return errors;
  }

  private void check(Call call, Map<Integer, Integer> numbers) {
    int number = call.takes ? call.left.head() : call.left.tail();
    if (numbers.getOrDefault(call.id, 0) != (call.left.changed() ? number : 0)) {
      errors.add("call " + call.id + " was told a ticket that does not count");
    }
    for (Call earlier : calls) {
      int tailBefore = call.left.tail() - (call.takes ? 0 : 1);
      int headBefore = call.left.head() - (call.left.changed() ? 1 : 0);
      if (earlier.end < call.begin
          && (tailBefore < earlier.left.tail()
              || (call.takes && headBefore < earlier.left.head()))) {
        errors.add("the calls of the queue are not strictly serializable");
      }
    }
  }
}
