package dev.starling.swarm.internal.host;

import dev.starling.core.api.Token;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Which jobs the commander has.
 *
 * @param command the token of the commander; null if there is none
 * @param jobs the hashes of its jobs; null if they are unknown
 * @param silent the members that could command and announce no jobs, as earlier releases do. They
 *     would not wait for a deputy
 */
public record JobView(@Nullable Token command, @Nullable List<Integer> jobs, List<String> silent) {
  public static final JobView NONE = new JobView(null, null, List.of());

  /** Is among the announced jobs of a node whose list is not complete yet. */
  public static final String STARTING = "(starting)";

  /** Returns whether the commander is known to have a job. */
  public boolean has(String job) {
    return jobs != null && jobs.contains(job.hashCode());
  }

  /** Returns whether the commander is known not to run a job in this term. */
  public boolean lacks(String job) {
    return jobs != null && !has(job) && !has(STARTING);
  }

  /** Returns whether there is a commander that does not say which jobs it has. */
  public boolean isCommanderSilent() {
    return command != null && silent.contains(command.node());
  }
}
