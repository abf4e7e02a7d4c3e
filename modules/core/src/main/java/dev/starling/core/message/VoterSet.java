package dev.starling.core.message;

import dev.starling.core.api.Quorum;
import java.util.Arrays;
import java.util.List;

/**
 * The nodes whose majority elects the commander. Only a commander changes the set.
 *
 * @param id the term in which the set was founded. Sets with different ids share no history
 * @param term the term of the commander that has written this version
 * @param version rises with each change; 0 in the proposal of a candidate that founds the set
 * @param wanted the number of seats that the commander keeps filled
 * @param setting the number of voters with which all nodes were last configured
 * @param seats empty once the last voter has left
 */
public record VoterSet(
    long id, long term, long version, int wanted, int setting, List<Seat> seats) {
  /**
   * The seat of one voter.
   *
   * @param node the name of the voter, only for people
   * @param voter identifies the memory of its votes: its data directory, or else its process
   */
  public record Seat(String node, long voter) {}

  public VoterSet {
    seats = List.copyOf(seats);
  }

  public int majority() {
    return seats.size() / 2 + 1;
  }

  public boolean hasSeat(long voter) {
    for (int i = 0; i < seats.size(); i++) {
      if (seats.get(i).voter() == voter) {
        return true;
      }
    }
    return false;
  }

  public List<String> names() {
    String[] names = new String[seats.size()];
    Arrays.setAll(names, i -> seats.get(i).node());
    return List.of(names);
  }

  public boolean isProposal() {
    return version == 0;
  }

  /** Returns whether the last voter has left, so that another set may be founded. */
  public boolean isDissolved() {
    return seats.isEmpty();
  }

  /** Compares two versions of one set. The term counts first, as in Raft's logs. */
  public boolean isNewerThan(VoterSet other) {
    return term != other.term ? term > other.term : version > other.version;
  }

  /** Returns this set as the winner of a term writes it again. */
  public VoterSet inTerm(long won) {
    return new VoterSet(id, won, Math.max(1, version), wanted, setting, seats);
  }

  public VoterSet withSeats(List<Seat> changed) {
    return new VoterSet(id, term, version + 1, wanted, setting, changed);
  }

  public VoterSet withWanted(int number, int configured) {
    return new VoterSet(id, term, version + 1, number, configured, seats);
  }

  void check(MessageCheck check) {
    check.term("voters", id);
    check.term("voters", term);
    check.count("voters", version);
    check.range("wanted", wanted, 1, Quorum.MAX_SEATS);
    check.range("setting", setting, 1, Quorum.MAX_SEATS);
    check.range("seats", seats.size(), 0, Quorum.MAX_SEATS);
    long distinct = seats.stream().map(Seat::voter).filter(voter -> voter > 0).distinct().count();
    check.range("different voters", distinct, seats.size(), seats.size());
  }
}
