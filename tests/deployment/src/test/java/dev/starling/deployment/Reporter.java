package dev.starling.deployment;

import java.util.List;

/**
 * Sends the events of an instance to the orchestrator, on the standard output.
 *
 * @param originNanos see {@link History#originNanos}
 */
record Reporter(String instance, long originNanos) {
  long nowMicros() {
    return (System.nanoTime() - originNanos) / 1_000;
  }

  void report(String kind, String... words) {
    String line = new Event(nowMicros(), instance, kind, List.of(words)).toString();
    System.out.print(line.replace('\n', ' ') + "\n");
  }
}
