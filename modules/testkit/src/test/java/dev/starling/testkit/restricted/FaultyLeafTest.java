package dev.starling.testkit.restricted;

import static dev.starling.testkit.Internals.worldOf;
import static java.time.Duration.ofMillis;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.SharedKind;
import dev.starling.core.api.Value;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.message.FeedMessage.Mark;
import dev.starling.core.message.LongList;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.crdt.HybridClock;
import dev.starling.testkit.support.RestrictedFleet;
import dev.starling.testkit.world.CoreInput;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A base gets requests that no correct leaf sends. */
class FaultyLeafTest extends RestrictedFleet {
  private final List<FeedMessage> answers = new ArrayList<>();
  private final long offers;
  private long number;

  /** The leaf's own client gets no further answers. */
  FaultyLeafTest() {
    rights = restricted(GRANTS + " read:maps/jobs/*/{name} quota:4k");
    start(A);
    List<FeedMessage.Offer> offered = sent(A, FeedMessage.Offer.class);
    start(TRUCK);
    offers = offered.size();
    worldOf(swarm)
        .requireProcess(A)
        .lose((to, message) -> message instanceof FeedMessage feed && answers.add(feed));
  }

  private void send(FeedMessage message) {
    worldOf(swarm)
        .requireProcess(TRUCK)
        .input(
            CoreInput.of(CoreInput.Kind.WRITE, TRUCK),
            (core, now) -> core.links().send(A, message));
    swarm.advance(ofMillis(20));
  }

  private void open(Mark... marks) {
    send(new FeedMessage.Open(0, offers, List.of(marks), LongList.wrap(1), null, List.of(), 0));
  }

  private void write(long series, long numbered, Item item) {
    send(
        new FeedMessage.Writes(
            series, LongList.wrap(numbered), List.of(item), true, LongList.EMPTY));
    swarm.advance(ofMillis(200));
  }

  private static OverlayKey key(String map) {
    return new SharedKey(SharedKind.MAP, map, "k").toOverlayKey();
  }

  private static Item item(OverlayKey key, String value) {
    return new Item(
        key, HybridClock.MAX_STAMP, new SharedEntry(Value.of(value), 0).toStored(), 0, null);
  }

  private <T> List<T> answers(Class<T> type) {
    return answers.stream().filter(type::isInstance).map(type::cast).toList();
  }

  @Test
  void forbiddenMalformedAndOversizedWritesChangeAndRevealNothing() {
    put(A, "limits", "k", "v");
    put(A, "wages", "k", "secret");
    List<Item> items =
        List.of(
            item(key("limits"), "x"),
            item(key("wages"), "x"),
            Item.removal(key("limits"), HybridClock.MAX_STAMP),
            Item.removal(key("wages"), 0),
            item(new OverlayKey(OverlayKind.ANNOTATION, "note"), "x"),
            item(new OverlayKey(OverlayKind.ANNOTATION, "\u001fvown\u001fk"), "x"),
            item(new OverlayKey(OverlayKind.ANNOTATION, "\u001fcown\u001fk"), "x"),
            item(key("own"), "x".repeat(5_000)),
            new Item(key("own"), 1, Value.map(List.of(), List.of()), 0, null));
    items.forEach(item -> write(1, ++number, item));
    settle();
    assertEquals(
        items.size(),
        answers(FeedMessage.Written.class).stream().filter(it -> it.delayed().size() == 1).count());
    assertMap(Map.of("k", "v"), "limits", A);
    assertMap(Map.of("k", "secret"), "wages", A);
    assertEquals(2, swarm.node(A).overlay().snapshot().size());
    assertFalse(answers.toString().contains("secret"));
    assertTrue(swarm.node(A).problems().toString().contains("write-forbidden"));
  }

  @Test
  void anAnnotationWritesNoMapAlthoughThatIsGranted() {
    Value.Dictionary value = new SharedEntry(Value.of("x"), 0).toStored();
    var write = swarm.node(TRUCK).overlay().addAnnotation(key("own").id(), value);
    settle();
    assertTrue(write.toCompletableFuture().isCompletedExceptionally());
    assertMap(Map.of(), "own", TRUCK);
  }

  @Test
  void keysThatOnlyBeginLikeGrantedOnesAreNotSent() {
    put(A, "jobs", "a/truck10", "secret");
    put(A, "jobs", "a/truck1", "granted");
    settle();
    open();
    settle();
    send(new FeedMessage.Page(null, LongList.EMPTY));
    assertEquals(
        List.of(1, 1),
        answers(FeedMessage.Values.class).stream().map(it -> it.items().size()).toList());
  }

  @Test
  void aTimeInTheFutureIsLowered() {
    write(1, 1, item(key("own"), "v"));
    long stamp = swarm.node(A).overlay().snapshot().store().write(key("own")).stamp();
    assertTrue(HybridClock.millisOf(stamp) <= worldOf(swarm).clockOf(A).millis());
  }

  @Test
  void aBaseRemembersEightSeries() {
    LongStream.rangeClosed(1, 9).forEach(series -> write(series, 1, item(key("own"), "first")));
    write(2, 1, item(key("own"), "again"));
    assertMap(Map.of("k", "first"), "own", A);
    write(1, 1, item(key("own"), "again"));
    assertMap(Map.of("k", "again"), "own", A);
  }

  @Test
  void aFloodOfComparisonsIsSlowedDownAndTheLastIsAnswered() {
    for (int flood = 0; flood < 2; flood++) {
      answers.clear();
      for (int i = 0; i < 200; i++) {
        open();
        send(new FeedMessage.Keep(Ack.ALL));
      }
      assertTrue(answers(FeedMessage.Opened.class).size() <= 5);
      answers.clear();
      open();
      settle();
      assertEquals(1, answers(FeedMessage.Opened.class).size());
    }
  }

  @Test
  void aFloodOfWritesCausesTenRoundsASecond() {
    for (int i = 0; i < 100; i++) {
      send(
          new FeedMessage.Writes(
              1, LongList.wrap(++number), List.of(item(key("own"), "v")), false, LongList.EMPTY));
    }
    assertEquals(20, answers(FeedMessage.Written.class).size(), 1);
  }
}
