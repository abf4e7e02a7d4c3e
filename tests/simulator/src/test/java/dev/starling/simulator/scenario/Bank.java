package dev.starling.simulator.scenario;

import dev.starling.core.api.LockException;
import dev.starling.core.api.OutcomeUnknownException;
import dev.starling.core.api.OverlayException;
import dev.starling.core.api.TypeRef;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.Transaction;
import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Transfers money and moves jobs in transactions, and keeps the record of what it was told. An
 * account lists its transfers, as positive or negative numbers of calls. So its last value shows
 * the order of all its versions, and the calls are strictly serializable if that order, the reads
 * and real time form no cycle.
 */
final class Bank {
  private static final int ACCOUNTS = 6;
  private static final int JOBS = 3;
  private static final List<String> STATES = List.of("queued", "running", "done");
  private static final Duration WAIT = Duration.ofSeconds(12);

  private static final class Call {
    final int id;
    final long begin;
    long end = Long.MAX_VALUE;
    boolean transfers;
    boolean failed;
    Map<Integer, List<Integer>> read = Map.of();

    Call(int id, long begin) {
      this.id = id;
      this.begin = begin;
    }

    boolean isConfirmed() {
      return end != Long.MAX_VALUE;
    }
  }

  private final VirtualSwarm swarm;
  private final SplittableRandom random;
  private final Map<String, Integer> counts;
  private final List<Call> calls = new ArrayList<>();
  private final Set<String> errors = new TreeSet<>();
  private final Set<Map.Entry<Integer, List<Integer>>> shown = new HashSet<>();
  private final List<List<Call>> moves =
      Stream.<List<Call>>generate(ArrayList::new).limit(JOBS).toList();
  private long time;
  private int open;

  Bank(VirtualSwarm swarm, SplittableRandom random, Map<String, Integer> counts) {
    this.swarm = swarm;
    this.random = random;
    this.counts = counts;
  }

  /** The accounts are in two maps. */
  private SharedMap<Integer, List<Integer>> mapOf(String node, int account) {
    return swarm.node(node).map("bank" + account % 2, Integer.class, new TypeRef<>() {});
  }

  private List<Integer> accountOn(String node, int account) {
    return mapOf(node, account).get(account).orElse(List.of());
  }

  private SharedMap<Integer, Integer> jobs(String node, String state) {
    return swarm.node(node).map(state, Integer.class, Integer.class);
  }

  void callAny(String node) {
    Call call = new Call(calls.size() + 1, ++time);
    calls.add(call);
    int one = random.nextInt(ACCOUNTS);
    int two = (one + random.nextInt(1, ACCOUNTS)) % ACCOUNTS;
    switch (random.nextInt(10)) {
      case 0 -> readOne(node, call, one);
      case 1 -> audit(node, call);
      case 2 -> syncAndRead(node, call);
      case 3, 4 -> move(node, call, random.nextInt(JOBS));
      default -> transfer(node, call, one, two);
    }
  }

  private void readOne(String node, Call call, int account) {
    follow(
        call,
        mapOf(node, account).async(WAIT).getLatest(account),
        value -> call.read = Map.of(account, value.orElse(List.of())));
  }

  private void audit(String node, Call call) {
    follow(
        call,
        swarm.node(node).transactAsync(WAIT, tx -> readAll(account -> get(tx, node, account))),
        all -> call.read = all);
  }

  /** The copy of a node is a state that has existed, and after a sync one that is recent enough. */
  private void syncAndRead(String node, Call call) {
    follow(
        call,
        swarm.node(node).syncAsync(WAIT),
        done -> call.read = readAll(account -> accountOn(node, account)));
  }

  private static Map<Integer, List<Integer>> readAll(IntFunction<List<Integer>> account) {
    Map<Integer, List<Integer>> all = new TreeMap<>();
    IntStream.range(0, ACCOUNTS).forEach(each -> all.put(each, account.apply(each)));
    return all;
  }

  private List<Integer> get(Transaction tx, String node, int account) {
    return tx.get(mapOf(node, account), account).orElse(List.of());
  }

  private void transfer(String node, Call call, int from, int to) {
    call.transfers = true;
    follow(
        call,
        swarm
            .node(node)
            .transactAsync(
                WAIT,
                tx -> {
                  List<Integer> payer = get(tx, node, from);
                  List<Integer> payee = get(tx, node, to);
                  tx.put(mapOf(node, from), from, with(payer, -call.id));
                  tx.put(mapOf(node, to), to, with(payee, call.id));
                  return Map.of(from, payer, to, payee);
                }),
        read -> call.read = read);
  }

  private static List<Integer> with(List<Integer> account, int transfer) {
    return Stream.concat(account.stream(), Stream.of(transfer)).toList();
  }

  /**
   * A job goes round the maps, and counts its moves. Which keys a run needs depends on its place.
   */
  private void move(String node, Call call, int job) {
    moves.get(job).add(call);
    follow(
        call,
        swarm
            .node(node)
            .transactAsync(
                WAIT,
                tx -> {
                  int made =
                      STATES.stream()
                          .flatMap(state -> tx.remove(jobs(node, state), job).stream())
                          .findFirst()
                          .orElse(0);
                  tx.put(jobs(node, STATES.get((made + 1) % STATES.size())), job, made + 1);
                  return made;
                }),
        made -> {});
  }

