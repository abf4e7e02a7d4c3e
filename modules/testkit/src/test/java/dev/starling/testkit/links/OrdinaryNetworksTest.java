package dev.starling.testkit.links;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.core.link.LinkScheduler;
import dev.starling.testkit.Internals;
import dev.starling.testkit.VirtualLink;
import dev.starling.testkit.VirtualSwarm;
import dev.starling.testkit.support.SeveralSeeds;
import dev.starling.testkit.world.BareSocket;
import dev.starling.testkit.world.Bottlenecks;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Two nodes beside a bare socket on a copy of their link, whose delay is not of their making.
 *
 * <p>Times and rates vary with the seed, so they are judged by {@link SeveralSeeds}.
 */
@Tag("full")
class OrdinaryNetworksTest {
  private static final int BLOCK_BYTES = 8_000;
  private static final long UNTIMED = -1;

  private final SeveralSeeds seeds = SeveralSeeds.allButOneOfFour();
  private VirtualSwarm swarm;
  private Random random;
  private VirtualLink link;
  private VirtualLink copy;
  private BareSocket bare;
  private final List<Long> tookMillis = new ArrayList<>();
  private final List<Long> bareMillis = new ArrayList<>();
  private long floodBytes;
  private int waitingBlocks;

  /** The numbers of the messages of a stream at which the node was still holding something back. */
  private final List<Integer> heldBack = new ArrayList<>();

  @SuppressWarnings("ArrayRecordComponent") // Notes are not compared.
  record Note(long sentMillis, byte[] noise) {}

  private void withSeveralSeeds(Runnable story) {
    seeds.judge(seed -> {
      create(seed);
      story.run();
    });
  }

  private void create(long seed) {
    swarm = new VirtualSwarm(seed, true);
    random = new Random(seed);
    tookMillis.clear();
    bareMillis.clear();
    heldBack.clear();
    floodBytes = 0;
    waitingBlocks = 0;
    swarm.add("a", "b");
    Bottlenecks all = worldOf(swarm).bottlenecks();
    link = swarm.link("a", "b");
    copy = Internals.linkOf(all.link("x", "y"), all.link("y", "x"));
    bare = Internals.connect(copy);
  }

  private void shape(Consumer<VirtualLink> change) {
    change.accept(link);
    change.accept(copy);
  }

  private void start(int kbit, int roundTripMillis, int bufferBytes) {
    connect(kbit, roundTripMillis, bufferBytes);
    swarm.advance(ofSeconds(15));
  }

  /** Returns as soon as a message has arrived. */
  private void startUnmeasured(int kbit, int roundTripMillis, int bufferBytes) {
    connect(kbit, roundTripMillis, bufferBytes);
    for (int i = 0; i < 100 && tookMillis.isEmpty(); i++) {
      if (waitingBlocks == 0) {
        waitingBlocks++;
        send(Priority.CRITICAL, 1).thenRun(() -> waitingBlocks--);
      }
      swarm.advance(ofMillis(200));
    }
    tookMillis.clear();
  }

  private void connect(int kbit, int roundTripMillis, int bufferBytes) {
    shape(
        each -> each.rate(kbit * 1_000L).roundTrip(ofMillis(roundTripMillis)).buffer(bufferBytes));
    swarm.start("a", "b");
    swarm.node("b").comms().onMessage(message -> arrived(message.body().as(Note.class)));
  }

  private void arrived(Note note) {
    if (note.noise().length == BLOCK_BYTES) {
      floodBytes += BLOCK_BYTES;
    } else if (note.sentMillis() != UNTIMED) {
      tookMillis.add(millis() - note.sentMillis());
    }
  }

  private long millis() {
    return swarm.elapsed().toMillis();
  }

  private Value note(long sentMillis, int bytes) {
    byte[] noise = new byte[bytes];
    random.nextBytes(noise);
    return Value.from(new Note(sentMillis, noise));
  }

  private CompletionStage<?> send(Priority priority, int bytes) {
    return swarm.node("a").comms().send("b", note(millis(), bytes), priority).completion();
  }

  private static long p90(List<Long> values) {
    return values.stream().sorted().toList().get((values.size() - 1) * 9 / 10);
  }

  private void expectAsFastAsTcp(Priority priority, int count, int bytes, int apartMillis) {
    stream(priority, count, bytes, apartMillis);
    expectNearTcp(1.25, tookMillis, bareMillis);
  }

  private void expectNearTcp(double factor, List<Long> ours, List<Long> ofTcp) {
    seeds.expect(p90(ours) <= factor * p90(ofTcp), p90(ours) + " ms, and on TCP " + p90(ofTcp));
  }

  private LinkScheduler linksOfA() {
    return worldOf(swarm).requireProcess("a").core().links();
  }

