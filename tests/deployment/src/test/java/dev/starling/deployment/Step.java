package dev.starling.deployment;

import java.io.IOException;

/** What happens to a fleet. Each step begins and ends with three instances. */
enum Step {
  SURGE(Kind.ROLLOUT, Rollouts::surge),
  ROLLING_RESTART(Kind.ROLLOUT, Rollouts::rollingRestart),
  BLUE_GREEN(Kind.ROLLOUT, Rollouts::blueGreen),
  SCALE(Kind.FAULT, Faults::scale),
  EVICT(Kind.FAULT, Faults::evict),
  CRASH(Kind.FAULT, Faults::crash),
  FREEZE(Kind.FAULT, Faults::freeze),
  PARTITION(Kind.FAULT, Faults::partition),
  LONG_PARTITION(Kind.FAULT_BY_NAME, Faults::longPartition),
  REPLACE_UNREACHABLE(Kind.FAULT, Faults::replaceUnreachable),
  REPLACE_ZONE(Kind.FAULT, Faults::replaceZone),
  TWIN(Kind.FAULT, Faults::twin),
  CLONE(Kind.FAULT, Faults::cloneBeside),
  LOSE_MAJORITY(Kind.FAULT, Faults::loseMajority),
  RESTORE_AGAIN(Kind.FAULT, Backups::restoreAgain),
  RESTORE_AFTER_LOSS(Kind.FAULT, Backups::restoreAfterLoss),
  POWER_FAILURE(Kind.FAULT_WITH_DISKS, Faults::powerFailure);

  enum Kind {
    /** Replaces all instances, and relies on nothing but their readiness. */
    ROLLOUT,
    /** Begins when all instances are voters. */
    FAULT,
    /** A fault that only instances with disks survive. */
    FAULT_WITH_DISKS,
    /** A fault that no seed chooses. */
    FAULT_BY_NAME
  }

  @SuppressWarnings("ImmutableEnumChecker") // The actions are static methods.
  private final Action action;

  private final Kind kind;

  private interface Action {
    void run(Stage stage) throws IOException, InterruptedException;
  }

  Step(Kind kind, Action action) {
    this.kind = kind;
    this.action = action;
  }

  /** Returns whether it can concern one of several services. The others count on three voters. */
  boolean fitsServices() {
    return switch (this) {
      case CRASH, FREEZE, PARTITION, LONG_PARTITION, REPLACE_UNREACHABLE -> true;
      default -> kind == Kind.ROLLOUT;
    };
  }

  Kind kind() {
    return kind;
  }

  /**
   * Runs the step, and waits until all instances are ready, one leads, and all have the same data.
   */
  void run(Stage stage) throws IOException, InterruptedException {
    Fleet fleet = stage.fleet();
    if (kind != Kind.ROLLOUT && !stage.options().quorumSize) {
      fleet.awaitVoters();
    }
    fleet.awaitLeader(fleet.all());
    stage.history().add(kind == Kind.ROLLOUT ? "rollout" : "fault", this);
    action.run(stage);
    fleet.awaitReady(fleet.all());
    fleet.awaitLeader(fleet.all());
    stage.history().add("settled");
    stage.clients().awaitAgreement();
  }
}
