package dev.starling.core.overlay.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.config.OverlayConfig;
import dev.starling.core.message.Message;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.OverlayMessage.RemainingLife;
import dev.starling.core.overlay.Durability;
import dev.starling.core.overlay.Surroundings;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.overlay.WriteCallback;
import dev.starling.core.port.Now;
import dev.starling.core.port.StateJournal;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ExpiryTest {
  private static final OverlayKey KEY =
      new SharedKey(SharedKind.MAP, "prices", "ACME").toOverlayKey();
  private static final long MINUTE_MILLIS = 60_000;

  private final List<Message> sent = new ArrayList<>();
  private long nanos = Long.MAX_VALUE - 1; // The clock wraps around.
  private long wallMillis = 1_800_000_000_000L;

  private TacticalOverlay start(
      String node, long incarnation, CausalStore<OverlayKey, Value.Dictionary> kept) {
    return start(node, incarnation, kept, Surroundings.noDisk());
  }

  private TacticalOverlay start(
      String node,
      long incarnation,
      CausalStore<OverlayKey, Value.Dictionary> kept,
      Durability durability) {
    TacticalOverlay overlay =
        new Surroundings() {
          @Override
          public void send(String to, Message message) {
            sent.add(message);
          }
        }.overlay(
            OverlayConfig.DEFAULT, Replica.of(node, incarnation), kept, durability, new Random(1));
    overlay.advance(now());
    return overlay;
  }

  private Now now() {
    return new Now(nanos, wallMillis);
  }

  private static Value.Dictionary expiringIn(long millis) {
    return new SharedEntry(Value.of(1), millis).toStored();
  }

  private static void put(TacticalOverlay overlay, Now now, long millis) {
    overlay.put(now, KEY.kind(), KEY.id(), expiringIn(millis));
  }

  private void advance(long millis) {
    nanos += millis * 1_000_000;
    wallMillis += millis;
  }

  /** Lets time pass in steps, as the event loop does. */
  private void advance(TacticalOverlay overlay, long millis) {
    for (long end = nanos + millis * 1_000_000; end - nanos > 0; ) {
      long until = Math.min(Math.max(overlay.untilNextNanos(now()), 1), end - nanos);
      nanos += until;
      wallMillis = 1_800_000_000_000L + (nanos - (Long.MAX_VALUE - 1)) / 1_000_000;
      overlay.advance(now());
    }
  }

  @Test
  void anEntryIsRemovedOnTimeAndNotEarlier() {
    TacticalOverlay overlay = start("a", 1, CausalStore.empty());
    put(overlay, now(), MINUTE_MILLIS);

    advance(overlay, MINUTE_MILLIS - 1);
    assertEquals(1, overlay.snapshot().size());
    advance(overlay, 1);
    assertEquals(0, overlay.snapshot().size());
    advance(overlay, 1_000);
    assertEquals(Long.MAX_VALUE, overlay.untilNextNanos(now()), "nothing is left to do");
  }

  @Test
  void aLifeIsRoundedUp() {
    assertEquals(2, SharedEntry.expiring(Value.of(1), Duration.ofNanos(1_000_001)).ttlMillis());
  }

  @Test
  void aRemainingLifeIsRoundedUp() {
    TacticalOverlay overlay = start("a", 1, CausalStore.empty());
    put(overlay, now(), MINUTE_MILLIS);
    nanos += 1;

    overlay.handleConnected(now(), "b");

    var lives = (OverlayMessage.RemainingLives) sent.get(0);
    assertEquals(MINUTE_MILLIS, lives.lives().get(0).millis());
  }

  @Test
  void theTimeInWhichNoProcessRanCounts() {
    TacticalOverlay first = start("a", 1, CausalStore.empty());
    put(first, now(), MINUTE_MILLIS);
    advance(20_000);

    TacticalOverlay second = start("a", 2, first.staged());
    advance(second, 39_000);
    assertEquals(1, second.snapshot().size());
    advance(second, 1_001);
    assertEquals(0, second.snapshot().size());

    advance(MINUTE_MILLIS * 60);
    TacticalOverlay third = start("a", 3, first.staged());
    advance(third, 9_999);
    assertEquals(1, third.snapshot().size(), "members can still correct the time");
    advance(third, 1);
    assertEquals(0, third.snapshot().size());
  }

  @Test
  void aMemberCorrectsANodeThatStartsWithAWrongClock() {
    TacticalOverlay first = start("a", 1, CausalStore.empty());
    put(first, now(), 60 * MINUTE_MILLIS);
    long stamp = first.staged().write(KEY).stamp();

    advance(400 * 86_400_000L);
    TacticalOverlay second = start("a", 2, first.staged());
    second.handleConnected(now(), "b");
    second.handleMessage(
        now(),
        "b",
        new OverlayMessage.RemainingLives(
            List.of(new RemainingLife(KEY, stamp, 59 * MINUTE_MILLIS))));

    advance(second, 59 * MINUTE_MILLIS - 1);
    assertEquals(1, second.snapshot().size());
    advance(second, 1);
    assertEquals(0, second.snapshot().size());
  }

  @Test
  void theClocksOfMembersShowWhatAWrongClockHasHidden() {
    TacticalOverlay first = start("a", 1, CausalStore.empty());
    put(first, now(), 60 * MINUTE_MILLIS);
    long trueMillis = wallMillis;
    wallMillis += 120 * MINUTE_MILLIS;
    TacticalOverlay second = start("a", 2, first.staged());
    List<Boolean> shown = new ArrayList<>();
    second.takeHidden((key, value) -> shown.add(value != null));
    assertEquals(List.of(false), shown);

    for (String member : List.of("b", "c")) {
      second.handleConnected(now(), member);
      second.handleMessage(
          now(), member, new OverlayMessage.State(true, VersionVector.EMPTY, 7, trueMillis));
      second.takeHidden((key, value) -> shown.add(value != null));
    }

    assertEquals(List.of(false, true), shown);
  }

  @Test
  void aNewMemberLearnsHowLongTheNextEntriesLive() {
    TacticalOverlay overlay = start("a", 1, CausalStore.empty());
    put(overlay, now(), MINUTE_MILLIS);
    advance(overlay, 10_000);

    overlay.handleConnected(now(), "b");

    OverlayMessage.RemainingLives lives = (OverlayMessage.RemainingLives) sent.get(0);
    assertEquals(List.of(KEY), lives.lives().stream().map(RemainingLife::key).toList());
    assertEquals(50_000, lives.lives().get(0).millis());
  }

  /** A node must not be busy while its disk is full, and goes on afterwards. */
  @Test
  void entriesAreRemovedLaterIfTheDiskFails() {
    List<Long> stored = new ArrayList<>();
    StateJournal journal =
        new StateJournal() {
          @Override
          public void add(long number, Entry entry) {
            stored.add(number);
          }

          @Override
          public void replace(long number, Image image) {
            stored.add(number);
          }
        };
    Durability durability = new Durability(journal, () -> StateJournal.Image.EMPTY, false);
    TacticalOverlay overlay = start("a", 1, CausalStore.empty(), durability);
    put(overlay, now(), 1_000);
    durability.handleStored(now(), 1);
    durability.handleFailed(now(), "the disk is full");

    advance(1_000);
    overlay.advance(now());
    assertTrue(overlay.untilNextNanos(now()) >= 1_000_000_000);
    durability.advance(now());
    durability.handleStored(now(), stored.get(stored.size() - 1));
    advance(1_000);
    overlay.advance(now());
    assertEquals(1, overlay.snapshot().size(), "the removal is not on disk yet");
    durability.handleStored(now(), stored.get(stored.size() - 1));
    assertEquals(0, overlay.snapshot().size());
  }

  @Test
  void manyEntriesThatExpireTogetherAreRemovedInSteps() {
    TacticalOverlay overlay = start("a", 1, CausalStore.empty());
    Map<OverlayKey, Value.Dictionary> entries =
        IntStream.range(0, Expiry.MAX_REMOVALS + 1)
            .boxed()
            .collect(
                Collectors.toMap(
                    i -> new SharedKey(SharedKind.SET, "all", "" + i).toOverlayKey(),
                    i -> expiringIn(1)));
    overlay.putAll(now(), entries, WriteCallback.IGNORED);
    advance(1);

    overlay.advance(now());
    assertEquals(1, overlay.snapshot().size());
    assertTrue(overlay.untilNextNanos(now()) <= 0);
    overlay.advance(now());
    assertEquals(0, overlay.snapshot().size());
  }

  /** Any member can announce expiry times of entries that never arrive. */
  @Test
  void announcedLivesHaveALimit() {
    Expiry expiry = new Expiry(new Random(1));
    for (int i = 0; i <= Expiry.MAX_ANNOUNCED; i++) {
      OverlayKey key = new SharedKey(SharedKind.SET, "all", "" + i).toOverlayKey();
      expiry.handleLives(now(), List.of(new RemainingLife(key, 1, 1)));
    }

    assertEquals(Expiry.MAX_ANNOUNCED, expiry.announced());
  }
}