  /** Sends the same over both links, and checks that all messages arrive. */
  private void stream(Priority priority, int count, int bytes, int apartMillis) {
    for (int i = 0; i < count; i++) {
      if (!linksOfA().isIdle("b")) {
        heldBack.add(i);
      }
      long sent = millis();
      send(priority, bytes);
      bare.send(bytes, () -> bareMillis.add(millis() - sent));
      swarm.advance(ofMillis(apartMillis));
    }
    assertEquals(List.of(), swarm.node("a").problems());
    swarm.advance(ofSeconds(10));

    assertEquals(count, tookMillis.size());
  }

  /** Floods the link, with two critical messages a second. Returns the bytes that have arrived. */
  private long flood(int seconds) {
    floodBytes = 0;
    tookMillis.clear();
    for (int tick = 0; tick < seconds * 100; tick++) {
      for (int blocks = 32 - waitingBlocks; blocks > 0; blocks--) {
        waitingBlocks++;
        send(Priority.HIGH, BLOCK_BYTES).thenRun(() -> waitingBlocks--);
      }
      if (tick % 47 == 0) {
        send(Priority.CRITICAL, 32);
      }
      swarm.advance(ofMillis(10));
    }
    return floodBytes;
  }

  private void expectShareOfTcp(double least, int seconds) {
    bare.flood();
    double share = (double) flood(seconds) / bare.arrivedBytes();
    seeds.expect(share >= least, "bulk data reach " + share + " of TCP");
  }

  @ParameterizedTest
  @EnumSource(names = {"CRITICAL", "HIGH"})
  void aDownloadDoesNotStarveMessages(Priority priority) {
    withSeveralSeeds(() -> {
      start(1_000, 80, 125_000);
      shape(each -> each.otherTraffic(1));
      expectAsFastAsTcp(priority, 300, 1_000, 200);
    });
  }

  @ParameterizedTest
  @EnumSource(names = {"CRITICAL", "HIGH"})
  void aSecondOfJitterDoesNotStarveMessages(Priority priority) {
    withSeveralSeeds(() -> {
      start(1_000, 80, 125_000);
      shape(each -> each.jitter(ofMillis(0), ofSeconds(1)));
      expectAsFastAsTcp(priority, 90, 3_750, 1_000);
    });
  }

  private void downloadOnALinkThatSeemedNarrow(Priority priority) {
    start(48, 80, 125_000);
    double bytesPerSecond = linksOfA().lineBytesPerSecond("b");
    assertTrue(bytesPerSecond > 0 && bytesPerSecond < 10_000, bytesPerSecond + " bytes a second");
    shape(each -> each.rate(1_000_000).otherTraffic(1));
    stream(priority, 300, 1_000, 200);
  }

  @Test
  void aDownloadDoesNotStarveHighMessagesOnALinkThatSeemedNarrow() {
    withSeveralSeeds(() -> {
      downloadOnALinkThatSeemedNarrow(Priority.HIGH);
      expectNearTcp(1.5, tookMillis, bareMillis);
    });
  }

  /**
   * The stream keeps its allowance, and so passes the small window. With most seeds, its first
   * messages use the allowance up; the next test covers those.
   */
  @Test
  void aDownloadDoesNotStarveCriticalMessagesOnALinkThatSeemedNarrow() {
    create(7);
    downloadOnALinkThatSeemedNarrow(Priority.CRITICAL);

    assertTrue(
        heldBack.stream().allMatch(number -> number >= 50),
        "the stream has lost its allowance in the first 10 s: " + heldBack);
    expectNearTcp(1.5, tookMillis, bareMillis);
    assertEquals(Map.of(), seeds.misses());
  }

  /** Without its allowance, the stream lags until probes show that the delay is foreign. */
  @Test
  void criticalMessagesCatchUpWithinHalfAMinuteOnALinkThatSeemedNarrow() {
    withSeveralSeeds(() -> {
      downloadOnALinkThatSeemedNarrow(Priority.CRITICAL);
      expectNearTcp(1.5, tookMillis.subList(150, 300), bareMillis.subList(150, 300));
    });
  }

  @Test
  void jitterDoesNotStarveALinkThatIsBusyFromItsStart() {
    withSeveralSeeds(() -> {
      shape(each -> each.jitter(ofMillis(0), ofSeconds(1)));
      startUnmeasured(1_000, 80, 125_000);
      expectAsFastAsTcp(Priority.HIGH, 400, 1_000, 200);
    });
  }

  @Test
  void criticalMessagesDoNotUseUpTheAllowanceOfHighOnes() {
    withSeveralSeeds(() -> {
      startUnmeasured(1_000, 600, 125_000);
      shape(each -> each.jitter(ofMillis(0), ofMillis(500)));
      for (int i = 0; i < 30; i++) {
        send(i % 2 == 0 ? Priority.CRITICAL : Priority.HIGH, 1_000);
        swarm.advance(ofMillis(150));
      }
      swarm.advance(ofSeconds(20));

      assertEquals(30, tookMillis.size());
      seeds.expect(p90(tookMillis) < 1.25 * (300 + 500), tookMillis.toString());
    });
  }

