package dev.starling.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Problem;
import dev.starling.core.api.Quorum;
import dev.starling.core.api.Token;
import dev.starling.core.lock.client.Ownership;
import dev.starling.core.lock.client.ShardClaim;
import dev.starling.core.message.LockMessage;
import dev.starling.simulator.check.ShardChecker;
import dev.starling.testkit.world.CoreInput;
import dev.starling.testkit.world.SimulatedProcess;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that cannot keep its timers says so, and leaves work to nodes that can. */
@Tag("full")
class SlowNodesTest {
  private static final int SHARDS = 12;

  /** The longest delay of each input and timer. Leases of 5 s outlast it. */
  private static final Duration DELAY = Duration.ofMillis(1_200);

  private final ShardChecker shards = new ShardChecker();
  private Service service = new Service(1, Quorum.majorityOf(3), true);

  @Test
  void lateTimersAreAProblemWhileTheyLast() {
    service.start("a", "b", "c");
    service.world.slowDown("b", DELAY);
    service.await(15);
    assertEquals(List.of("timers-late"), problemCodes("b"));
    assertEquals(List.of(), problemCodes("a"));

    service.world.slowDown("b", Duration.ZERO);
    service.await(12);
    assertEquals(List.of(), problemCodes("b"));
  }

  @Test
  void aSinglePauseIsNoProblemAndKeepsThePlaceInTheOrder() {
    service.start("a", "b", "c");
    service.world.stop("b");
    service.await(8);
    service.world.resume("b");
    service.await(2);
    assertEquals(List.of(), problemCodes("b"));

    service.stop("a");
    assertEquals("b", service.commander());
  }

  @Test
  void aNodeThatHasLeftHasNoTimersThatCouldBeLate() {
    service.start("a", "b", "c");
    SimulatedProcess process = service.world.requireProcess("b");
    CoreInput call = CoreInput.of(CoreInput.Kind.CALL, process.node());
    process.input(call, (core, now) -> core.sessions().handleLeave(now));
    for (int second = 0; second < 10; second++) {
      service.await(1);
      process.input(call, SwarmCore::advance);
    }

    assertEquals(List.of(), problemCodes("b"));
  }

  @Test
  void theCommandAndAFreeSeatPassOverSlowElders() {
    service.start("a", "b", "c", "d", "e");
    slowDown("b", "d");
    service.await(10).stop("a");
    service.await(10);

    assertEquals("c", service.commander());
    assertEquals(List.of("b", "c", "e"), service.seats("c").stream().sorted().toList());
    assertEquals(2, service.checker.terms());
  }

  @Test
  void aSlowCommanderKeepsItsTerm() {
    service.start("a", "b", "c");
    slowDown("a");
    service.await(60);

    assertEquals("a", service.commander());
    assertEquals(1, service.checker.terms());
  }

  @Test
  void aSlowNewcomerGetsShardsOnlyOnceItIsOnTime() {
    service.start("a", "b", "c");
    joinShards("a", "b", "c");
    startSlowly("d");
    service.await(10);
    long terms = shards.terms();
    joinShards("d");
    service.await(20);
    assertEquals(List.of(4, 4, 4, 0), shares("a", "b", "c", "d"));
    assertEquals(terms, shards.terms());

    service.world.slowDown("d", Duration.ZERO);
    service.await(15);
    assertEquals(List.of(3, 3, 3, 3), shares("a", "b", "c", "d"));
  }

  @Test
  void aSlowOwnerKeepsNoMoreThanItsShare() {
    service.start("a", "b", "c");
    joinShards("b");
    service.await(5);
    slowDown("b");
    service.await(10);
    joinShards("a", "c");
    service.await(20);

    assertEquals(List.of(4, 4, 4), shares("a", "b", "c"));
  }

