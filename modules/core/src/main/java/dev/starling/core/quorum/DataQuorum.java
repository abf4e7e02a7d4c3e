package dev.starling.core.quorum;

import dev.starling.core.api.Commander;
import dev.starling.core.overlay.Copies;
import dev.starling.core.port.Now;
import dev.starling.core.topology.Mandate;
import dev.starling.crdt.VersionVector;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/** The nodes on which the writes of holders must be, and which the next holder therefore asks. */
final class DataQuorum {
  private final Mandate mandate;
  private final Copies copies;

  DataQuorum(Mandate mandate, Copies copies) {
    this.mandate = mandate;
    this.copies = copies;
  }

  /** Returns the connected voters; all connected members unless the voters can spare one. */
  List<String> connected() {
    return connected(_ -> true);
  }

  boolean canSpareOne() {
    return mandate.voterNames().size() >= 3;
  }

  /** Returns those of them that keep these writes. */
  List<String> keepers(VersionVector writes) {
    return connected(node -> copies.isKeptBy(node, writes));
  }

  /** Returns those of them that a test accepts. */
  List<String> connected(Predicate<String> test) {
    List<String> accepted = new ArrayList<>();
    for (String node : canSpareOne() ? mandate.voterNames() : copies.members()) {
      if (copies.isSource(node) && test.test(node)) {
        accepted.add(node);
      }
    }
    return accepted;
  }

  /**
   * Returns a majority that lacks the fewest of these changes, or else all that this node hears.
   */
  List<String> nearest(Now now, VersionVector changes) {
    List<String> chosen = new ArrayList<>();
    for (String node :
        connected().stream()
            .filter(this::hears)
            .sorted(
                Comparator.<String>comparingLong(each -> copies.mayLack(each, changes))
                    .thenComparing(each -> each))
            .toList()) {
      chosen.add(node);
      if (isQuorum(true, chosen::contains) && isMajority(now, chosen::contains)) {
        break;
      }
    }
    return chosen;
  }

  /** Nobody waits for a node that has been silent for as long as shards last. */
  boolean hears(String node) {
    return mandate.hears(node)
        && copies.silentNanos(node)
            < Math.max(3 * mandate.leaseNanos() / 2, mandate.silenceNanos());
  }

  /** Returns whether these writes would survive the end of this node. */
  boolean keep(Now now, VersionVector writes) {
    if (writes.isEmpty() || !copies.has(writes)) {
      return writes.isEmpty();
    }
    Predicate<String> has = node -> copies.isKeptBy(node, writes);
    boolean self = copies.isKeptHere(writes);
    // Without voters, this node alone is a quorum. Another copy can stand in for its failed disk.
    return isQuorum(self || (!mandate.hasVoters() && connected().stream().anyMatch(has)), has)
        && (isMajority(now, self, has)
            || (isAllHeard(self ? has.or(this::isExcused) : has) && isKnownToGrantor(has)));
  }

  /** Without voters, one node goes on without the others, and so also without their disks. */
  private boolean isExcused(String node) {
    return !mandate.hasVoters() && mandate.hasFailedDisk(node);
  }

  /**
   * Returns whether this node has no quorum of its own, in a swarm whose voters promise copies on
   * their disks. The members that it happens to hear are not enough then.
   */
  boolean observesDurableVoters() {
    return copies.awaitsDisks() && !mandate.hasVoters() && !mandate.announcedVoterNames().isEmpty();
  }

  /** Without voters, a node that hears nobody may be the one that is cut off. */
  private boolean isKnownToGrantor(Predicate<String> has) {
    if (observesDurableVoters()) {
      return false;
    }
    Commander commander = mandate.leader();
    return mandate.hasVoters()
        || (commander != null && (mandate.isSelf(commander.node()) || has.test(commander.node())));
  }

  /**
   * Sources alone can keep data, so other voters take nothing away from a quorum.
   *
   * @param self whether this node counts, if it votes
   */
  boolean isQuorum(boolean self, Predicate<String> has) {
    return mandate.isQuorum(
        node -> mandate.isSelf(node) ? self : !copies.isSource(node) || has.test(node));
  }

  boolean isMajority(Now now, Predicate<String> has) {
    return isMajority(now, true, has);
  }

  private boolean isMajority(Now now, boolean self, Predicate<String> has) {
    return copies.isMajority(now, self, node -> copies.isSource(node) && has.test(node));
  }

  /** Returns whether {@code has} accepts each quorum member that this node hears. */
  boolean isAllHeard(Predicate<String> has) {
    return connected(node -> !has.test(node) && hears(node)).isEmpty();
  }

  /**
   * Returns whether there are seats, and {@code has} accepts each other voter that can have data.
   */
  boolean isEverySeat(Predicate<String> has) {
    List<String> voters = mandate.voterNames();
    return !voters.isEmpty()
        && voters.stream()
            .allMatch(node ->
                mandate.isSelf(node)
                    || (mandate.keepsLocks(node) && (!copies.isSource(node) || has.test(node))));
  }
}
