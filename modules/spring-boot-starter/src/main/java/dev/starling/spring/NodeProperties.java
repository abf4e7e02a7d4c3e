package dev.starling.spring;

import static dev.starling.spring.internal.settings.Settings.ifSet;

import dev.starling.core.api.Role;
import dev.starling.erldist.input.TypedValues;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Fsync;
import dev.starling.swarm.Mesh;
import dev.starling.swarm.SwarmBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.util.unit.DataSize;

/**
 * The properties that most applications leave alone. Each is a method of {@link SwarmBuilder}.
 *
 * @param strict Whether the start logs one warning with the unmet items of the checklist for
 *     production.
 * @param formerCookie Another cookie that is valid while some nodes still use it.
 * @param formerSwarm Earlier name of the swarm, whose stored data the node may bring along.
 * @param rightsFile File that says what each node may do. Default: all may do everything.
 * @param quorumSize Votes that a leader needs among a fixed set of machines, instead of voters.
 *     Above 1, locks, shards and atomic calls are refused.
 * @param role Initial role: auto, observer or relay. Default: auto.
 * @param hidden Whether to hide this node from nodes() on Erlang nodes. Default: false.
 * @param mesh Which nodes connect to each other. Default: auto.
 * @param leaf Whether the node connects only to its bases, and never leads. Default: false.
 * @param bases Addresses, HOST:PORT, at which the bases of a leaf answer, whatever their names.
 * @param register Shared map in which a base keeps an entry for each leaf. Default: none.
 * @param epmd How nodes look up each other's ports. Default: auto.
 * @param epmdPort TCP port of EPMD. Default: ERL_EPMD_PORT, or 4369.
 * @param busyPolling Whether the node polls its sockets before it sleeps. Default: false.
 * @param pacing Whether the node sends only as fast as each link delivers. Default: true.
 * @param pingInterval How often to ping each node. Default: 1s.
 * @param suspectAfter Silence after which a node is suspected. Default: 5s.
 * @param downAfter Silence after which a node is down. Default: 30s.
 * @param forgetAfter How long to list a node that is down. Default: 1h.
 * @param discoveryGrace How long a new node looks for a swarm that exists. Default: 6s.
 * @param syncInterval How often nodes compare shared data while it changes. Default: 500ms.
 * @param antiEntropyInterval How often nodes compare shared data while it does not change. Default:
 *     60s.
 * @param replicaRetention How long version vectors list earlier processes. Default: 24h.
 * @param criticalDeadline How long to retry a critical message. Default: 60s.
 * @param waitForAbsent Whether a critical message waits for a known node that is no member.
 *     Default: with leaves.
 * @param redeliverOnFailure Whether a message from an outbox comes again if a handler throws.
 * @param outboxLimit Size of all pending bodies in the outbox. Default: 1GB, less on a small disk.
 * @param fsync When a write to the data directory is complete. Default: always.
 * @param durableAcks Whether the node confirms writes only when they are on its disk. Default: true
 *     with a data directory, except on a leaf.
 * @param bufferMemory Memory for queues and buffers, such as 64MB. Default: half of the heap.
 * @param storeMemory Memory for shared data. Default: a quarter of the heap.
 * @param grantsCarryData Whether locks, shards and jobs wait for shared data. Default: true.
 */
@ConfigurationProperties("starling")
record NodeProperties(
    @Nullable Boolean strict,
    @Nullable String formerCookie,
    @Nullable String formerSwarm,
    @Nullable Path rightsFile,
    @Nullable Integer quorumSize,
    @Nullable Role role,
    @Nullable Boolean hidden,
    @Nullable Mesh mesh,
    @Nullable Boolean leaf,
    @Nullable List<String> bases,
    @Nullable String register,
    @Nullable EpmdMode epmd,
    @Nullable Integer epmdPort,
    @Nullable Boolean busyPolling,
    @Nullable Boolean pacing,
    @Nullable Duration pingInterval,
    @Nullable Duration suspectAfter,
    @Nullable Duration downAfter,
    @Nullable Duration forgetAfter,
    @Nullable Duration discoveryGrace,
    @Nullable Duration syncInterval,
    @Nullable Duration antiEntropyInterval,
    @Nullable Duration replicaRetention,
    @Nullable Duration criticalDeadline,
    @Nullable Boolean waitForAbsent,
    @Nullable Boolean redeliverOnFailure,
    @Nullable DataSize outboxLimit,
    @Nullable Fsync fsync,
    @Nullable Boolean durableAcks,
    @Nullable DataSize bufferMemory,
    @Nullable DataSize storeMemory,
    @Nullable Boolean grantsCarryData) {

  void applyTo(SwarmBuilder builder) {
    if (Boolean.TRUE.equals(strict)) {
      builder.strict();
    }
    ifSet(formerCookie, builder::formerCookie);
    ifSet(formerSwarm, builder::formerSwarmName);
    ifSet(rightsFile, builder::rightsFile);
    ifSet(quorumSize, builder::quorumSize);
    ifSet(role, builder::role);
    ifSet(hidden, builder::hidden);
    ifSet(mesh, builder::mesh);
    ifSet(leaf, builder::leaf);
    ifSet(
        bases,
        all -> builder.bases(TypedValues.list(String.join(",", all)).toArray(String[]::new)));
    ifSet(register, builder::register);
    ifSet(epmd, builder::epmd);
    ifSet(epmdPort, builder::epmdPort);
    ifSet(busyPolling, builder::busyPolling);
    ifSet(pacing, builder::pacing);
    ifSet(pingInterval, builder::pingInterval);
    ifSet(suspectAfter, builder::suspectAfter);
    ifSet(downAfter, builder::downAfter);
    ifSet(forgetAfter, builder::forgetAfter);
    ifSet(discoveryGrace, builder::discoveryGrace);
    ifSet(syncInterval, builder::syncInterval);
    ifSet(antiEntropyInterval, builder::antiEntropyInterval);
    ifSet(replicaRetention, builder::replicaRetention);
    ifSet(criticalDeadline, builder::criticalDeadline);
    ifSet(waitForAbsent, builder::waitForAbsent);
    ifSet(redeliverOnFailure, builder::redeliverOnFailure);
    ifSet(outboxLimit, size -> builder.outboxLimit(size.toBytes()));
    ifSet(fsync, builder::fsync);
    ifSet(durableAcks, builder::durableAcks);
    ifSet(bufferMemory, size -> builder.bufferMemory(size.toBytes()));
    ifSet(storeMemory, size -> builder.storeMemory(size.toBytes()));
    ifSet(grantsCarryData, builder::grantsCarryData);
  }
}
