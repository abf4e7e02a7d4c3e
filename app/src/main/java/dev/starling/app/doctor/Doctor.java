package dev.starling.app.doctor;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.PeerKind;
import dev.starling.core.api.Problem;
import dev.starling.core.api.StrategyStatus;
import dev.starling.core.api.Value;
import dev.starling.core.api.ValueException;
import dev.starling.core.api.Voters;
import dev.starling.core.problem.ProblemCause;
import dev.starling.crdt.HybridClock;
import dev.starling.erldist.connection.NodeName;
import dev.starling.erldist.connection.contract.ConnectException;
import dev.starling.erldist.connection.contract.ConnectFailure;
import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.node.ErlNode;
import dev.starling.server.json.VotersAdvice;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.SwarmNode;
import dev.starling.swarm.internal.host.NetworkDiagnosis;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Examines how a node meets others. Uses a node of its own with the same settings, so that it meets
 * the same obstacles.
 */
public final class Doctor {
  /** Longer than the 5 s between two heartbeats or lookups of any discovery strategy. */
  private static final Duration SEARCH = Duration.ofSeconds(6);

  /** Longer than a dial with all its timeouts. */
  private static final Duration CONNECT = Duration.ofSeconds(20);

  private static final Duration CALL = Duration.ofSeconds(5);
  private static final long POLL_MILLIS = 20;
  private static final String KEEPS_OUT =
      " answers, but its rights keep out the name of the doctor, so its clock and voters are not checked";
  private static final Set<ConnectFailure> NO_ANSWER =
      Set.of(
          ConnectFailure.EPMD_UNREACHABLE,
          ConnectFailure.UNREACHABLE,
          ConnectFailure.TIMEOUT,
          ConnectFailure.STALLED);

  private final Swarm swarm;
  private final Consumer<CheckResult> findings;

  /**
   * Creates a doctor.
   *
   * @param swarm a node that was started for this purpose
   * @param findings receives each result as soon as it is known
   */
  public Doctor(Swarm swarm, Consumer<CheckResult> findings) {
    this.swarm = swarm;
    this.findings = findings;
  }

  /** Lists the nodes that discovery finds. Takes at least 6 s. */
  public void examineDiscovery() throws InterruptedException {
    search(() -> false);
    reportStrategies();
    List<String> bases = swarm instanceof SwarmNode real ? real.bases() : List.of();
    if (!bases.isEmpty()) {
      checkBases((SwarmNode) swarm);
    }
    List<NodeHealth> found = swarm.monitor().all();
    for (NodeHealth node : found) {
      if (!node.connected() && swarm.monitor().isLeaf(node.node())) {
        report(true, "found", node.node() + ", a leaf behind its base");
      } else if (!node.connected() && !bases.isEmpty()) {
        report(true, "found", node.node() + ", through a base");
      } else {
        report(
            node.connected(),
            "found",
            node.node() + (node.connected() ? "" : ", which is not connected"));
      }
    }
    for (NodeHealth node : found) {
      if (node.connected() && checkVoters(node.node())) {
        break;
      }
    }
    if (!refusers().isEmpty()) {
      refusers().forEach(node -> report(true, "found", node + KEEPS_OUT));
      return;
    }
    if (found.stream().noneMatch(NodeHealth::connected)) {
      diagnose(NetworkDiagnosis::whyIsolated).ifPresent(why -> report(false, "network", why));
    }
    if (found.isEmpty()) {
      report(false, "found", "no other node; name one to find out why: starling doctor APP@HOST");
    }
  }

  /**
   * Finds out why {@code node} and this host do not meet. Closes the doctor's node if they do, so
   * that its traffic does not disturb the last check. A leaf with addresses of bases examines a
   * base that answers there, preferably {@code node}.
   */
  public void examine(NodeName node) throws InterruptedException {
    if (swarm instanceof SwarmNode leaf && !leaf.bases().isEmpty()) {
      examineBase(leaf, node);
    } else {
      examineByName(node);
    }
  }

