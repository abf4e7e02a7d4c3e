package dev.starling.testkit.durable;

import static dev.starling.testkit.Internals.worldOf;
import static dev.starling.testkit.support.DurableFleet.BASES;
import static dev.starling.testkit.support.DurableFleet.LEAF;
import static dev.starling.testkit.support.DurableFleet.RESTRICTED;
import static dev.starling.testkit.support.DurableFleet.SPARE;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import dev.starling.core.api.Ack;
import dev.starling.core.api.NodeStatus;
import dev.starling.crdt.Dot;
import dev.starling.swarm.Lease;
import dev.starling.swarm.Swarm;
import dev.starling.testkit.VirtualNode;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.DurableFleet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Random writes under faults of disks, links and processes, with power cuts of all nodes.
 *
 * <p>Two checks rely on no statement of a node about its copies. When a program is told that a
 * write is confirmed, the synced bytes of a majority of the voters must have it, and with {@code
 * Ack.ALL} those of all members. After a power cut, the swarm starts without one voter, and the
 * first holder of a lock must see all that was confirmed.
 *
 * <p>In the last round, the voters change while some bases lag behind an import. In all rounds,
 * each majority of a commander's new set must include a disk with each confirmed write.
 *
 * <p>{@link #runOverlappingStalls} is a history of its own, with the same checks.
 */
final class DurableScenario {
  private static final int ROUNDS = 2;
  private static final int STEPS = 60;

  /** A confirmed write, and how a program sees it. */
  private record Fact(String what, Predicate<VirtualNode> holds) {}

  private record Write(String node, Ack ack, String word) {}

  /** What was not on a majority of disks when it was confirmed. */
  final List<String> unstored = new ArrayList<>();

  /** What was gone after a power cut. */
  final List<String> lost = new ArrayList<>();

  /** What a majority of a new set of voters did not have on any disk. */
  final List<String> weakened = new ArrayList<>();

  /** How many writes of each kind were confirmed, and how often the voters have changed. */
  final Map<String, Integer> counts = new TreeMap<>();

  private final SplittableRandom random;
  private final DurableFleet fleet;
  private final VirtualSwarm swarm;
  private final Removals removals;
  private final Map<String, Fact> facts = new LinkedHashMap<>();
  private final List<String> removable = new ArrayList<>();
  private final Map<String, CompletableFuture<Lease>> requests = new HashMap<>();
  private final List<String> casual = new ArrayList<>();

  /** The confirmed keys that nobody has tried to remove. */
  private final Set<String> kept = new LinkedHashSet<>();

  private List<String> checkedVoters = List.of();
  private int words;
  private boolean takesLocks = true;
  private boolean cutsAtNextConfirmation;
  private boolean isCutDue;

  DurableScenario(long seed, boolean durableAcks) {
    random = new SplittableRandom(seed);
    fleet = new DurableFleet(seed, durableAcks);
    swarm = fleet.swarm;
    removals = new Removals(fleet);
  }

  void run() {
    swarm.start(SPARE, LEAF, RESTRICTED);
    fleet.startObserver("base@x");
    for (int round = 0; round < ROUNDS; round++) {
      swarm.healAll();
      swarm.advance(ofSeconds(round == 0 ? 0 : 8));
      Set<String> before = voters();
      BASES.forEach(node -> fleet.disks.slowDown(node, ofMillis(1 + random.nextInt(40))));
      for (int step = 0; step < 2 * STEPS && !isCutDue; step++) {
        cutsAtNextConfirmation = step >= STEPS;
        if (random.nextInt(6) == 0) {
          disturb(pick(BASES));
        }
        workAndWait();
      }
      counts.merge("other voters", before.equals(voters()) ? 0 : 1, Integer::sum);
      cutPowerOfAll();
    }
    changeVotersWhileSomeLag();
    cutPowerOfAll();
    fleet.end();
  }

  /**
   * The disk of a voter stalls and recovers, and that of another base hangs meanwhile. Three of
   * four disks then work, so they must elect a commander that grants a lock. That is done twice.
   */
  void runOverlappingStalls(boolean withLocks) {
    takesLocks = withLocks;
    fleet.start(SPARE, LEAF, RESTRICTED);
    BASES.forEach(node -> fleet.disks.slowDown(node, ofMillis(1 + random.nextInt(40))));
    for (int round = 0; round < ROUNDS; round++) {
      List<String> before = fleet.commandedVoters();
      String first = pick(before);
      String second = pick(BASES.stream().filter(node -> !node.equals(first)).toList());
      int stallMillis = 12_000 + random.nextInt(33_000);
      int offsetMillis = random.nextInt(stallMillis);
      int restMillis = stallMillis - offsetMillis + 30_000;
      fleet.disks.stall(first, ofMillis(stallMillis));
      workFor(offsetMillis);
      fleet.disks.stall(second, ofMillis(restMillis + 25_000));
      workFor(restMillis);
      if (fleet.commandedVoters().isEmpty() || !grantsLock(first)) {
        throw new AssertionError(
            "no lock at %s: %s stalled for %d ms, and %s hung after %d ms"
                .formatted(swarm.elapsed(), first, stallMillis, second, offsetMillis));
      }
      counts.merge("other voters", before.equals(fleet.commandedVoters()) ? 0 : 1, Integer::sum);
      swarm.advance(ofSeconds(70));
    }
    cutPowerOfAll();
    fleet.end();
  }

  private void workFor(int millis) {
    for (int passed = 0; passed < millis; passed += 100) {
      if (passed % 500 == 0) {
        work(pick(swarm.nodes()));
      }
      swarm.advance(ofMillis(100));
      checkNewVoters();
    }
  }

  private boolean grantsLock(String node) {
    CompletableFuture<Lease> request = swarm.node(node).lock("other").acquireAsync(ofSeconds(20));
    var unused = request.thenAccept(Lease::closeAsync);
    return swarm.advanceUntil(request::isDone, ofSeconds(21))
        && !request.isCompletedExceptionally();
  }

  private void workAndWait() {
    work(pick(swarm.nodes()));
    for (int left = 1 + random.nextInt(random.nextInt(10) == 0 ? 200 : 10);
        left > 0 && !isCutDue;
        left--) {
      swarm.advance(ofMillis(cutsAtNextConfirmation ? 1 : 10));
      checkNewVoters();
    }
  }

  private void changeVotersWhileSomeLag() {
    swarm.healAll();
    swarm.advance(ofSeconds(15));
    BASES.forEach(node -> fleet.disks.slowDown(node, ofMillis(1 + random.nextInt(40))));
    List<String> voters = List.copyOf(voters());
    // The near voters can confirm writes by themselves, so that the far bases fall behind.
    String farVoter = pick(voters);
    List<String> near = voters.stream().filter(node -> !node.equals(farVoter)).toList();
    List<String> far = BASES.stream().filter(node -> !near.contains(node)).toList();
    fleet.separate(far, 100_000 + random.nextInt(400_000));
    near.forEach(node -> fleet.importScans(node, 10 + random.nextInt(20)));
    for (int step = 0; step < STEPS && !isCutDue; step++) {
      List<String> before = checkedVoters;
      if (step % 15 == 10) {
        changeVoters(pick(step < 15 ? near : BASES));
      }
      cutsAtNextConfirmation = step >= STEPS / 2 && random.nextInt(10) == 0;
      workAndWait();
      counts.merge(
          "other voters while some lag", before.equals(checkedVoters) ? 0 : 1, Integer::sum);
    }
  }

  private void changeVoters(String node) {
    if (!swarm.node(node).isAlive()) {
      swarm.start(node);
      return;
    }
    switch (random.nextInt(5)) {
      case 0, 1 -> swarm.leave(node);
      case 2 -> swarm.kill(node);
      default -> {
        var unused = swarm.node(node).topology().setVoters(1 + random.nextInt(4));
      }
    }
  }

  private void checkNewVoters() {
    List<String> voters = fleet.commandedVoters();
    if (voters.isEmpty() || voters.equals(checkedVoters)) {
      return;
    }
    checkedVoters = voters;
    for (String word : kept) {
      List<String> holders = fleet.synced.holders(voters, word);
      if (2 * holders.size() < voters.size()) {
        weakened.add(
            word + " is on the disks of " + holders + " of " + voters + " at " + swarm.elapsed());
        return;
      }
    }
  }

  private <T> T pick(Collection<T> all) {
    return List.copyOf(all).get(random.nextInt(all.size()));
  }

  private void disturb(String node) {
    String other = pick(swarm.nodes());
    switch (random.nextInt(11)) {
      case 0 -> fleet.disks.slowDown(node, ofMillis(random.nextBoolean() ? 500 : 8_000));
      case 1, 2 -> fleet.disks.fill(node);
      case 3 -> fleet.disks.fail(node);
      case 4 -> swarm.cutPower(node);
      case 5 -> swarm.kill(node);
      case 6 -> swarm.leave(node);
      case 7 -> {
        if (!other.equals(node)) {
          swarm.cut(node, other);
        }
      }
      default -> swarm.healAll();
    }
  }

  private void work(String node) {
    Swarm at = swarm.node(node);
    if (!swarm.node(node).isAlive()) {
      return;
    }
    String word = "<" + ++words + ">";
    if (node.equals(RESTRICTED)) {
      removals.handleWrittenByRestrictedLeaf(word);
    }
    Ack ack = random.nextInt(8) == 0 ? Ack.ALL : Ack.MAJORITY;
    Write write = new Write(node, ack, word);
    switch (node.equals(RESTRICTED) ? pick(List.of(0, 0, 4)) : random.nextInt(takesLocks ? 9 : 6)) {
      case 0 ->
          expect(
              node.equals(RESTRICTED) ? "restricted leaf" : node.equals(LEAF) ? "leaf" : "map",
              write,
              fleet.map(node).withAck(ack).put(word, 1).thenRun(() -> removable.add(word)),
              inMap(word));
      case 1 ->
          expect(
              "set",
              write,
              at.set("s", String.class).withAck(ack).add(word),
              reader -> reader.set("s", String.class).contains(word));
      case 2 ->
          expect(
              "counter",
              write,
              at.counter(word).withAck(ack).add(3),
              reader -> reader.counter(word).value() == 3);
      case 3 ->
          expect(
              "overlay",
              write,
              at.overlay().withAck(ack).updateEntity(word, Map.of("n", 1)),
              reader -> reader.overlay().snapshot().entities().containsKey(word));
      case 4 -> remove(node);
      case 5 -> {
        casual.add(word);
        var unused = fleet.map(node).put(word, 1);
      }
      default -> lock(node, word);
    }
  }

  private static Predicate<VirtualNode> inMap(String word) {
    return reader -> reader.map("m", String.class, Integer.class).get(word).isPresent();
  }

  private void expect(
      String kind, Write write, CompletionStage<?> done, Predicate<VirtualNode> holds) {
    Set<List<String>> earlier = views();
    List<String> members = write.ack() == Ack.ALL ? members(write.node()) : List.of();
    var unused =
        done.thenRun(() -> {
          confirm(kind, write.word(), earlier, holds);
          if (!members.isEmpty()) {
            confirmAll(write, members);
          }
        });
  }

  /** Returns the bases that a full node does not take for down. */
  private List<String> members(String node) {
    return node.equals(RESTRICTED)
        ? List.of()
        : BASES.stream()
            .filter(base ->
                base.equals(node)
                    || worldOf(swarm)
                        .health(node, base)
                        .filter(it -> it.status() != NodeStatus.DOWN)
                        .isPresent())
            .toList();
  }

  private void confirmAll(Write write, List<String> earlier) {
    List<String> required = members(write.node()).stream().filter(earlier::contains).toList();
    List<String> holders = fleet.synced.holders(BASES, write.word());
    if (!holders.containsAll(required)) {
      unstored.add(write + " is on the disks of " + holders + ", the members are " + required);
    }
    counts.merge("all", 1, Integer::sum);
  }

  /** One node removes a key and does not wait. Another one removes it a little later, and waits. */
  private void remove(String node) {
    String word = removable.isEmpty() ? "" : removable.remove(0);
    String first = pick(BASES);
    if (fleet.map(node).get(word).isEmpty() || !swarm.node(first).isAlive()) {
      return;
    }
    facts.remove(word);
    kept.remove(word);
    removals.observe(word);
    if (random.nextBoolean()) {
      var unused = fleet.map(first).remove(word);
      swarm.advance(ofMillis(random.nextInt(300)));
      removals.observe(word);
    }
    Set<List<String>> earlier = views();
    var unused =
        fleet
            .map(node)
            .withAck(Ack.MAJORITY)
            .remove(word)
            .thenRun(() -> confirmRemoval(node, word, earlier));
  }

  /** A holder reads what another node has written without waiting, and may write, too. */
  private void lock(String node, String word) {
    CompletableFuture<Lease> last = requests.get(node);
    if (last != null && !last.isDone()) {
      return;
    }
    boolean writes = random.nextBoolean();
    CompletableFuture<Lease> request = swarm.node(node).lock("l").acquireAsync(ofSeconds(5));
    requests.put(node, request);
    var unused = request.thenAccept(lease -> hold(node, lease, writes ? word : ""));
  }

  private void hold(String node, Lease lease, String word) {
    Set<List<String>> earlier = views();
    String read = casual.isEmpty() ? "" : casual.get(casual.size() - 1);
    boolean hasRead = fleet.map(node).get(read).isPresent();
    CompletionStage<?> write =
        word.isEmpty()
            ? CompletableFuture.completedFuture(null)
            : fleet.map(node).guardedBy(lease).put(word, 1);
    var unusedToo = lease.closeAsync();
    var unused =
        write
            .thenCompose(done -> lease.handedOver())
            .thenAccept(safe -> {
              if (safe && hasRead) {
                confirm("read under a lock", read, earlier, inMap(read));
              }
              if (safe && !word.isEmpty()) {
                confirm("write under a lock", word, earlier, inMap(word));
              }
            });
  }

  /** Returns the sets of voters that the running nodes know. They differ during a change. */
  private Set<List<String>> views() {
    Set<List<String>> all = new LinkedHashSet<>();
    for (String node : BASES) {
      if (swarm.node(node).isAlive() && !fleet.voters(node).isEmpty()) {
        all.add(fleet.voters(node));
      }
    }
    return all;
  }

  private Set<String> voters() {
    Set<String> all = new TreeSet<>();
    views().forEach(all::addAll);
    return all;
  }

  /** Returns whether {@code stores} accepts a majority of voters, as a node knows or knew them. */
  private boolean isMajority(Set<List<String>> earlier, Predicate<String> stores) {
    return Stream.concat(views().stream(), earlier.stream())
        .anyMatch(set -> 2 * set.stream().filter(stores).count() > set.size());
  }

  private void confirm(
      String kind, String word, Set<List<String>> earlier, Predicate<VirtualNode> holds) {
    addFact(kind, word, isMajority(earlier, fleet.synced.holders(BASES, word)::contains), holds);
    kept.add(word);
  }

  private void confirmRemoval(String node, String word, Set<List<String>> earlier) {
    List<Dot> gone = removals.stored(word, stores -> isMajority(earlier, stores));
    addFact(
        node.equals(RESTRICTED) ? "removal by a restricted leaf" : "removal",
        word,
        !gone.isEmpty(),
        reader -> {
          boolean isShown = inMap(word).test(reader);
          boolean isGone = removals.areGone(reader.name(), word, gone);
          counts.merge("copy of a second base", isShown && isGone ? 1 : 0, Integer::sum);
          return !isShown || isGone;
        });
  }

  private void addFact(String kind, String word, boolean isStored, Predicate<VirtualNode> holds) {
    String what = kind + " " + word + " at " + swarm.elapsed();
    if (!isStored) {
      List<String> holders = fleet.synced.holders(BASES, word);
      unstored.add(
          what + ": the key is on the disks of " + holders + ", the voters are " + views());
    }
    facts.put(word, new Fact(what, holds));
    counts.merge(kind, 1, Integer::sum);
    isCutDue |= cutsAtNextConfirmation;
  }

  private void cutPowerOfAll() {
    Set<String> voters = voters();
    String absent = pick(voters.isEmpty() ? BASES : voters);
    swarm.nodes().forEach(swarm::cutPower);
    requests.clear();
    cutsAtNextConfirmation = false;
    isCutDue = false;
    List<String> present = BASES.stream().filter(node -> !node.equals(absent)).toList();
    for (String node : swarm.nodes()) {
      fleet.disks.heal(node);
      swarm.nodes().stream().filter(to -> !to.equals(node)).forEach(to -> swarm.heal(node, to));
    }
    present.forEach(swarm::start);
    if (checkAsHolder(pick(present))) {
      counts.merge("start without a voter", 1, Integer::sum);
    } else {
      counts.merge("start with all voters", 1, Integer::sum);
      swarm.start(absent); // The cut has interrupted a change of the voters.
      if (!checkAsHolder(absent)) {
        throw new AssertionError("no lock after a power cut, at " + swarm.elapsed());
      }
    }
  }

  private boolean checkAsHolder(String node) {
    VirtualNode reader = swarm.node(node);
    CompletableFuture<Void> checked =
        reader
            .lock("l")
            .acquireAsync(ofSeconds(60))
            .thenAccept(lease -> {
              facts.values().stream()
                  .filter(fact -> !fact.holds().test(reader))
                  .forEach(fact -> lost.add(fact.what() + " on " + node));
              var unused = lease.closeAsync();
            });
    return swarm.advanceUntil(checked::isDone, ofSeconds(70))
        && !checked.isCompletedExceptionally();
  }
}
