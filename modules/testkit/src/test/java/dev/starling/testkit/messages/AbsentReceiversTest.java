package dev.starling.testkit.messages;

import static dev.starling.core.api.Priority.CRITICAL;
import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Priority;
import dev.starling.core.api.Problem;
import dev.starling.core.api.SendOutcome;
import dev.starling.core.api.Value;
import dev.starling.core.comms.CommsManager;
import dev.starling.core.problem.Problems;
import dev.starling.swarm.Handover;
import dev.starling.swarm.Receipt;
import dev.starling.swarm.SwarmBuilder;
import dev.starling.testkit.VirtualSwarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Critical messages and publications wait for a node that is away, or their loss is told. */
class AbsentReceiversTest {
  private static final SendOutcome UNKNOWN = SendOutcome.rejected(SendOutcome.Reason.UNKNOWN_NODE);

  private final VirtualSwarm swarm = new VirtualSwarm(1, true);
  private final List<Integer> received = new ArrayList<>();

  /** Only the truck is configured with the name of the other node. */
  private void configure(boolean leaf, Consumer<SwarmBuilder> both) {
    swarm.add("base", "truck");
    swarm.configure("base", both.andThen(node -> node.discovery("epmd", Map.of("hosts", "base"))));
    swarm.configure(
        "truck", both.andThen(node -> node.leaf(leaf).discovery("epmd", Map.of("hosts", "base"))));
  }

  private void start(String... nodes) {
    for (String node : nodes) {
      swarm.start(node);
      swarm.node(node).comms().onMessage(message -> received.add(message.body().as(Integer.class)));
      swarm.node(node).topic(node, Integer.class).subscribe(received::add);
    }
    swarm.advance(ofSeconds(15));
  }

  private void startWithDefaults() {
    configure(false, node -> {});
    start("base", "truck");
  }

  private void cutFor(Duration time) {
    swarm.cut("base", "truck");
    swarm.advance(time);
  }

  private void heal() {
    swarm.healAll();
    swarm.advance(ofMinutes(2));
  }

  private CompletableFuture<SendOutcome> send(String from, String to) {
    return swarm
        .node(from)
        .comms()
        .send(to, Value.of(0), CRITICAL)
        .completion()
        .toCompletableFuture();
  }

  private CompletableFuture<Receipt> publish(int value) {
    return swarm
        .node("base")
        .topic("truck", Integer.class)
        .publish(value, CRITICAL)
        .toCompletableFuture();
  }

  private void sendAndPublish() {
    var unusedOutcome = send("base", "truck");
    var unusedReceipt = publish(1);
  }

  private CommsManager comms() {
    return worldOf(swarm).requireProcess("base").core().comms();
  }

  private void assertLost(int count) {
    assertEquals(count, comms().ledger().lost());
    assertEquals(
        count == 0 ? List.of() : List.of("truck"),
        swarm.node("base").problems().stream()
            .filter(problem -> problem.code().equals("critical-lost"))
            .map(Problem::about)
            .toList());
  }

  @ParameterizedTest
  @CsvSource({"true,, true", "false, true, true", "false,, false", "true, false, false"})
  void theSettingAndLeavesDecideWhoWaits(boolean leaf, @Nullable Boolean setting, boolean waits) {
    configure(leaf, node -> Optional.ofNullable(setting).ifPresent(node::waitForAbsent));
    start("truck");
    List<CompletableFuture<SendOutcome>> outcomes = new ArrayList<>();
    outcomes.add(send("truck", "base"));
    start("base");
    for (String rebooted : List.of("truck", "base")) {
      swarm.advance(ofSeconds(20));
      swarm.leave(rebooted);
      swarm.advance(ofSeconds(2));
      outcomes.add(send(rebooted.equals("base") ? "truck" : "base", rebooted));
      start(rebooted);
    }

    outcomes.forEach(each -> assertEquals(waits ? SendOutcome.DELIVERED : UNKNOWN, each.join()));
    assertEquals(waits ? 3 : 0, received.size());
    assertEquals(UNKNOWN, send("truck", "misspelled").join());
  }

