package dev.starling.swarm.internal.host;

import dev.starling.core.api.Token;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Which jobs the commander has.
 *
 * @param command the token of the commander; null if there is none
 * @param jobs the hashes of its jobs; null if they are unknown
 */
public record JobView(@Nullable Token command, @Nullable List<Integer> jobs) {
  public static final JobView NONE = new JobView(null, null);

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
}
