package dev.starling.benchmarks.leader;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** A way to elect a leader, with the servers that it needs. */
interface Election {
  Duration LEASE = Duration.ofSeconds(1);

  String name();

  /**
   * Starts a candidate, which prints {@link Report reports}.
   *
   * @param id a name that no candidate has had
   * @param others the names of the other candidates
   */
  Process startCandidate(String id, List<String> others) throws IOException;
}
