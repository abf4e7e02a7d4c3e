package dev.starling.testkit.support;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Role;
import dev.starling.core.api.Voters;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.world.Disks;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;

/** Three voters, a spare and a leaf of each kind, all with disks. The leaves lack the setting. */
public final class DurableFleet {
  public static final String A = "base@a";
  public static final String B = "base@b";
  public static final String C = "base@c";
  public static final String SPARE = "base@d";
  public static final String LEAF = "van@fleet";
  public static final String RESTRICTED = "truck@fleet";
  public static final List<String> VOTERS = List.of(A, B, C);
  public static final List<String> BASES = List.of(A, B, C, SPARE);

  private static final Map<String, String> HOSTS = Map.of("hosts", String.join(",", BASES));
  private static final Rights RIGHTS =
      Rights.parse("base@* all\nvan@fleet all\ntruck@fleet restricted write:maps/m/*");

  public final VirtualSwarm swarm;
  public final Disks disks;
  public final SyncedKeys synced;
  private int scans;

  /** Starts the voters, of which {@link #A} commands. */
  public DurableFleet(long seed, boolean durableAcks) {
    swarm = new VirtualSwarm(seed);
    disks = worldOf(swarm).disks();
    synced = new SyncedKeys(swarm);
    swarm.add(A, B, C, SPARE, LEAF, RESTRICTED);
    for (String node : swarm.nodes()) {
      boolean isBase = BASES.contains(node);
      swarm.configure(
          node,
          it -> {
            it.rights(RIGHTS).dataDirectory(Path.of("data")).discovery("epmd", HOSTS);
            if (isBase) {
              it.quorum(Quorum.majorityOf(3)).durableAcks(durableAcks);
            } else {
              it.leaf(true);
            }
          });
    }
    for (String node : VOTERS) {
      swarm.start(node);
      swarm.advance(ofSeconds(1));
    }
    swarm.advance(ofSeconds(15));
  }

  public void start(String... nodes) {
    swarm.start(nodes);
    swarm.advance(ofSeconds(15));
  }

  /** Adds a further base with {@code durableAcks}. */
  public void addBase(String node) {
    swarm.add(node);
    swarm.configure(
        node,
        it ->
            it.rights(RIGHTS)
                .dataDirectory(Path.of("data"))
                .discovery("epmd", HOSTS)
                .quorum(Quorum.majorityOf(3))
                .durableAcks(true));
  }

  /** Adds a node that has neither a disk nor a quorum of its own. */
  public void startObserver(String node) {
    startObserver(node, it -> {});
  }

  public void startObserver(String node, Consumer<SwarmBuilder> settings) {
    swarm.add(node);
    swarm.configure(node, settings);
    swarm.configure(node, it -> it.role(Role.OBSERVER).rights(RIGHTS).discovery("epmd", HOSTS));
    start(node);
  }

  public SharedMap<String, Integer> map(String node) {
    return swarm.node(node).map("m", String.class, Integer.class);
  }

  /** Returns the voters that a node knows. */
  public List<String> voters(String node) {
    return swarm.node(node).topology().voters().seats().stream().map(Voters.Voter::node).toList();
  }

  public boolean commands(String node) {
    return swarm.node(node).isAlive()
        && swarm.node(node).topology().commander().filter(it -> it.node().equals(node)).isPresent();
  }

  /** Returns the voters of the node that commands; none during an election. */
  public List<String> commandedVoters() {
    return swarm.nodes().stream()
        .filter(this::commands)
        .findFirst()
        .map(this::voters)
        .orElse(List.of());
  }

  /** Sets the rate of the links between some bases and the others. */
  public void separate(List<String> far, long bitsPerSecond) {
    for (String near : BASES) {
      if (!far.contains(near)) {
        far.forEach(node -> swarm.link(near, node).rate(bitsPerSecond).roundTrip(ofMillis(30)));
      }
    }
  }

  /** Writes values of 8,000 bytes that do not compress, behind which later writes must queue. */
  public void importScans(String node, int count) {
    Random random = new Random(scans);
    for (int i = 0; i < count; i++) {
      byte[] scan = new byte[8_000];
      random.nextBytes(scan);
      var unused =
          swarm.node(node).map("scans", String.class, byte[].class).put("scan" + scans++, scan);
    }
  }

  /** Kills all nodes, which ends the threads of their tasks. */
  public void end() {
    swarm.nodes().forEach(swarm::kill);
  }
}
