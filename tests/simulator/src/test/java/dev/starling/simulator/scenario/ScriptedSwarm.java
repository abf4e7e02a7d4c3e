package dev.starling.simulator.scenario;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Quorum;
import dev.starling.core.message.LockMessage;
import dev.starling.core.message.Message;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.TopologyMessage;
import dev.starling.core.message.VoteMessage;
import dev.starling.core.overlay.store.LeaderWriters;
import dev.starling.swarm.NamedLock;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.internal.host.HostedNode;
import dev.starling.testkit.Starts;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** The voters a, b, c and so on, with disks, for scripted histories. The node a leads. */
final class ScriptedSwarm {
  static final String KEY = "job";
  static final Duration FORGET_AFTER = ofMinutes(2);
  static final Duration RETENTION = ofMinutes(1);

  final VirtualSwarm nodes = new VirtualSwarm(1, true);
  final World world = Starts.worldOf(nodes);

  void start(int voters, String... spares) {
    start(Quorum.majorityOf(voters), voters, spares);
  }

  /** Returns when all nodes have the result of a first call. */
  void start(Quorum quorum, int voters, String... spares) {
    startEmpty(quorum, voters, spares);
    nodes.node("a").map("first", String.class, Integer.class).putIfAbsent(KEY, 0);
    advance(ofSeconds(7));
  }

  void startEmpty(Quorum quorum, int voters, String... spares) {
    List<String> all = new ArrayList<>();
    IntStream.range(0, voters).forEach(i -> all.add(Character.toString('a' + i)));
    all.addAll(List.of(spares));
    all.forEach(nodes::add);
    for (String node : all) {
      nodes.configure(
          node,
          it ->
              it.quorum(quorum)
                  .dataDirectory(Path.of("data"))
                  .forgetAfter(FORGET_AFTER)
                  .replicaRetention(RETENTION));
      nodes.link(node).roundTrip(ofMillis(2));
      Starts.begin(nodes, node);
      advance(ofMillis(500));
    }
    advance(ofSeconds(25));
    assertEquals("a", leaderOf("a"));
  }

  void end() {
    running().forEach(nodes::kill);
  }

  List<String> running() {
    return nodes.nodes().stream().filter(node -> nodes.node(node).isAlive()).toList();
  }

  SharedMap<String, Integer> map(String node) {
    return nodes.node(node).map("jobs", String.class, Integer.class);
  }

  NamedLock lock(String node) {
    return nodes.node(node).lock("lock");
  }

  String leaderOf(String node) {
    return HostedNode.leaderOf(nodes.node(node)).map(Commander::node).orElse("");
  }

  long termOf(String node) {
    return HostedNode.leaderOf(nodes.node(node)).orElseThrow().token().term();
  }

  void awaitSuccessor(String leader, String watcher) {
    assertTrue(
        nodes.advanceUntil(() -> !List.of("", leader).contains(leaderOf(watcher)), ofMinutes(1)));
  }

  void advance(Duration time) {
    nodes.advance(time);
  }

  <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    assertTrue(nodes.advanceUntil(future::isDone, ofMinutes(2)));
    return future.join();
  }

  /** Begins a claim of the key, and returns when a leader can have proposed it. */
  CompletableFuture<Optional<Integer>> claim(String node, int value) {
    var claim = map(node).async().putIfAbsent(KEY, value).toCompletableFuture();
    advance(ofMillis(200));
    return claim;
  }

  /** Returns the result of a call; empty unless it has succeeded. */
  static <T> Optional<T> resultOf(Future<T> call) {
    return call.state() == Future.State.SUCCESS ? Optional.of(call.resultNow()) : Optional.empty();
  }

  void lose(String from, Predicate<Message> messages) {
    lose(from, (to, message) -> messages.test(message));
  }

  void lose(String from, BiPredicate<String, Message> messages) {
    world.requireProcess(from).lose(messages);
  }

  static boolean isOfOverlay(Message message) {
    return message instanceof OverlayMessage;
  }

  static boolean carriesData(Message message) {
    return message instanceof OverlayMessage.Changes
        || message instanceof OverlayMessage.Offer
        || message instanceof OverlayMessage.Range
        || message instanceof OverlayMessage.News
        || (message instanceof OverlayMessage.Abridged abridged && carriesData(abridged.message()));
  }

  static boolean tellsOfLeader(Message message) {
    return message instanceof TopologyMessage
        || message instanceof VoteMessage
        || message instanceof LockMessage
        || carriesData(message);
  }

  static boolean carriesAppliedDelta(Message message) {
    return message instanceof OverlayMessage.Changes changes
        ? changes.delta().spans().stream().anyMatch(span -> LeaderWriters.includes(span.replica()))
        : carriesData(message);
  }

  void isolate(String node) {
    nodes.nodes().stream().filter(it -> !it.equals(node)).forEach(it -> nodes.cut(node, it));
  }

  void freeze(String node, Runnable meanwhile) {
    world.requireProcess(node).pauseMachine(meanwhile);
  }

  /** A voter loses its power, and returns with a link to only one node. Its denials are slow. */
  void restartBeside(String other, String voter) {
    nodes.cutPower(voter);
    world.disks().heal(voter);
    isolate(voter);
    nodes.heal(other, voter);
    Starts.begin(nodes, voter);
    lose(voter, message -> message instanceof VoteMessage.Denied);
    advance(ofSeconds(7));
  }

  /** New connections make up for the lost messages. */
  void endLosses() {
    for (String node : running()) {
      lose(node, message -> false);
      running().stream().filter(it -> it.compareTo(node) < 0).forEach(it -> world.reset(node, it));
    }
  }

  /** Ends all faults. */
  void recover() {
    nodes.healAll();
    endLosses();
    nodes.nodes().stream()
        .filter(node -> !nodes.node(node).isAlive())
        .forEach(node -> Starts.begin(nodes, node));
    advance(ofSeconds(40));
  }
}
