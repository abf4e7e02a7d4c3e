package dev.starling.spring;

import dev.starling.core.api.Commander;
import dev.starling.core.api.Problem;
import dev.starling.core.api.QuorumState;
import dev.starling.core.api.ShardGroup;
import dev.starling.erldist.callback.Advice;
import dev.starling.swarm.Swarm;
import dev.starling.swarm.internal.host.Requester;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.Environment;

/**
 * The endpoint {@code /actuator/starling}: the swarm as this node sees it. It is read-only unless
 * the application grants more.
 */
@Endpoint(id = "starling", defaultAccess = Access.READ_ONLY)
public final class SwarmEndpoint {
  private static final String ACCESS = "management.endpoint.starling.access";
  private static final long SHARDS_SECONDS = 2;
  private static final long RESET_SECONDS = 10;

  private final Swarm swarm;
  private final boolean mayWrite;

  SwarmEndpoint(Swarm swarm, boolean mayWrite) {
    this.swarm = swarm;
    this.mayWrite = mayWrite;
  }

  /**
   * Returns whether the application has asked for write access. Spring Boot also takes {@code
   * enabled=true} for that, which applications set when the endpoint could only read.
   */
  static boolean isWriteGranted(Environment environment) {
    return Stream.of(ACCESS, "management.endpoints.access.default")
        .map(name -> Binder.get(environment).bind(name, Access.class).orElse(Access.NONE))
        .anyMatch(Access.UNRESTRICTED::equals);
  }

  /**
   * The state of the swarm.
   *
   * @param node the full name of this node
   * @param commander the full name of the commander; null if there is none
   * @param token the fencing token of the commander; null if there is none
   * @param problems what is wrong, and how to fix it
   * @param tags the tags of this node
   * @param topics the subscribing nodes of each topic
   * @param shards the groups of shards; null if no commander has answered
   */
  public record State(
      String node,
      String version,
      String role,
      @Nullable String commander,
      @Nullable String token,
      QuorumState quorum,
      List<Member> members,
      List<Report> problems,
      Map<String, String> tags,
      Map<String, SortedSet<String>> topics,
      @Nullable List<ShardGroup> shards) {}

  /** A {@link Problem}, whose text names Spring's properties. */
  public record Report(
      long sinceMillis, Problem.Kind kind, String subject, String text, String code) {}

  /** Another node. */
  public record Member(
      String node, String kind, String status, boolean connected, Map<String, String> tags) {}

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
            .map(each ->
                new Member(
                    each.node(),
                    each.kind().name().toLowerCase(Locale.ROOT),
                    each.status().name().toLowerCase(Locale.ROOT),
                    each.connected(),
                    swarm.monitor().tags(each.node())))
            .toList(),
        swarm.problems().stream()
            .map(each ->
                new Report(
                    each.sinceMillis(),
                    each.kind(),
                    each.subject(),
                    Advice.of(each.text()),
                    each.code()))
            .toList(),
        swarm.monitor().tags(swarm.self().name()),
        swarm.topics(),
        commander == null ? null : shards());
  }

  /**
   * Performs the action {@code reset-voters}, see {@link dev.starling.swarm.Topology#resetVoters}.
   *
   * @return the status 409 and the reason if the swarm needs no reset, 403 without write access,
   *     and 404 for another action
   */
  @WriteOperation
  public WebEndpointResponse<Map<String, String>> perform(@Selector String action) {
    if (!action.equals("reset-voters")) {
      return new WebEndpointResponse<>(Map.of("error", "the only action is reset-voters"), 404);
    } else if (!mayWrite) {
      return new WebEndpointResponse<>(Map.of("error", "set " + ACCESS + "=unrestricted"), 403);
    }
    try {
      new Requester("a client of the actuator")
          .asks(swarm.topology()::resetVoters)
          .toCompletableFuture()
          .get(RESET_SECONDS, TimeUnit.SECONDS);
      return new WebEndpointResponse<>(Map.of("voter", swarm.self().name()));
    } catch (ExecutionException | TimeoutException | InterruptedException e) {
      if (e instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
      Throwable cause = NestedExceptionUtils.getMostSpecificCause(e);
      String why =
          cause instanceof TimeoutException || cause instanceof InterruptedException
              ? "the node has not answered; the reset may still take effect"
              : String.valueOf(cause.getMessage());
      return new WebEndpointResponse<>(
          Map.of("error", Advice.of(why)), cause instanceof IllegalStateException ? 409 : 503);
    }
  }

  private @Nullable List<ShardGroup> shards() {
    try {
      return swarm.shardGroups().toCompletableFuture().get(SHARDS_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return null;
    } catch (ExecutionException | TimeoutException e) {
      return null;
    }
  }
}
