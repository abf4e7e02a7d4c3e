package dev.starling.core.message;

import dev.starling.core.api.Quorum;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a node takes part in elections and deployments.
 *
 * @param number the number of {@link Mode#SEATS} or {@link Mode#OPEN}; otherwise 1
 * @param voter see {@link Vote#voter}
 * @param leaseMillis the longer of its own lease and the one that it last granted
 * @param durable whether it has a data directory, and so can return to its seat
 * @param voters the newest set that it knows; null if it has heard of none
 */
public record Profile(
    Mode mode,
    int number,
    long voter,
    long leaseMillis,
    boolean durable,
    Stage stage,
    @Nullable VoterSet voters,
    Notes notes) {
  /**
   * What helps the others to choose well. No rule for votes depends on it.
   *
   * @param diskFails whether its disk has refused writes for a lease, so that it cannot vote in a
   *     new term
   * @param diskWaits whether a sync has lately waited for some seconds, so that {@code diskFails}
   *     may follow
   * @param patient whether it leaves, and still waits to see whether the other voters leave too
   * @param slow whether its timers keep running late, so that others should command
   * @param jobs a hash for each of its tasks of a commander; null if they are unknown
   * @param beginning its part in starting a swarm without voters
   */
  public record Notes(
      boolean diskFails,
      boolean diskWaits,
      boolean patient,
      boolean slow,
      @Nullable List<Integer> jobs,
      Beginning beginning) {
    public static final int MAX_JOBS = 256;
    public static final Notes NONE = new Notes(false, false, false, false, null, Beginning.NONE);
  }

  /** What a node without voters says when it has searched, and has heard of no commander. */
  public enum Beginning {
    NONE,
    /** It was last ready in this swarm, and waits for another node that was. */
    RETURNED,
    /** It may found the swarm, or resume it. */
    ALLOWED
  }

  /** Creates a profile without notes. */
  public Profile(
      Mode mode,
      int number,
      long voter,
      long leaseMillis,
      boolean durable,
      Stage stage,
      @Nullable VoterSet voters) {
    this(mode, number, voter, leaseMillis, durable, stage, voters, Notes.NONE);
  }

  /** How a node is configured to choose the commander. */
  public enum Mode {
    /** The oldest node commands, without a vote. */
    SENIORITY,
    /** A fixed number of votes among all members. */
    OPEN,
    /** A majority of a {@link VoterSet}. */
    SEATS,
    /** The holder of a lease in a store. */
    STORE
  }

  /** How far a process is. The stage only rises. */
  public enum Stage {
    /** It does not have the data of the swarm yet. */
    JOINING,
    SERVING,
    /** It hands over what it has. */
    LEAVING,
    /** It has finished the handover. The end of its connection means that it has left. */
    GONE
  }

  public boolean isLeaving() {
    return stage.compareTo(Stage.LEAVING) >= 0;
  }

  /** Returns the setting as an operator would name it. */
  public String setting() {
    return switch (mode) {
      case SENIORITY -> "no quorum";
      case OPEN -> "quorum-size " + number;
      case SEATS -> number + " voters";
      case STORE -> "a lease store";
    };
  }

  void check(MessageCheck check) {
    check.range("number", number, 1, mode == Mode.OPEN ? Integer.MAX_VALUE : Quorum.MAX_SEATS);
    check.range("voter", voter, mode == Mode.SEATS ? 1 : 0, Long.MAX_VALUE);
    check.lease(leaseMillis);
    if (voters != null) {
      voters.check(check);
    }
  }
}
