package dev.starling.app.cli;

/** Exit codes of all commands. */
final class ExitCode {
  static final int DONE = 0;
  static final int FAILED = 1;
  static final int USAGE = 2;
  static final int NOT_REACHABLE = 3;
  static final int HANDOVER_INCOMPLETE = 4;
  static final int OUTCOME_UNKNOWN = 5;

  private ExitCode() {}
}
