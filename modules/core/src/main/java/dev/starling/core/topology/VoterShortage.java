package dev.starling.core.topology;

import dev.starling.core.message.VoterSet;
import dev.starling.core.port.Now;
import org.jspecify.annotations.Nullable;

/** Notices that the swarm has fewer voters than it wants, for longer than a start or a rollout. */
public final class VoterShortage {
  /** A rollout replaces one voter at a time, and a new swarm begins with a majority. */
  private static final long PATIENCE_NANOS = 120_000_000_000L;

  private static final long MINORITY_PATIENCE_NANOS = 30_000_000_000L;

  private final Electorate electorate;
  private int seats;
  private int wanted;

  /** Since when these numbers hold. */
  private long sinceNanos;

  private @Nullable String problem;

  VoterShortage(Electorate electorate) {
    this.electorate = electorate;
  }

  /** A start or a rollout has fewer voters than wanted, too, but always more than half. */
  public static boolean isMinority(int seats, int wanted) {
    return seats > 0 && 2 * seats <= wanted;
  }

  /** Needs no timer, since a voter that has a commander decides at each renewal. */
  void update(Now now, boolean commanded) {
    VoterSet set = electorate.voters();
    if (set == null || !commanded || !electorate.hasSeat() || electorate.isLeaving()) {
      seats = 0;
      problem = null;
      return;
    }
    if (set.seats().size() != seats || set.wanted() != wanted) {
      seats = set.seats().size();
      wanted = set.wanted();
      sinceNanos = now.nanos();
    }
    long patienceNanos = isMinority(seats, wanted) ? MINORITY_PATIENCE_NANOS : PATIENCE_NANOS;
    boolean lasts = problem != null || now.nanos() - sinceNanos >= patienceNanos;
    problem = seats < wanted && lasts ? describe(set) : null;
  }

  private String describe(VoterSet set) {
    return ("the swarm has %s of the %s voters that it wants: %s. Confirmed writes are kept on fewer"
            + " nodes, and the loss of %s ends all locks and jobs. Start more nodes, or run \"starling"
            + " voters set %s\" if that is intended")
        .formatted(
            seats,
            wanted,
            String.join(", ", set.names()),
            seats <= 2 ? "one" : seats - set.majority() + 1,
            seats);
  }

  @Nullable String problem() {
    return problem;
  }
}
