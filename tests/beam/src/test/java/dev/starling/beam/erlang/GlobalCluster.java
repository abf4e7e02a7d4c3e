package dev.starling.beam.erlang;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.support.Await;
import dev.starling.beam.support.Beam;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Three stock {@code erl} nodes that use {@code global} and {@code pg} like production clusters,
 * and monitor each other. Each call runs in its own process with a timeout, so that a hang is
 * detected.
 */
final class GlobalCluster implements AutoCloseable {
  static final List<String> NAMES = List.of("a@127.0.0.1", "b@127.0.0.1", "c@127.0.0.1");

  /**
   * Locks on all connected visible nodes, including Starling nodes; the default of {@code global}.
   */
  static final String ALL_VISIBLE = "[node() | nodes()]";

  /** Locks on these three nodes only. */
  static final String BEAM_ONLY = quoted(NAMES);

  private static final Duration SOON = Duration.ofSeconds(20);

  /**
   * Longer than the pauses between attempts to get a lock, and shorter than the 45 s after which a
   * silent node is disconnected.
   */
  private static final int CALL_MS_MAX = 40_000;

  /** Records each node that disconnects, for later queries. */
  private static final String WATCHER =
      "register(watcher, spawn(fun() -> ok = net_kernel:monitor_nodes(true, [{node_type, all}]),"
          + " (fun W(Gone) -> receive {nodedown, N, _} -> W([N | Gone]);"
          + " {gone, From} -> From ! {gone, Gone}, W(Gone); _ -> W(Gone) end end)([]) end))";

  /** A process that has a global name and is in a group during the whole test. */
  private static final String KEEPER =
      "register(keeper, spawn(fun() -> yes = global:register_name({keeper, node()}, self()),"
          + " ok = pg:join(keepers, self()), receive stop -> ok end end))";

  /**
   * An expression for the locations of these processes in {@code global} and {@code pg}, which must
   * be equal on all nodes.
   */
  private static final String KEEPERS =
      "{[global:whereis_name({keeper, N}) || N <- " + BEAM_ONLY + "], pg:get_members(keepers)}";

  /** All three nodes must compete for the lock, even on few cores. */
  private static final Executor AT_ONCE = task -> new Thread(task, "beam-work").start();

  /** An action that affects Starling nodes. */
  interface Event {
    void happen() throws Exception;
  }

  private final List<Beam> beams = new ArrayList<>();

  GlobalCluster(String cookie, int epmdPort) throws IOException {
    for (String name : NAMES) {
      beams.add(Beam.start(name, cookie, epmdPort));
    }
    for (Beam beam : beams) {
      beam.eval("{ok, PG} = pg:start(pg)");
    }
    for (String other : NAMES.subList(1, NAMES.size())) {
      assertEquals("pong", beam(0).eval("net_adm:ping('" + other + "')"));
    }
    awaitPeers(List.of(), List.of());
    for (Beam beam : beams) {
      beam.eval(WATCHER);
      beam.eval(KEEPER);
    }
    for (Beam beam : beams) {
      Await.until("all keepers are known", SOON, () -> keepers(beam).equals("{3,3,true}"));
    }
  }

  Beam beam(int index) {
    return beams.get(index);
  }

  /**
   * Connects each of the three nodes to a Starling node. An attempt fails if the Starling node,
   * which has just learned of them, dials at the same time and its own attempt comes first.
   */
  void connectTo(String node) {
    for (Beam beam : beams) {
      Await.until(
          "connected to " + node,
          SOON,
          () -> beam.eval("net_kernel:connect_node('" + node + "')").equals("true"));
    }
  }

  /**
   * Returns the number of names, the number of members, and whether both are the same processes.
   */
  private static String keepers(Beam beam) {
    return beam.eval(
        "(fun({Named, Joined}) -> {length([P || P <- Named, is_pid(P)]), length(Joined),"
            + " lists:sort(Named) =:= lists:sort(Joined)} end)("
            + KEEPERS
            + ")");
  }

  /**
   * Waits until each node is connected to these Starling nodes and to the other two Erlang nodes.
   */
  void awaitPeers(Collection<String> visible, Collection<String> hidden) {
    for (int i = 0; i < beams.size(); i++) {
      awaitPeers(i, visible, hidden);
    }
  }

