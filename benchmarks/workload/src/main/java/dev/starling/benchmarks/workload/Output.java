package dev.starling.benchmarks.workload;

/** The lines that a contender's process prints for its parent. */
public final class Output {
  /** The process accepts messages or commands. */
  public static final String READY = "ready";

  /** A result; its name and value follow. */
  public static final String RESULT = "result";

  private Output() {}

  static void ready() {
    System.out.println(READY);
  }

  public static void result(String name, double value) {
    // A formatter would load a hundred classes, which count for the start and the memory of a
    // member.
    System.out.println(RESULT + " " + name + " " + value);
  }
}
