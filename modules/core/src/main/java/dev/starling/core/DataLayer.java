package dev.starling.core;

import dev.starling.core.api.Quorum;
import dev.starling.core.api.Right;
import dev.starling.core.api.Role;
import dev.starling.core.grant.Grants;
import dev.starling.core.message.Lane;
import dev.starling.core.message.Message;
import dev.starling.core.overlay.Durability;
import dev.starling.core.overlay.NodeMembers;
import dev.starling.core.overlay.NodeOutput;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.overlay.WriteMajority;
import dev.starling.core.port.Home;
import dev.starling.core.port.Now;
import dev.starling.core.port.StateJournal;
import dev.starling.core.problem.DiskWatch;
import dev.starling.core.restricted.FeedParts;
import dev.starling.core.restricted.base.FeedServer;
import dev.starling.core.restricted.leaf.Conversion;
import dev.starling.core.restricted.leaf.FeedClient;
import dev.starling.core.restricted.leaf.FormerStore;
import dev.starling.core.session.ProtocolList;
import dev.starling.core.time.SwarmTime;
import dev.starling.crdt.Replica;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The second step of a node's assembly: the journal, the shared data, and the feeds of restricted
 * leaves.
 */
final class DataLayer {
  final Durability durability;
  final DiskWatch journalWatch = new DiskWatch();
  final WriteMajority majority;
  final SwarmTime time;
  final TacticalOverlay overlay;
  final FeedParts parts;
  final FeedServer feeds;

  /** Null unless this node is a restricted leaf. */
  final @Nullable FeedClient feed;

  /** See {@link FormerStore}. */
  StateJournal.@Nullable Aside aside;

  private final ProtocolList protocols;
  private final NetworkLayer network;
  private final LaterProtocols later;

  DataLayer(CoreStart start, NetworkLayer network, LaterProtocols later) {
    this.protocols = start.protocols();
    this.network = network;
    this.later = later;
    CoreConfig config = start.config();
    String self = config.node();
    this.durability =
        new Durability(start.journal(), later::image, config.overlay().durableAcks().isOn());
    this.majority =
        new WriteMajority(
            self,
            writeQuorum(config, self),
            network.monitor.members(),
            network.peers,
            later::election,
            later::holdsAnyLock);
    this.time = new SwarmTime(network.peers.isLeaf());
    Replica replica = Replica.of(self, start.incarnation());
    boolean restricted = network.peers.ownGrants() != null;
    var store = restricted ? FormerStore.restore(start.kept(), replica) : start.kept().store();
    this.aside = restricted ? null : FormerStore.keep(start.kept(), replica, start.problems());
    this.overlay =
        new TacticalOverlay(
            // No member asks a restricted leaf for the changes that it has missed.
            restricted ? config.overlay().withRecords(0, 0) : config.overlay(),
            replica,
            Conversion.atStart(store, start.kept().home(), replica, restricted),
            durability,
            start.random(),
            time,
            new NodeOutput(network.links, start.events(), later::raiseIncarnation),
            new NodeMembers(
                network.monitor.members(),
                network.peers,
                later::usesPartialView,
                later::completeness),
            majority);
    overlay.inherit(start.kept().unconfirmed());
    this.parts =
        new FeedParts(
            self,
            network.peers,
            network.monitor.members(),
            network.links,
            overlay,
            durability,
            start.problems());
    this.feeds = new FeedServer(parts, config.creation(), later::mayServeLeaves);
    this.feed =
        restricted
            ? startFeed(
                parts,
                config.swarm(),
                start.kept().home(),
                Conversion.lastName(store, self),
                start.random())
            : null;
    network.links.pullFrom(Lane.STATE, this::pollState);
  }

  private FeedClient startFeed(
      FeedParts parts, String swarm, Home home, String lastName, RandomGenerator random) {
    boolean isAtHome = swarm.isEmpty() || home.swarm().isEmpty() || swarm.equals(home.swarm());
    FeedClient client =
        new FeedClient(parts, new FeedHost(), random.nextLong(), isAtHome, lastName);
    overlay.writeThrough(client);
    network.peers.setOwnGrants(client.grants());
    return client;
  }

  private final class FeedHost implements FeedClient.Host {
    @Override
    public boolean isHolding() {
      return later.isMoveHolding();
    }

    @Override
    public void decideMove(String base, boolean related) {
      later.decideMove(base, related);
    }

    @Override
    public void handleGrants(Grants grants) {
      network.peers.setOwnGrants(grants);
      protocols.handleRightsChanged();
    }

    @Override
    public void seekOtherBases(Now now) {
      network.connector.seekOtherBases(now);
    }

    @Override
    public List<Long> restoredSeries() {
      return later.restoredSeries();
    }

    @Override
    public long countPending(List<Long> series) {
      return later.countPending(series);
    }
  }

  private @Nullable Message pollState(Now now, String node, Lane lane, int maxBytes) {
    Message message = overlay.poll(now, node, maxBytes);
    return message == null ? feeds.poll(now, node, maxBytes) : message;
  }

  /** An observer counts on the voters of others, so it is no majority by itself. */
  private static Quorum writeQuorum(CoreConfig config, String self) {
    boolean observes =
        config.topology().role() == Role.OBSERVER || !config.rights().allows(self, Right.LEAD);
    return observes && !config.topology().choseQuorum()
        ? Quorum.ofSize(2)
        : config.topology().quorum();
  }
}