  @Test
  void aNewcomerThatIsOnTimeGetsItsShareFromSlowOwners() {
    service.start("a", "b", "c", "d", "e");
    joinShards("b", "c", "d", "e");
    service.await(5);
    slowDown("b", "c", "d", "e");
    service.await(10);
    joinShards("a");
    service.await(20);

    assertEquals(List.of(2), shares("a"));
    assertEquals(List.of(2, 2, 3, 3), shares("b", "c", "d", "e").stream().sorted().toList());
  }

  /** The checker fails if the shards move while their owner still counts on its longer lease. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLongLeaseOutlastsAShortRenewalWhoseAnswerIsLost(boolean onRadio) {
    service.start("a", "b", "c");
    if (onRadio) {
      Radio.connect(service.world, "b");
    }
    joinShards("a", "b", "c");
    slowDown("b");
    service.await(15);
    service.world.slowDown("b", Duration.ZERO);
    service.await(7);
    service
        .world
        .requireProcess("a")
        .lose((to, message) ->
            to.equals("b")
                && message instanceof LockMessage.Answer
                && !problemCodes("b").contains("timers-late"));
    service.await(30);

    assertEquals(List.of(6, 0, 6), shares("a", "b", "c"));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 5})
  void slowVotersStartAndRollOverWithoutANeedlessTerm(long seed) {
    service = new Service(seed, Quorum.majorityOf(3), true);
    startSlowly("a", "b", "c");
    joinShards("a", "b", "c");
    awaitReady("a", "b", "c");
    assertEquals(1, service.checker.terms());

    long handovers = 0;
    for (String old : List.of("a", "b", "c")) {
      startSlowly(old + 2);
      joinShards(old + 2);
      awaitReady(old + 2);
      handovers += service.commander().equals(old) ? 1 : 0;
      service.world.slowDown(old, Duration.ZERO); // A simulated handover needs an empty queue.
      service.stop(old);
    }
    service.await(20);
    assertEquals(1 + handovers, service.checker.terms());
    assertEquals(List.of(4, 4, 4), shares("a2", "b2", "c2"));
  }

  private void startSlowly(String... hosts) {
    service.world.add(hosts);
    service.world.start(hosts);
    slowDown(hosts);
  }

  private void slowDown(String... hosts) {
    Stream.of(hosts).forEach(host -> service.world.slowDown(host, DELAY));
  }

  private void awaitReady(String... hosts) {
    assertTrue(
        service.world.advanceUntil(
            () -> Stream.of(hosts).allMatch(service::isReady), Duration.ofSeconds(40)),
        "not ready");
  }

  private List<String> problemCodes(String host) {
    return service.world.requireProcess(host).core().problems().all().stream()
        .map(Problem::code)
        .toList();
  }

  private List<Integer> shares(String... hosts) {
    return shards.owners(List.of(hosts)).values().stream().map(List::size).toList();
  }

  private void joinShards(String... hosts) {
    Stream.of(hosts).forEach(host -> new Owner(service.world.requireProcess(host)).join());
  }

  /** Takes part in the group, with tasks that stop at once. */
  private final class Owner {
    private final SimulatedProcess process;
    private final ShardChecker.Participant checked;
    private final CoreInput call;
    private @Nullable ShardClaim claim;

    Owner(SimulatedProcess process) {
      this.process = process;
      this.checked = shards.join(process, SHARDS);
      this.call = CoreInput.of(CoreInput.Kind.CALL, process.node());
    }

    void join() {
      process.input(
          call,
          (core, now) -> claim = core.locks().shards(now).join(now, "g", SHARDS, this::changed));
    }

    private void changed(Ownership ownership) {
      checked.changed(ownership);
      Map<Integer, Token> stopping = ownership.stopping();
      stopping.forEach(checked::stopped);
      if (!stopping.isEmpty()) {
        process.input(
            call,
            (core, now) ->
                core.locks().shards(now).stopped(now, Objects.requireNonNull(claim), stopping));
      }
    }
  }
}