  @Test
  void burstsSlightlyAboveTheRateDoNotDelayCriticalMessages() {
    withSeveralSeeds(() -> {
      start(64, 200, 60_000);
      for (int burst = 0; burst < 4; burst++) {
        for (int i = 0; i < 100; i++) {
          swarm.node("a").comms().send("b", note(UNTIMED, 1_000), Priority.HIGH);
          if (i % 10 == 9) {
            send(Priority.CRITICAL, 32);
          }
          swarm.advance(ofMillis(100));
        }
        swarm.advance(ofSeconds(20));
      }

      seeds.expect(p90(tookMillis) < 700, tookMillis.toString());
    });
  }

  @Test
  void bulkDataFillAMobileLinkWithJitter() {
    withSeveralSeeds(() -> {
      start(1_000, 80, 125_000);
      shape(each -> each.jitter(ofMillis(5), ofMillis(100)));
      expectShareOfTcp(0.85, 60);
      seeds.expect(p90(tookMillis) < 500, tookMillis.toString());
    });
  }

  @Test
  void withoutPacingAnOverloadIsListedToo() {
    create(7);
    swarm.setPacing(false);
    start(64, 200, 24_000);
    var unused = flood(90);

    String problems = swarm.node("a").problems().toString();
    assertTrue(problems.contains("more is offered"), problems);
  }

  @Test
  void bulkDataFillBusyWiFi() {
    withSeveralSeeds(() -> {
      start(10_000, 4, 250_000);
      shape(each -> each.jitter(ofMillis(5), ofMillis(100)));
      expectShareOfTcp(0.7, 40);
      seeds.expect(p90(tookMillis) < 400, tookMillis.toString());
    });
  }

  @ParameterizedTest
  @ValueSource(ints = {12_000, 60_000, 1_000_000})
  void aBurstAfterAPauseIsAsFastAsTcp(int bytes) {
    withSeveralSeeds(() -> {
      start(50_000, 80, 1_000_000);
      expectAsFastAsTcp(Priority.HIGH, 6, bytes, 7_300);
    });
  }

  @ParameterizedTest(name = "to {0} ms")
  @CsvSource({"140", "600"})
  void aRouteThatGrewWhileTheLinkWasIdleIsNoQueue(int roundTripMillis) {
    withSeveralSeeds(() -> {
      start(4_000, 20, 500_000);
      shape(each -> each.roundTrip(ofMillis(roundTripMillis)));
      swarm.advance(ofMinutes(2));
      expectShareOfTcp(0.75, 40);
    });
  }

  @Test
  void bulkDataCompeteWithADownloadAndTheQueueEndsWithIt() {
    withSeveralSeeds(() -> {
      start(1_000, 80, 125_000);
      shape(each -> each.otherTraffic(1));
      expectShareOfTcp(0.5, 90);
      link.otherTraffic(0);
      var unused = flood(36);

      long bytes = flood(20);
      seeds.expect(bytes > 0.85 * 20 * 125_000, bytes + " bytes");
      seeds.expect(p90(tookMillis) < 150, tookMillis.toString());
    });
  }

  @Test
  void aLinkThatBecameNarrowWhileIdleDoesNotStartLikeTcp() {
    withSeveralSeeds(() -> {
      start(5_000, 200, 64_000);
      link.rate(32_000);
      swarm.advance(ofSeconds(20));
      var unused = flood(15);

      seeds.expect(p90(tookMillis) < 1_200, tookMillis.toString());
    });
  }

  @Test
  void aDownloadInTheOtherDirectionDoesNotStarveMessages() {
    withSeveralSeeds(() -> {
      start(64, 200, 24_000);
      swarm.link("b", "a").otherTraffic(1);
      swarm.advance(ofSeconds(20));
      for (int i = 0; i < 400; i++) {
        send(Priority.HIGH, 500);
        swarm.advance(ofMillis(310));
      }

      seeds.expect(p90(tookMillis) < 1_000, tookMillis.toString());
    });
  }

  @Test
  void withoutPacingALinkCarriesAsMuchAsTcpAndFillsItsBuffer() {
    withSeveralSeeds(() -> {
      swarm.setPacing(false);
      start(1_000, 80, 125_000);
      expectShareOfTcp(0.95, 30);
      // The buffer holds a second. All beyond it and the socket waits in the node, and is
      // overtaken.
      double mean = tookMillis.stream().mapToLong(Long::longValue).average().orElseThrow();
      seeds.expect(Math.abs(mean - 1_500) <= 600, mean + " ms on average");
    });
  }
}
