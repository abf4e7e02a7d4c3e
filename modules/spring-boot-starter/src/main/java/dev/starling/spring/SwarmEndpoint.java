package dev.starling.spring;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Problem;
import dev.starling.core.api.QuorumState;
import dev.starling.swarm.Swarm;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;

/** The endpoint {@code /actuator/starling}: the swarm as this node sees it. */
@Endpoint(id = "starling")
public final class SwarmEndpoint {
  private final Swarm swarm;

  SwarmEndpoint(Swarm swarm) {
    this.swarm = swarm;
  }

  /**
   * The state of the swarm.
   *
   * @param node the full name of this node
   * @param commander the full name of the commander; null if there is none
   * @param token the fencing token of the commander; null if there is none
   * @param problems what is wrong, and how to fix it
   */
  public record State(
      String node,
      String version,
      String role,
      @Nullable String commander,
      @Nullable String token,
      QuorumState quorum,
      List<Member> members,
      List<Problem> problems) {}

  /** Another node. */
  public record Member(String node, String kind, String status, boolean connected) {}

  /** Returns the state of the swarm. */
  @ReadOperation
  public State state() {
    Commander commander = swarm.topology().commander().orElse(null);
    return new State(
        swarm.self().name(),
        swarm.self().version(),
        swarm.topology().role().text(),
        commander == null ? null : commander.node(),
        commander == null ? null : commander.token().toString(),
        swarm.topology().quorum(),
        swarm.monitor().all().stream()
            .map(
                each ->
                    new Member(
                        each.node(),
                        each.kind().name().toLowerCase(Locale.ROOT),
                        each.status().name().toLowerCase(Locale.ROOT),
                        each.connected()))
            .toList(),
        swarm.problems());
  }
}