  private void examineBase(SwarmNode leaf, NodeName wanted) throws InterruptedException {
    Map<String, String> addresses = checkBases(leaf);
    reportStrategies();
    if (addresses.isEmpty()) {
      return;
    }
    boolean answers = addresses.containsKey(wanted.toString());
    String base = answers ? wanted.toString() : addresses.keySet().iterator().next();
    String address = Objects.requireNonNull(addresses.get(base));
    String other = answers ? "" : ", and is examined in place of " + wanted;
    report(true, "bases", base + " answers at " + address + other);
    // A node counts as a BEAM node until its greeting has arrived.
    await(() -> isStarling(base) || isRefusedBy(base));
    examineConnected(NodeName.parse(base), address);
  }

  private boolean namesDiffer(NodeName node) {
    return NodeName.parse(swarm.self().name()).isLong() != node.isLong();
  }

  private void examineByName(NodeName node) throws InterruptedException {
    boolean namesDiffer = namesDiffer(node);
    if (!namesDiffer) {
      report(true, "name", "both hosts have " + (node.isLong() ? "long" : "short") + " names");
    }
    boolean found = isDiscovered(node);
    checkAddress(node);
    reportStrategies();
    if (found) {
      report(true, "discovery", "finds " + node);
    }
    if (isConnected(node) || isRefusedBy(node.toString()) || connect(node)) {
      if (!found) {
        report(
            false,
            "discovery",
            "does not find %s within %d s; %s"
                .formatted(node, SEARCH.toSeconds(), whyNotFound(node)));
      }
      examineConnected(node, node.toString());
    } else if (namesDiffer) {
      reportMixedNames(node, false);
    }
  }

  /** On a slow link or a busy host, the handshake can last longer than the search. */
  private boolean isDiscovered(NodeName node) throws InterruptedException {
    Future<Void> found = swarm instanceof SwarmNode real ? real.whenFound(node.toString()) : null;
    return search(() -> isConnected(node) || isFailing(node)) || (found != null && found.isDone());
  }

  /** Runs the checks that need a connection. {@code target} is the name or address to dial. */
  private void examineConnected(NodeName node, String target) throws InterruptedException {
    Supplier<ErlNode> bareNodes = swarm instanceof SwarmNode real ? real.bareNodes() : null;
    await(() -> isConnected(node) || isRefusedBy(node.toString()));
    if (isRefusedBy(node.toString())) {
      report(true, "rights", node + KEEPS_OUT);
    } else {
      checkClock(node);
      checkVoters(node.toString());
      if (namesDiffer(node)) {
        reportMixedNames(node, isStarling(node.toString()));
      }
    }
    if (bareNodes != null) {
      swarm.close();
      findings.accept(new PacketCheck(bareNodes, target).run());
    }
  }

  /** Reports the addresses that fail. Returns each base that answers, with its address. */
  private Map<String, String> checkBases(SwarmNode leaf) throws InterruptedException {
    await(
        CONNECT,
        () ->
            leaf.bases().stream()
                .allMatch(it -> leaf.baseAt(it) != null || problemOf(it).isPresent()));
    Map<String, String> addresses = new LinkedHashMap<>();
    for (String address : leaf.bases()) {
      String base = leaf.baseAt(address);
      Optional<String> problem = problemOf(address);
      if (base == null || problem.isPresent()) {
        report(false, "bases", address + ": " + problem.orElse("no base answers"));
      } else {
        addresses.putIfAbsent(base, address);
      }
    }
    return addresses;
  }

  private Optional<String> problemOf(String subject) {
    return swarm.problems().stream()
        .filter(it -> it.subject().equals(subject))
        .map(Problem::text)
        .findFirst();
  }

  private String whyNotFound(NodeName node) {
    boolean gossips =
        swarm.strategies().stream().anyMatch(it -> it.strategy().startsWith("gossip"));
    return diagnose(network -> network.whyNotFound(node.toString()))
        .orElse(
            "both nodes need the same --strategy with the same options"
                + (gossips ? ", and gossip needs a network that passes multicast" : "")
                + "; instead, you can name the node: --strategy epmd --hosts "
                + node);
  }

