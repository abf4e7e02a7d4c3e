package dev.starling.testkit.disk;

/**
 * The power has failed. Each further operation of the process on the disk throws this exception. It
 * is not an {@code IOException}, since a real process would be dead and could not handle it.
 */
public final class PowerCut extends RuntimeException {
  private static final long serialVersionUID = 1;

  PowerCut() {
    super("the power has failed");
  }
}
