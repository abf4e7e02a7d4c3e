package dev.starling.swarm.internal.host;

import dev.starling.core.api.NodeHealth;
import dev.starling.core.api.Problem;
import dev.starling.core.api.SwarmEvent;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.Swarm;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Hosts a swarm that is no real node: one of the test kit, a wrapper or a mock. It has no process
 * whose start and end a host could order, and its parts are those that its API returns.
 */
record PlainHost(Swarm swarm) implements HostedNode {
  private <T> T part(Class<T> type, @Nullable Object part) {
    if (!type.isInstance(part)) {
      throw new IllegalArgumentException(
          "this needs a node of Swarm.builder() or of the test kit, not a "
              + swarm.getClass().getName());
    }
    return type.cast(part);
  }

  @Override
  public boolean isReal() {
    return false;
  }

  @Override
  public JobBoard jobs() {
    return part(JobBoard.class, swarm.topology());
  }

  @Override
  public RestoredStore store() {
    return part(RestoredStore.class, swarm.overlay().raw());
  }

  @Override
  public OutboxListing outboxListing() {
    return part(OutboxListing.class, swarm.outbox());
  }

  @Override
  public ClientInbox.Source inboxes() {
    return part(ClientInbox.Source.class, swarm.comms());
  }

  /** A mock refuses nothing. */
  @Override
  public @Nullable String quorumRefusal() {
    return swarm.topology() instanceof JobBoard board ? board.quorumRefusal() : null;
  }

  @Override
  public boolean isQuorumChosen() {
    return !(swarm.topology() instanceof JobBoard board) || board.isQuorumChosen();
  }

  @Override
  public List<Problem> problemsOf(String node) {
    return List.of();
  }

  @Override
  public int moreProblemsOf(String node) {
    return 0;
  }

  @Override
  public void showFailure(WatchedFile file, @Nullable String failure) {}

  @Override
  public long stampLeadMillis() {
    return 0;
  }

  @Override
  public @Nullable String commitOf(String node) {
    return null;
  }

  @Override
  public @Nullable String commitOfMember(NodeHealth member) {
    return null;
  }

  @Override
  public boolean mayCall() {
    return true;
  }

  @Override
  public boolean keepsServing() {
    return false;
  }

  @Override
  public void subscribeFromStart(Consumer<SwarmEvent> listener) {
    swarm.subscribe(listener);
  }

  @Override
  public void setStarting(boolean starting) {}

  @Override
  public void beginRunners(Runnable handlerAdded) {}

  @Override
  public void beginStop() {}

  @Override
  public void expectLeaving() {}

  @Override
  public void finish(List<Subscription> subscriptions) {}

  @Override
  public void drain(Predicate<String> keptTopics) {}

  @Override
  public void endCallbacks(Predicate<String> keptTopics) {}

  @Override
  public @Nullable String registerMap() {
    return null;
  }

  @Override
  public boolean suspends(String node) {
    return false;
  }

  @Override
  public boolean isRestricted() {
    return false;
  }

  @Override
  public boolean restrictsAny() {
    return false;
  }
}
