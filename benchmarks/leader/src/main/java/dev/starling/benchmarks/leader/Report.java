package dev.starling.benchmarks.leader;

/** What a candidate tells the benchmark on its standard output. */
enum Report {
  /** The candidate takes part in the election, and another one may be stopped. */
  READY,
  /** Its term begins. */
  LEADS,
  /** It has seen its term for the last time. */
  LED;

  /** Reports a time of the monotonic clock, which all processes of a machine share. */
  void print(long nanos) {
    System.out.println(this + " " + nanos);
  }

  void print() {
    print(System.nanoTime());
  }
}