  /** Returns the first answer that a strategy of discovery has. */
  private Optional<String> diagnose(Function<NetworkDiagnosis, Optional<String>> question) {
    return swarm instanceof SwarmNode real
        ? real.diagnoses().stream().map(question).flatMap(Optional::stream).findFirst()
        : Optional.empty();
  }

  /** Returns whether discovery has found a node that cannot be connected. */
  private boolean isFailing(NodeName node) {
    return problemOf(node.toString()).isPresent() || isRefusedBy(node.toString());
  }

  private boolean isRefusedBy(String node) {
    return refusers().contains(node);
  }

  private List<String> refusers() {
    return swarm.problems().stream()
        .filter(it -> it.code().equals(ProblemCause.REFUSED.code()))
        .map(Problem::about)
        .toList();
  }

  private boolean isStarling(String node) {
    return swarm.monitor().health(node).filter(it -> it.kind() == PeerKind.STARLING).isPresent();
  }

  private void reportMixedNames(NodeName node, boolean isStarling) {
    String text =
        "one name is long (its host has a dot) and one is short, which only BEAM nodes mind";
    String advice =
        ("; if " + node + " is one, call the doctor with the --name of your node, and give all")
            + " nodes long names or all short ones";
    report(isStarling, "name", isStarling ? text : text + advice);
  }

  private void checkAddress(NodeName node) {
    try {
      String addresses =
          Arrays.stream(InetAddress.getAllByName(node.host()))
              .map(InetAddress::getHostAddress)
              .collect(Collectors.joining(", "));
      report(true, "address", node.host() + " is " + addresses);
    } catch (UnknownHostException e) {
      // Heartbeats of gossip contain the address.
      boolean known = isConnected(node);
      report(
          known,
          "address",
          "this machine does not know the host "
              + node.host()
              + (known
                  ? ", but has its address from discovery; BEAM nodes need an entry in DNS or"
                      + " /etc/hosts"
                  : "; add it to DNS or /etc/hosts, or give the node a name with an IP address"));
    }
  }

  private void reportStrategies() {
    for (StrategyStatus strategy : swarm.strategies()) {
      String failure = strategy.failure();
      if (failure != null) {
        report(false, strategy.strategy(), failure);
      }
    }
  }

  private boolean connect(NodeName node) throws InterruptedException {
    try {
      swarm
          .connect(node.toString())
          .toCompletableFuture()
          .get(CONNECT.toMillis(), TimeUnit.MILLISECONDS);
      report(true, "connection", "works: EPMD, port and cookie are right");
      return true;
    } catch (ExecutionException | TimeoutException e) {
      if (isRefusedBy(node.toString())) {
        return true;
      }
      report(false, "connection", whyNotConnected(node, e));
      return false;
    }
  }

  /** What a host has answered, such as a wrong cookie, counts more than a strategy's opinion. */
  private String whyNotConnected(NodeName node, Exception failure) throws InterruptedException {
    Optional<String> known = diagnose(network -> network.whyUnreachable(node.toString()));
    return known.isPresent() && isSilent(node) ? known.get() : Causes.describe(failure);
  }

  /** Replaces the doctor's node by a bare one, whose dial tells the kind of its failure. */
  private boolean isSilent(NodeName node) throws InterruptedException {
    Supplier<ErlNode> bareNodes = ((SwarmNode) swarm).bareNodes();
    swarm.close();
    try (ErlNode bare = bareNodes.get()) {
      bare.connect(node.toString()).toCompletableFuture().get();
      return false;
    } catch (ExecutionException e) {
      return e.getCause() instanceof ConnectException dial && NO_ANSWER.contains(dial.failure());
    }
  }

  private void checkClock(NodeName node) throws InterruptedException {
    long theirs;
    try {
      theirs = clockOf(node);
    } catch (ExecutionException | TimeoutException e) {
      report(false, "clock", "cannot be read: " + Causes.describe(e));
      return;
    }
    long seconds = Math.round((theirs - System.currentTimeMillis()) / 1_000.0);
    boolean good = Math.abs(seconds) * 1_000 < HybridClock.DEFAULT_BOUND_MILLIS;
    String order = seconds > 0 ? "ahead of" : "behind";
    report(
        good,
        "clock",
        good
            ? "differs by less than a minute"
            : "the clock of %s is %d s %s this one; run NTP on both hosts"
                .formatted(node, Math.abs(seconds), order));
  }