  /**
   * Waits until one node is connected to these Starling nodes and to the other two Erlang nodes.
   */
  void awaitPeers(int index, Collection<String> visible, Collection<String> hidden) {
    List<String> seen = new ArrayList<>(NAMES);
    seen.remove(index);
    seen.addAll(visible);
    String wanted = "{" + quoted(seen) + "," + quoted(hidden) + "}";
    Await.until(
        NAMES.get(index) + " is connected with " + wanted,
        SOON,
        () -> beam(index).eval("{lists:sort(nodes()), lists:sort(nodes(hidden))}").equals(wanted));
  }

  /**
   * Uses names, locks and groups on all three nodes at once. They compete for the same lock.
   *
   * @param lockedOn Erlang's list of the nodes on which to lock
   */
  void work(String lockedOn) throws Exception {
    workWhile(lockedOn, () -> {});
  }

  /** Uses names, locks and groups while an action runs that does not involve these nodes. */
  void workWhile(String lockedOn, Event event) throws Exception {
    String work =
        "Name = {node(), make_ref()}, Me = self(), yes = global:register_name(Name, Me),"
            + (" [Me, Me, Me] = [erpc:call(N, global, whereis_name, [Name]) || N <- BEAMS],")
            + " yes = global:re_register_name(Name, Me), _ = global:unregister_name(Name),"
            + (" [undefined, undefined, undefined] ="
                + " [erpc:call(N, global, whereis_name, [Name]) || N <- BEAMS],")
            + " true = global:set_lock({lock, Me}, LOCKED_ON),"
            + " true = global:del_lock({lock, Me}, LOCKED_ON),"
            + " done = global:trans({lock, Me}, fun() -> done end, LOCKED_ON),"
            + " ok = global:sync(), ok = pg:join(workers, Me),"
            + " true = lists:member(Me, pg:get_members(workers)), ok = pg:leave(workers, Me)";
    String expression = bounded(work.replace("BEAMS", BEAM_ONLY).replace("LOCKED_ON", lockedOn));
    List<CompletableFuture<String>> results =
        beams.stream()
            .map(beam -> CompletableFuture.supplyAsync(() -> beam.eval(expression), AT_ONCE))
            .toList();
    event.happen();
    for (CompletableFuture<String> result : results) {
      assertEquals("done", result.join());
    }
  }

  /**
   * Returns an expression that runs in a separate process. Its result is {@code done}, the reason
   * of a failure, or the stack trace of a hang.
   */
  private static String bounded(String expressions) {
    return "(fun() -> {P, M} = spawn_monitor(fun() -> "
        + expressions
        + ", exit(done) end), receive {'DOWN', M, process, P, R} -> R after "
        + CALL_MS_MAX
        + " -> {hangs, process_info(P, current_stacktrace)} end end)()";
  }

  /** Starts a transaction on all visible nodes without waiting for it. */
  void startWaitingTransaction(int index) {
    beam(index)
        .eval(
            "put(waiting, spawn_monitor(fun() -> exit(global:trans({held, self()},"
                + " fun() -> went_on end, "
                + ALL_VISIBLE
                + ")) end))");
  }

  /** Waits for the started transaction and returns its result. Must be called only once. */
  String endOfWaitingTransaction(int index) {
    return beam(index)
        .eval(
            "(fun({P, M}) -> receive {'DOWN', M, process, P, R} -> R after "
                + CALL_MS_MAX
                + " -> hangs end end)(erase(waiting))");
  }

  /**
   * Checks that the three nodes stayed connected, kept all names and members, and logged nothing.
   */
  void assertUndisturbed() {
    for (Beam beam : beams) {
      String gone =
          beam.eval("(fun() -> watcher ! {gone, self()}, receive {gone, Gone} -> Gone end end)()");
      for (String name : NAMES) {
        assertTrue(!gone.contains("'" + name + "'"), () -> "disconnected from each other: " + gone);
      }
      assertEquals("{3,3,true}", keepers(beam));
      Await.until(
          "all workers have left the group",
          SOON,
          () -> beam.eval("pg:get_members(workers)").equals("[]"));
      // Once these processes have answered, their log entries exist and are written.
      beam.eval("global:info(), sys:get_state(net_kernel), logger_std_h:filesync(default)");
      assertEquals("", beam.output(), "nothing is logged");
    }
  }

  private static String quoted(Collection<String> names) {
    return new TreeSet<>(names)
        .stream().map(name -> "'" + name + "'").toList().toString().replace(", ", ",");
  }

  @Override
  public void close() {
    beams.forEach(Beam::close);
  }
}
