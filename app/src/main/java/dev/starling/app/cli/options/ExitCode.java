package dev.starling.app.cli.options;

/** Exit codes of all commands. */
public final class ExitCode {
  public static final int DONE = 0;
  public static final int FAILED = 1;
  public static final int USAGE = 2;
  public static final int NOT_REACHABLE = 3;
  public static final int HANDOVER_INCOMPLETE = 4;
  public static final int OUTCOME_UNKNOWN = 5;

  // These are far from the usual codes of the command that "starling lock" runs.
  public static final int LOCK_TAKEN = 75;
  public static final int LOCK_LOST = 76;

  private ExitCode() {}
}
