package dev.starling.swarm.internal.messaging;

import dev.starling.core.api.NodeHealth;
import dev.starling.erldist.bytes.BoundedMap;
import dev.starling.erldist.connection.contract.Connection;
import dev.starling.erldist.connection.contract.DistFlags;
import dev.starling.erldist.connection.contract.PeerInfo;
import dev.starling.erldist.node.ErlNode;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Completes the mesh: connects nodes that know each other only through other nodes, as {@code
 * global} does among BEAM nodes. Calls {@code erlang:nodes()} on its neighbors and dials the nodes
 * that they return. If two BEAM neighbors are not connected to each other, asks one to connect,
 * unless automatic connections are disabled there.
 *
 * <p>Queries one neighbor per second while there are new ones, otherwise a random one every ten
 * seconds, regardless of the size of the swarm; a Starling node on a slow link only every minute.
 * Ignores leaves and hidden nodes, and is idle on one until {@link #completeIfHidden}. Used only on
 * the event loop.
 */
public final class MeshCompletion {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int IDLE_TICKS = 10;
  private static final int IDLE_TICKS_IF_SLOW = 6 * IDLE_TICKS;
  private static final int MAX_PAIRS = 10_000;

  /** Two nodes that were connected may have been disconnected on purpose. */
  private static final long RESPECT_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** A few are enough: a node that joins a mesh at one node is soon connected to all. */
  private static final int MAX_INTRODUCTIONS = 3;

  /** The setting of a node that was started with {@code -kernel connect_all false}. */
  private static final Term CONNECT_ALL_IS_FALSE = TupleTerm.of(Atom.OK, Atom.FALSE);

  /** The argument of a node that was started with {@code -connect_all false}. */
  private static final Term FLAG_IS_FALSE =
      TupleTerm.of(
          Atom.OK,
          ListTerm.of(
              ListTerm.of(ListTerm.wrapBytes("false".getBytes(StandardCharsets.US_ASCII)))));

  private final ErlNode node;
  private final Predicate<String> isBeam;
  private final Predicate<String> isSlow;
  private final Predicate<String> isInMesh;
  private final Supplier<@Nullable List<NodeHealth>> besideFleet;
  private final Consumer<String> mentioned;
  private final RandomGenerator random = new SplittableRandom();
  private final Set<String> newNeighbors = new LinkedHashSet<>();

  /** Begins anywhere, so that the two ends of a slow link do not query each other at once. */
  private int ticks = random.nextInt(IDLE_TICKS_IF_SLOW);

  private volatile boolean alsoIfHidden;

  /**
   * When a BEAM node was last connected to another node, on the clock of {@link System#nanoTime}.
   * The key is a {@link #pair}.
   */
  private final Map<String, Long> connectedNanos = new BoundedMap<>(MAX_PAIRS, true);

  /**
   * Creates an instance that is idle until {@link #start}.
   *
   * @param isBeam whether a node is a connected BEAM node without Starling
   * @param isSlow whether the link to a node is slow
   * @param isInMesh whether a node has shown that it is no leaf
   * @param besideFleet gives the members that are no leaves, if there are many leaves
   * @param mentioned receives the names of unknown nodes to which neighbors are connected
   */
  public MeshCompletion(
      ErlNode node,
      Predicate<String> isBeam,
      Predicate<String> isSlow,
      Predicate<String> isInMesh,
      Supplier<@Nullable List<NodeHealth>> besideFleet,
      Consumer<String> mentioned) {
    this.besideFleet = besideFleet;
    this.node = node;
    this.isBeam = isBeam;
    this.isSlow = isSlow;
    this.isInMesh = isInMesh;
    this.mentioned = mentioned;
  }

  /** Returns the result of {@code erlang:nodes()} on this node. Callers would dial its leaves. */
  public Term nodes(Predicate<String> isLeaf) {
    return new ListTerm(visible().stream().filter(isLeaf.negate()).<Term>map(Atom::of).toList());
  }

  public void start() {
    // Jitter, so that nodes that start together do not send their queries together.
    long delayMillis = 500L + random.nextInt(1_000);
    var unused = node.eventLoop().schedule(this::tick, delayMillis, TimeUnit.MILLISECONDS);
  }

  /** Completes the mesh from now on even if this node is hidden. Thread-safe. */
  public void completeIfHidden() {
    alsoIfHidden = true;
  }

  void connected(PeerInfo peer) {
    if (isPublished(peer)) {
      newNeighbors.add(peer.node());
    }
  }

  /**
   * A leaf is never asked, and would wait among the new neighbors for as long as it is connected.
   */
  public void handleLeaf(String name) {
    newNeighbors.remove(name);
  }

  private void tick() {
    ticks++;
    List<String> neighbors = neighbors().stream().filter(isInMesh).toList();
    newNeighbors.removeIf(name -> node.connection(name) == null);
    Optional<String> fresh = newNeighbors.stream().filter(isInMesh).findFirst();
    if (fresh.isPresent() && !neighbors.isEmpty()) {
      String next = fresh.get();
      newNeighbors.remove(next);
      query(next);
    } else if (ticks % IDLE_TICKS == 0 && !neighbors.isEmpty()) {
      String next = neighbors.get(random.nextInt(neighbors.size()));
      if (ticks % IDLE_TICKS_IF_SLOW == 0 || isBeam.test(next) || !isSlow.test(next)) {
        query(next);
      }
    }
    start();
  }

  private void query(String neighbor) {
    call(neighbor, "erlang", "nodes")
        .thenAcceptAsync(answer -> handleNodes(neighbor, names(answer)), node.eventLoop());
  }

  private void handleNodes(String neighbor, Set<String> named) {

    Set<String> known = new HashSet<>(neighbors());
    known.add(node.name());
    boolean hasNews = false;
    for (String name : named) {
      if (!known.contains(name)) {
        hasNews = true;
        mentioned.accept(name);
      }
    }
    if (isBeam.test(neighbor)) {
      long nowNanos = System.nanoTime();
      named.forEach(name -> connectedNanos.put(pair(neighbor, name), nowNanos));
      introduce(neighbor, named);
    } else if (!hasNews) {
      // Other Starling nodes would return the same. BEAM nodes may still lack connections.
      newNeighbors.removeIf(isBeam.negate());
    }
  }

  private void introduce(String neighbor, Set<String> named) {
    List<String> unknown = new ArrayList<>();
    for (String other : visible()) {
      if (!other.equals(neighbor)
          && !named.contains(other)
          && isBeam.test(other)
          && !wereJustConnected(neighbor, other)) {
        unknown.add(other);
      }
    }
    for (String other : unknown.subList(0, Math.min(unknown.size(), MAX_INTRODUCTIONS))) {
      connectsByItself(neighbor)
          .thenCombine(connectsByItself(other), Boolean::logicalAnd)
          .thenAccept(agreed -> {
            if (agreed) {
              var unused = call(neighbor, "net_kernel", "connect_node", Atom.of(other));
            }
          });
    }
  }

  /** Returns the names of two nodes in alphabetical order. */
  private static String pair(String one, String other) {
    return one.compareTo(other) < 0 ? one + " " + other : other + " " + one;
  }

  private boolean wereJustConnected(String one, String other) {
    Long lastNanos = connectedNanos.get(pair(one, other));
    return lastNanos != null && System.nanoTime() - lastNanos < RESPECT_NANOS;
  }

  /** Returns whether a BEAM node connects automatically to nodes it learns of: the default. */
  private CompletionStage<Boolean> connectsByItself(String beam) {
    Atom kernel = Atom.of("kernel");
    Atom connectAll = Atom.of("connect_all");
    return call(beam, "application", "get_env", kernel, connectAll)
        .thenCombine(
            call(beam, "init", "get_argument", connectAll),
            (setting, flag) -> !CONNECT_ALL_IS_FALSE.equals(setting) && !FLAG_IS_FALSE.equals(flag))
        .thenCombine(
            call(beam, "application", "get_env", kernel, Atom.of("dist_auto_connect")),
            (agreed, restricted) -> agreed && !(restricted instanceof TupleTerm));
  }

  /** Calls a function on another node. Completes with null if the call fails. */
  private CompletionStage<@Nullable Term> call(
      String to, String module, String function, Term... arguments) {
    CompletableFuture<@Nullable Term> result = new CompletableFuture<>();
    node.rpc(to, module, function, List.of(arguments), TIMEOUT)
        .whenComplete((answer, error) -> result.complete(error == null ? answer : null));
    return result;
  }

  private static Set<String> names(@Nullable Term answer) {
    Set<String> names = new LinkedHashSet<>();
    if (answer instanceof ListTerm list) {
      for (Term element : list.elements()) {
        if (element instanceof Atom name) {
          names.add(name.name());
        }
      }
    }
    return names;
  }

  private List<String> neighbors() {
    return alsoIfHidden
        ? peers().stream().filter(MeshCompletion::isPublished).map(PeerInfo::node).toList()
        : visible();
  }

  private static boolean isPublished(PeerInfo peer) {
    return (peer.flags() & DistFlags.PUBLISHED) != 0;
  }

  private List<String> visible() {
    return peers().stream().filter(PeerInfo::visible).map(PeerInfo::node).toList();
  }

  /** Returns the connected nodes, but no leaves if there are many. */
  private List<PeerInfo> peers() {
    List<NodeHealth> members = node.eventLoop().inEventLoop() ? besideFleet.get() : null;
    if (members == null) {
      return node.nodes();
    }
    List<PeerInfo> peers = new ArrayList<>();
    for (NodeHealth member : members) {
      Connection connection = node.connection(member.node());
      if (connection != null) {
        peers.add(connection.peer());
      }
    }
    return peers;
  }
}
