package dev.starling.app.cli.options;

/** Exit codes of all commands. */
public final class ExitCode {
  public static final int DONE = 0;
  public static final int FAILED = 1;
  public static final int USAGE = 2;
  public static final int NOT_REACHABLE = 3;
  public static final int HANDOVER_INCOMPLETE = 4;
  public static final int OUTCOME_UNKNOWN = 5;

  private ExitCode() {}
}
