package dev.starling.core.topology;

import dev.starling.core.api.Quorum;
import dev.starling.core.message.Profile;
import dev.starling.core.message.VoterSet;
import dev.starling.core.message.VoterSet.Seat;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the next change of the voters. Each change adds or removes at most one seat, so that any
 * majority before it shares a voter with any majority after it. This class only decides what is
 * useful; {@link Command} decides when a change is safe.
 */
final class SeatPlan {
  /**
   * A node that the commander can reach, or the commander itself.
   *
   * @param eligible whether its role and its disk let it command
   * @param votes whether it has voted for the commander
   * @param prepared whether it also has the swarm's data
   * @param promoted whether it was assigned the role of the commander
   */
  record Member(
      Seat seat,
      Profile profile,
      boolean eligible,
      boolean votes,
      boolean prepared,
      boolean promoted) {
    boolean stays() {
      return eligible && !profile.isLeaving();
    }
  }

  private final VoterSet voters;
  private final Member self;
  private final List<Member> members;
  private final boolean anyoneStays;
  private final List<Member> seated = new ArrayList<>();
  private final List<Seat> absent = new ArrayList<>();

  /**
   * Looks at the present state.
   *
   * @param others the other members, those that should command first at the front
   * @param anyoneStays whether a node stays that has a seat or could get one, now or soon
   */
  SeatPlan(VoterSet voters, Member self, List<Member> others, boolean anyoneStays) {
    this.anyoneStays = anyoneStays;
    this.voters = voters;
    this.self = self;
    this.members = Stream.concat(Stream.of(self), others.stream()).toList();
    Set<Long> found = new HashSet<>();
    for (Member member : members) {
      if (voters.hasSeat(member.seat().voter()) && found.add(member.seat().voter())) {
        seated.add(member);
      }
    }
    voters.seats().stream().filter(seat -> !found.contains(seat.voter())).forEach(absent::add);
  }

  /**
   * Returns the next set; null if the present one is right.
   *
   * @param wanted the number of seats that an operator has asked for
   */
  @Nullable VoterSet next(int wanted) {
    int setting = self.profile().number();
    if (setting != voters.setting()
        && members.stream().allMatch(member -> member.profile().number() == setting)) {
      return voters.withWanted(setting, setting);
    }
    if (wanted != voters.wanted()) {
      return voters.withWanted(wanted, voters.setting());
    }
    for (Member member : seated) {
      if (!voters.seats().contains(member.seat())) {
        // A data directory has returned under another name.
        return voters.withSeats(with(without(member.seat()), member.seat()));
      }
    }
    List<Seat> seats = nextSeats();
    return seats == null ? null : voters.withSeats(seats);
  }

  private @Nullable List<Seat> nextSeats() {
    int size = voters.seats().size();
    List<Member> staying = seated.stream().filter(Member::stays).toList();
    Member spare = spares().findFirst().orElse(null);
    boolean shrinks = size > voters.wanted() || mustShrink();

    // A missing voter goes before its replacement comes: with both, the majority would be larger.
    if (!absent.isEmpty() && (shrinks || (spare != null && size == voters.wanted()))) {
      return without(absent.get(0));
    }
    // A voter that still answers goes after its replacement has come.
    boolean grows = spare != null && (staying.size() < voters.wanted() || spare.promoted());
    if (spare != null && grows && size < Quorum.MAX_SEATS) {
      return with(voters.seats(), spare.seat());
    }
    for (int i = seated.size() - 1; i > 0; i--) {
      if (!seated.get(i).stays() && (shrinks || grows)) {
        return without(seated.get(i).seat());
      }
    }
    Member last = seated.get(seated.size() - 1);
    if (staying.size() > voters.wanted() && !last.equals(self) && !last.promoted()) {
      return without(last.seat());
    }
    // Otherwise members without a seat, such as observers, would remember the set for ever.
    boolean isLast = size == 1 && self.profile().isLeaving() && !anyoneStays;
    return isLast && !self.profile().durable() ? List.of() : null;
  }

  private Stream<Member> spares() {
    return members.stream()
        .filter(m -> m.stays() && m.prepared() && !voters.hasSeat(m.seat().voter()));
  }

  /**
   * Returns the sets with one more spare, which could end the wait for a set that lacks data. The
   * spare comes in place of the planned one, or of a voter that lags and goes afterwards. If no
   * such voter could go, there are none: the commander would add and remove the spare for ever.
   */
  Stream<VoterSet> detours(VoterSet stalled, Predicate<String> lags) {
    int size = voters.seats().size();
    boolean helps =
        stalled.seats().size() > size
            || seated.stream()
                .anyMatch(m ->
                    !m.equals(self) && m.stays() && !m.promoted() && lags.test(m.seat().node()));
    return helps && size < Quorum.MAX_SEATS
        ? spares().map(spare -> voters.withSeats(with(voters.seats(), spare.seat())))
        : Stream.empty();
  }

  /**
   * Returns whether voters that leave lose their seats although nobody replaces them. A voter with
   * a data directory may return, so it keeps its seat unless the others need it for a majority.
   */
  private boolean mustShrink() {
    return leavers().anyMatch(p -> !p.durable() || (majorityLeaves() && !p.notes().patient()));
  }

  /**
   * Returns whether the voters may have to shrink, for which they need those that leave. They do
   * unless the rest leaves, too: then all keep their seats, and any majority can elect after a
   * restart. And they may if the majority depends on a voter that has not voted yet, since it may
   * have left under the last commander.
   */
  boolean awaitsLeavers() {
    if (majorityLeaves()) {
      return leavers().anyMatch(profile -> profile.notes().patient());
    }
    return anyoneStays
        && leavers().findAny().isPresent()
        && seated.stream().filter(m -> m.stays() && m.votes()).count() < voters.majority();
  }

  private boolean majorityLeaves() {
    return anyoneStays && seated.stream().filter(Member::stays).count() < voters.majority();
  }

  private Stream<Profile> leavers() {
    return seated.stream().map(Member::profile).filter(Profile::isLeaving);
  }

  private List<Seat> without(Seat removed) {
    return voters.seats().stream().filter(seat -> seat.voter() != removed.voter()).toList();
  }

  private static List<Seat> with(List<Seat> seats, Seat added) {
    return Stream.concat(seats.stream(), Stream.of(added)).toList();
  }
}
