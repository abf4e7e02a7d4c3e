package dev.starling.core.topology;

import dev.starling.core.api.Commander;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The commander that this node follows.
 *
 * @param commander null if there is none; its term is 0 if it does not command yet
 * @param path the nodes through which this node knows of the commander, as in {@code
 *     TopologyMessage.State}
 */
record LeaderView(@Nullable Commander commander, List<String> path) {
  static final LeaderView NOBODY = new LeaderView(null, List.of());

  /** The commander, or null if it does not command yet. */
  @Nullable Commander commanding() {
    Commander followed = commander;
    return followed == null || followed.token().term() == 0 ? null : followed;
  }
}
