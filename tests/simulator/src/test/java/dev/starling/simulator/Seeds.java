package dev.starling.simulator;

/** Where the tests with random histories begin. */
public final class Seeds {
  /**
   * The first seed of each test. {@code ./test --long} chooses another one for each run, so that it
   * tries histories that no earlier run has seen.
   */
  public static final long FIRST = Long.getLong("starling.firstSeed", 0);

  private Seeds() {}
}