  /**
   * Asks a node for its voters, since the doctor itself is not connected to all of them.
   *
   * @return false if the node cannot tell
   */
  private boolean checkVoters(String node) throws InterruptedException {
    if (!isStarling(node)) {
      return false;
    }
    Voters voters;
    try {
      voters = toVoters(call(NodeName.parse(node), "starling", "voters", List.of()));
    } catch (ExecutionException | TimeoutException | ValueException e) {
      return false;
    }
    if (voters.wanted() > 0) {
      String advice = VotersAdvice.of(voters);
      report(
          advice.isEmpty(),
          "voters",
          advice.isEmpty()
              ? "%s reaches all %d".formatted(node, voters.seats().size())
              : "as %s sees it, %s".formatted(node, advice));
    }
    return true;
  }

  private static Voters toVoters(Value answer) {
    List<Voters.Voter> seats =
        answer.get("seats").asList(Value.class).stream()
            .map(seat ->
                new Voters.Voter(
                    seat.text("node"),
                    seat.text("state").equals("present")
                        ? Voters.Voter.State.PRESENT
                        : Voters.Voter.State.MISSING))
            .toList();
    return new Voters(
        answer.get("wanted").as(Integer.class),
        seats,
        answer.integer("version"),
        answer.text("why_no_commander"));
  }

  private long clockOf(NodeName node)
      throws ExecutionException, InterruptedException, TimeoutException {
    if (!isStarling(node.toString())) {
      try {
        return beamClock(node);
      } catch (ExecutionException | TimeoutException e) {
        // Its greeting may still have been on its way.
        if (!await(() -> isStarling(node.toString()))) {
          throw e;
        }
      }
    }
    return starlingClock(node);
  }

  private long beamClock(NodeName node)
      throws ExecutionException, InterruptedException, TimeoutException {
    return call(node, "os", "system_time", List.of(Value.atom("millisecond"))).as(Long.class);
  }

  /** A Starling node reports when it last heard this one, which is about now, by its own clock. */
  private long starlingClock(NodeName node)
      throws ExecutionException, InterruptedException, TimeoutException {
    Optional<Value> self =
        call(node, "starling", "nodes", List.of()).asList(Value.class).stream()
            .filter(each -> each.get("node").as(String.class).equals(swarm.self().name()))
            .findFirst();
    return self.map(each -> each.get("last_seen_ms").as(Long.class))
        .orElseGet(System::currentTimeMillis);
  }

  private Value call(NodeName node, String module, String function, List<Value> arguments)
      throws ExecutionException, InterruptedException, TimeoutException {
    return swarm
        .call(node.toString(), module, function, arguments, CALL)
        .toCompletableFuture()
        .get(CONNECT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private boolean isConnected(NodeName node) {
    return swarm.monitor().health(node.toString()).filter(NodeHealth::connected).isPresent();
  }

  /** Same as {@link #await}, but first waits up to as long for a slow strategy to answer. */
  private boolean search(BooleanSupplier condition) throws InterruptedException {
    if (swarm instanceof SwarmNode real) {
      Future<Void> first = real.firstSearch();
      await(() -> first.isDone() || condition.getAsBoolean());
    }
    return await(condition);
  }

  /** Waits for a condition for as long as discovery needs. Returns whether it holds. */
  private static boolean await(BooleanSupplier condition) throws InterruptedException {
    return await(SEARCH, condition);
  }

  private static boolean await(Duration limit, BooleanSupplier condition)
      throws InterruptedException {
    long endNanos = System.nanoTime() + limit.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - endNanos >= 0) {
        return false;
      }
      Thread.sleep(POLL_MILLIS);
    }
    return true;
  }

  private void report(boolean good, String subject, String text) {
    findings.accept(new CheckResult(good, subject, text));
  }
}