  @Test
  void aMessageRightAfterTheStartWaitsForDiscovery() {
    configure(false, node -> node.waitForAbsent(true));
    start("base");
    worldOf(swarm).requireProcess("base").core().discovery().handleSearching("dns");
    CompletableFuture<SendOutcome> outcome = send("base", "truck");
    swarm.advance(ofSeconds(1));
    start("truck");

    assertEquals(SendOutcome.DELIVERED, outcome.join());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aQuickRefusalIsALossOnlyWhereMessagesShouldWait(boolean waits) {
    configure(false, node -> node.waitForAbsent(waits));
    start("base");

    assertEquals(UNKNOWN, send("base", "truck").join());
    assertEquals(waits ? 1 : 0, comms().ledger().lost());
  }

  @Test
  @Tag("slow")
  void aLongDeadlineOutlastsTheListOfMembers() {
    configure(false, node -> node.waitForAbsent(true).criticalDeadline(ofHours(24)));
    start("base", "truck");
    cutFor(ofHours(2));
    sendAndPublish();
    swarm.advance(ofHours(1));
    heal();

    assertEquals(List.of(0, 1), received.stream().sorted().toList());
    assertLost(0);
  }

  @Test
  void aForgottenSubscriberIsStillAwaitedWhenTheAlarmsHaveEnded() {
    configure(false, node -> node.waitForAbsent(true).forgetAfter(ofMinutes(1)));
    start("base", "truck");
    cutFor(ofMinutes(2));
    assertEquals(Set.of("truck"), publish(1).join().absent());

    swarm.advance(ofSeconds(61));
    assertEquals(Set.of("truck"), publish(2).join().absent());
    swarm.advance(ofSeconds(61));
    assertLost(1);

    var unused = publish(3);
    heal();
    assertEquals(List.of(3), received);
  }

  @Test
  void aForgottenSubscriberThatReturnsThroughARelayIsAwaitedUntilItsLabelsAreBack() {
    Consumer<SwarmBuilder> patient = node -> node.waitForAbsent(true).forgetAfter(ofSeconds(40));
    configure(false, patient);
    swarm.add("drone");
    swarm.configure(
        "drone", patient.andThen(node -> node.discovery("epmd", Map.of("hosts", "base"))));
    swarm.cut("truck", "drone");
    swarm.link("base", "drone").roundTrip(Duration.ofMillis(600));
    start("base", "truck", "drone");
    SwarmCore drone = worldOf(swarm).requireProcess("drone").core();
    BooleanSupplier isListed = () -> swarm.node("drone").monitor().health("truck").isPresent();
    swarm.cut("base", "truck");
    assertTrue(swarm.advanceUntil(() -> !isListed.getAsBoolean(), ofMinutes(3)));

    swarm.heal("base", "truck");
    assertTrue(swarm.advanceUntil(isListed, ofMinutes(2)));
    assertNull(drone.labels().snapshot().of("truck"), "its labels are still under way");
    var unused = swarm.node("drone").topic("truck", Integer.class).publish(1, Priority.CRITICAL);
    swarm.advance(ofSeconds(30));

    assertEquals(List.of(1), received);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void publicationsOutlastATunnel(boolean leaf) {
    configure(leaf, node -> {});
    start("base", "truck");
    for (int second = 0; second < 44; second++) {
      cutFor(ofSeconds(1));
      var unused = publish(second);
    }
    Receipt receipt = publish(44).join();
    heal();

    assertEquals(Map.of(), receipt.outcomes());
    assertEquals(Set.of("truck"), receipt.absent());
    assertEquals(IntStream.range(0, 45).boxed().toList(), received);
    assertEquals(Set.of(), publish(45).join().absent());
    assertLost(0);
  }

  @Test
  void aNewProcessGetsTheMessageButNotThePublication() {
    startWithDefaults();
    cutFor(ofSeconds(40));
    sendAndPublish();
    swarm.kill("truck");
    swarm.healAll();
    start("truck");

    assertEquals(List.of(0), received);
    assertEquals(1, swarm.node("base").comms().links().get(0).sent());
    assertLost(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 40})
  void eachExpiryIsTold(int secondsAway) {
    startWithDefaults();
    cutFor(ofSeconds(secondsAway));
    sendAndPublish();
    swarm.advance(ofSeconds(59));
    assertLost(0);

    swarm.advance(ofSeconds(2));
    assertLost(2);
  }

  @Test
  void lifetimesAndTheMarksOfTopicsAreNoLosses() {
    startWithDefaults();
    cutFor(ofSeconds(1));
    var unused = swarm.node("base").topic("truck", Integer.class).publish(1);
    swarm.advance(ofMinutes(2));
    swarm.node("base").comms().send("truck", Value.of(1), Priority.HIGH, ofSeconds(1));
    swarm.node("base").comms().send("truck", Value.of(2), Priority.HIGH, ofHours(1));
    swarm.advance(ofSeconds(10));

    assertEquals(2, swarm.node("base").comms().counts(Priority.HIGH).dropped());
    assertEquals(1, comms().outlivedMessages());
    assertLost(0);
  }

  @Test
  void aRebootBeforeTheSubscriberIsDownIsTold() {
    configure(true, node -> {});
    start("base", "truck");
    swarm.cutPower("truck");
    var unused = publish(1);
    swarm.advance(ofSeconds(1));
    start("truck");

    assertEquals(List.of(), received);
    assertLost(1);
  }

  @Test
  void absentSubscribersLeaveHalfOfTheQueuesToOthers() {
    configure(false, node -> node.bufferMemory(32 << 20));
    start("base", "truck");
    for (String parked : List.of("a", "b", "c", "d")) {
      swarm.add(parked);
      start(parked);
      swarm.node(parked).topic("maps", String.class).subscribe(map -> {});
    }
    List.of("a", "b", "c", "d").forEach(swarm::stop);
    swarm.advance(ofSeconds(40));
    long total = worldOf(swarm).requireProcess("base").config().comms().maxTotalQueuedBytes();
    String hundredth = "x".repeat((int) (total / 100));
    for (int i = 0; i < 25; i++) {
      var unused = swarm.node("base").topic("maps", String.class).publish(hundredth, CRITICAL);
    }
    swarm.advance(ofSeconds(1));

    assertEquals(49, comms().links().stream().mapToLong(link -> link.queued()).sum());
  }

  @Test
  void aSubscriberThatLeavesIsOwedNothing() {
    startWithDefaults();
    swarm.leave("truck");

    assertEquals(Set.of("truck"), publish(1).join().failed().keySet());
    assertLost(0);
  }

  @Test
  void aReplacedInstanceIsOwedNothing() {
    startWithDefaults();
    swarm.stop("truck");
    swarm.advance(ofSeconds(40));
    swarm.add("successor");
    start("successor");

    assertEquals(Set.of("truck"), publish(1).join().absent());
    swarm.advance(ofSeconds(61));
    assertLost(0);
  }

  @Test
  void leavingReportsWhatStillWaits() {
    startWithDefaults();
    cutFor(ofSeconds(40));
    sendAndPublish();

    List<String> missed = swarm.node("base").leave().missed();
    assertTrue(missed.toString().contains("2 of its critical messages"), missed::toString);
  }

  @Test
  void leavingWaitsForWhatIsUnderWay() {
    configure(false, node -> node.leaveTimeout(ofMinutes(1)));
    start("base", "truck");
    worldOf(swarm).stall("base", "truck", ofSeconds(4));
    CompletableFuture<SendOutcome> outcome = send("truck", "base");

    assertEquals(Handover.COMPLETE, swarm.node("truck").leave());
    assertEquals(SendOutcome.DELIVERED, outcome.join());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 10, 40})
  void aSubscriberThatIsAwayDoesNotFailTheHandover(int seconds) {
    startWithDefaults();
    swarm.add("heir");
    swarm.configure("heir", node -> node.discovery("epmd", Map.of("hosts", "base")));
    start("heir");
    swarm.stop("truck");
    swarm.advance(ofSeconds(seconds));
    var unused = publish(1);
    Problems problems = worldOf(swarm).requireProcess("base").core().problems();

    assertEquals(Handover.COMPLETE, swarm.node("base").leave());
    assertEquals(
        List.of("truck"),
        problems.all().stream()
            .filter(problem -> problem.code().equals("critical-abandoned"))
            .map(Problem::about)
            .toList());
  }
}