  private <T extends @Nullable Object> void follow(
      Call call, CompletionStage<T> stage, Consumer<T> success) {
    open++;
    var _ =
        stage.whenComplete((result, failure) -> {
          open--;
          Throwable why = failure instanceof CompletionException ? failure.getCause() : failure;
          if (why == null) {
            success.accept(result);
            call.end = ++time;
          } else if (why instanceof LockException
              || why instanceof OverlayException
              || why instanceof SwarmException) {
            call.failed = true;
          } else if (!(why instanceof OutcomeUnknownException)) {
            errors.add("call " + call.id + " throws " + why);
          }
          counts.merge(
              "bank " + (why == null ? "confirmed" : why.getClass().getSimpleName()),
              1,
              Integer::sum);
        });
  }

  private List<Integer> placesOf(String node, int job) {
    return STATES.stream().flatMap(state -> jobs(node, state).get(job).stream()).toList();
  }

  /** Reads the copy of a node, as a plain reader does. */
  void look(String node) {
    Map<Integer, List<Integer>> all = readAll(account -> accountOn(node, account));
    all.forEach((account, version) -> shown.add(Map.entry(account, version)));
    if (all.values().stream().flatMap(List::stream).mapToInt(it -> it).sum() != 0) {
      errors.add(node + " shows a wrong sum");
    }
    for (int job = 0; job < JOBS; job++) {
      if (placesOf(node, job).size() > 1) {
        errors.add(node + " shows a job in two maps");
      }
    }
  }

  boolean isIdle() {
    return open == 0;
  }

  /** Called when all calls have ended, and the replicas have had time to agree. */
  Set<String> violations() {
    swarm.nodes().forEach(this::look);
    Map<Integer, List<Integer>> last = readAll(account -> accountOn("a", account));
    for (String node : swarm.nodes()) {
      if (!last.equals(readAll(account -> accountOn(node, account)))) {
        errors.add(node + " ends with other accounts");
      }
    }
    if (!shown.stream().allMatch(it -> isPrefix(it.getValue(), last.get(it.getKey())))) {
      errors.add("a reader has seen a transfer that does not count");
    }
    IntStream.range(0, JOBS).forEach(this::checkMoves);
    calls.forEach(call -> checkLegs(call, last));
    if (errors.isEmpty() && hasCycle(orderOf(last))) {
      errors.add("the calls are not strictly serializable");
    }
    return errors;
  }

  private void checkMoves(int job) {
    int made = placesOf("a", job).stream().findAny().orElse(0);
    long least = moves.get(job).stream().filter(Call::isConfirmed).count();
    long most = moves.get(job).stream().filter(call -> !call.failed).count();
    if (made < least || made > most) {
      errors.add("a job has made " + made + " moves, and not " + least + " to " + most);
    }
  }

  private void checkLegs(Call call, Map<Integer, List<Integer>> last) {
    long legs =
        last.values().stream().flatMap(List::stream).filter(it -> Math.abs(it) == call.id).count();
    if (legs == 0 ? call.transfers && call.isConfirmed() : legs != 2 || call.failed) {
      errors.add("transfer " + call.id + " has " + legs + " legs");
    }
    if (!call.read.entrySet().stream()
        .allMatch(it -> isPrefix(it.getValue(), last.get(it.getKey())))) {
      errors.add("call " + call.id + " has read a transfer that does not count");
    }
  }

  private static boolean isPrefix(List<Integer> part, List<Integer> all) {
    return part.size() <= all.size() && all.subList(0, part.size()).equals(part);
  }

  /** Returns for each call those that must come after it. */
  private Map<Integer, Set<Integer>> orderOf(Map<Integer, List<Integer>> last) {
    Map<Integer, Set<Integer>> after = new HashMap<>();
    calls.forEach(call -> after.put(call.id, new HashSet<>()));
    for (List<Integer> account : last.values()) {
      for (int i = 1; i < account.size(); i++) {
        after.get(Math.abs(account.get(i - 1))).add(Math.abs(account.get(i)));
      }
    }
    for (Call call : calls) {
      call.read.forEach((account, version) -> {
        if (!version.isEmpty()) {
          after.get(Math.abs(version.getLast())).add(call.id);
        }
        if (version.size() < last.get(account).size()) {
          after.get(call.id).add(Math.abs(last.get(account).get(version.size())));
        }
      });
      calls.stream().filter(it -> it.begin > call.end).forEach(it -> after.get(call.id).add(it.id));
      after.get(call.id).remove(call.id);
    }
    return after;
  }

  private static boolean hasCycle(Map<Integer, Set<Integer>> after) {
    Map<Integer, Integer> before = new HashMap<>();
    after.values().forEach(ids -> ids.forEach(id -> before.merge(id, 1, Integer::sum)));
    Deque<Integer> free = new ArrayDeque<>(after.keySet());
    free.removeIf(before::containsKey);
    while (!free.isEmpty()) {
      for (int id : after.get(free.remove())) {
        if (before.compute(id, (_, count) -> count == 1 ? null : count - 1) == null) {
          free.add(id);
        }
      }
    }
    return !before.isEmpty();
  }
}
