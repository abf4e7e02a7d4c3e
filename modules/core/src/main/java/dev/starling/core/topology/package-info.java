/**
 * Leader election by seniority, by vote or through a lease store, and roles. The rules and their
 * reasons are in {@code docs/internals/protocols/topology.md}. Begin with {@code TopologyManager},
 * which gets all inputs, and asks one {@code Election} to decide.
 *
 * <h2>Towards the rest of the node</h2>
 *
 * <ul>
 *   <li>{@code TopologyManager} and its {@code TopologyConfig}.
 *   <li>{@code Mandate} tells the locks who may grant them; {@code LockKeeper} is what the election
 *       asks of them.
 *   <li>{@code Participation} tells what a node waits for when it starts or leaves, and {@code
 *       Unfinished} what it has not handed over.
 *   <li>{@code VoterAdmin} performs an operator's requests.
 *   <li>{@code TopologySnapshots} and {@code ShownTopology} make the snapshots and events for
 *       users.
 * </ul>
 *
 * <h2>What all elections share</h2>
 *
 * <ul>
 *   <li>The members: {@code ConnectedMembers}, {@code PeerState} and {@code PeerStates}. {@code
 *       StateSender} and {@code OwnNotes} announce this node.
 *   <li>Who should command: {@code Electorate}, {@code CandidateOrder}, {@code Rank}, {@code
 *       JoinOrder}, {@code RoleTable}, {@code Jobs} and {@code KnownJobs}.
 *   <li>Whether a new node may begin a swarm: {@code Contacts}, {@code Search}, {@code Founding}
 *       and {@code SilentNodes}.
 *   <li>The result: {@code ElectionStatus}, {@code LeaderView} and {@code CommanderReach}.
 *   <li>{@code MachineSuspension} notices a standby, after which no lease can be trusted.
 * </ul>
 *
 * <h2>The four kinds of {@code Election}</h2>
 *
 * <ul>
 *   <li>{@code SeniorityElection} takes no vote.
 *   <li>{@code LeafElection} follows the bases of a leaf.
 *   <li>{@code LeaseElection} uses a store, with {@code Isolation} and {@code HolderContact} for a
 *       node that reaches the store but not the others.
 *   <li>{@code QuorumElection} votes, with the classes below.
 * </ul>
 *
 * <h2>An election by vote</h2>
 *
 * <ul>
 *   <li>Its phase: {@code ElectionState}. {@code QuorumReport} explains what it waits for.
 *   <li>As a voter: {@code Voter}, {@code VoteRules} and {@code VoteRecovery}.
 *   <li>As a candidate: {@code Vacancy}, {@code Prospects} and {@code Candidacy}.
 *   <li>As the commander: {@code Command} renews the lease, and changes the voters as {@code
 *       SeatPlan} proposes and as {@code SeatGuard}, {@code FailingDisks} and {@code DiskProbe}
 *       allow.
 * </ul>
 */
@NullMarked
package dev.starling.core.topology;

import org.jspecify.annotations.NullMarked;
