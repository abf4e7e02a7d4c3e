package dev.starling.simulator;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.Quorum;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.overlay.Copies;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.port.Now;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Which changes of another node survive a power cut. The writer does not return. */
@Tag("full")
class LateSyncTest {
  /** A power cut keeps a random part of the unsynced data. */
  private static final int SEEDS = 8;

  /** Returns how often the write is found. The action follows its casual confirmation. */
  private static int survivals(Consumer<DataWorld> action) {
    int found = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      DataWorld data = new DataWorld(seed, OverlayConfig.DEFAULT, Quorum.ONE, true);
      data.join("a", "b");
      data.world.advance(ofSeconds(15));
      data.put("a", "k");
      Copies copies = data.overlay("a").copies();
      data.await("a confirmation", () -> copies.isConfirmedBy("b", copies.ownChanges()));
      action.accept(data);
      data.world.advance(ofMillis(100));
      data.running().forEach(data.world::cutPower);
      data.world.start("b");
      found += data.has("b", "k") ? 1 : 0;
    }
    return found;
  }

  @Test
  void changeThatNobodyWaitsForIsSyncedAfterFiveSeconds() {
    assertTrue(survivals(data -> {}) < SEEDS);
    assertEquals(SEEDS, survivals(data -> data.world.advance(ofSeconds(5))));
  }

  @Test
  void itSurvivesTheDeathOfTheProcessAtOnce() {
    assertEquals(SEEDS, survivals(data -> data.world.kill("b")));
  }

  @ParameterizedTest
  @EnumSource(names = {"ONE", "MAJORITY", "ALL"})
  void waitingSyncsItEvenAfterItsConfirmation(Ack ack) {
    assertEquals(SEEDS, survivals(data -> data.put("a", "next", ack, ofSeconds(1))));
    assertSyncedBy(
        (overlay, now) -> overlay.awaitAck(now, ack, ofSeconds(1), new DataWorld.Outcome()));
  }

  @Test
  void releasesSurveysAndHandoversSyncIt() {
    assertSyncedBy((overlay, now) -> overlay.copies().hurryOwnWrites(now));
    assertSyncedBy((overlay, now) -> overlay.copies().beginSurvey(false).ask(now, "b", false));
    assertSyncedBy(TacticalOverlay::markForHandover);
  }

  @Test
  void handoverDoesNotCountACasualConfirmation() {
    assertSyncedBy((overlay, now) -> {
      overlay.markForHandover(now);
      assertFalse(overlay.isDataHeldBy("b"));
    });
  }

  @ParameterizedTest
  @EnumSource(names = {"ONE", "MAJORITY", "ALL"})
  void ackWaitsUntilTheMemberWasToldToSync(Ack ack) {
    survivals(data -> {
      DataWorld.Outcome outcome = new DataWorld.Outcome();
      data.input("a", (core, now) -> core.overlay().awaitAck(now, ack, ofSeconds(1), outcome));
      assertFalse(outcome.acknowledged);
      data.await("the answer", () -> outcome.acknowledged);
    });
  }

  @Test
  void anOwnWriteAndTheLossOfAMemberSyncIt() {
    assertEquals(SEEDS, survivals(data -> data.put("b", "own")));
    assertEquals(SEEDS, survivals(data -> data.world.kill("a")));
  }

  private static void assertSyncedBy(BiConsumer<TacticalOverlay, Now> onWriter) {
    assertEquals(
        SEEDS,
        survivals(data -> data.input("a", (core, now) -> onWriter.accept(core.overlay(), now))));
  }
}
