package dev.starling.core;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Rights;
import dev.starling.core.api.Value;
import dev.starling.core.message.Feature;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.FeedMessage.Standing;
import dev.starling.core.message.LongList;
import dev.starling.core.message.Room;
import dev.starling.core.message.SessionMessage;
import dev.starling.core.overlay.WriteCallback;
import dev.starling.core.port.Home;
import dev.starling.core.port.StateJournal;
import dev.starling.crdt.VersionVector;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** The transitions of a restricted leaf's feed. The test plays the bases and the disk. */
class FeedPhasesTest implements StateJournal {
  private static final String A = "a@h";
  private static final String B = "b@h";
  private static final String ALL = "write:entities/*";
  private static final Rights RIGHTS = Rights.parse("*@h all\nself@* restricted " + ALL);

  private CoreBench bench = CoreBench.leaf(RIGHTS, "", Image.EMPTY, this);
  private String swarm = "";
  private long added;
  private long stored;
  private boolean diskWorks = true;
  private int read;

  @Override
  public void add(long number, Entry entry) {
    added = number;
  }

  @Override
  public void replace(long number, Image image) {
    added = number;
  }

  private void runDisk() {
    while (diskWorks && stored < added) {
      stored = added;
      bench.input((core, now) -> core.storage().handleStored(now, stored));
      bench.settle();
    }
  }

  private void failDisk() {
    diskWorks = false;
    bench.input((core, now) -> core.storage().handleFailed(now, "it is full"));
    bench.settle();
  }

  private void mendDisk() {
    bench.advanceWithAnswers(ofSeconds(11), A);
    diskWorks = true;
    runDisk();
  }

  private void receive(String base, FeedMessage message) {
    bench.receive(base, message);
    runDisk();
  }

  private void connect(String base) {
    bench.connect(base, 1);
    bench.receive(
        base,
        new SessionMessage.Hello(
            1, OptionalLong.empty(), "test", Feature.wireNames(), swarm, null, null));
    runDisk();
  }

  private void offer(String base, String grant, String refusal) {
    receive(base, new FeedMessage.Offer(List.of(grant), refusal, bench.now().epochMillis(), true));
  }

  private long lastFeed() {
    return bench.sent.stream()
        .filter(sent -> sent.message() instanceof FeedMessage.Open)
        .mapToLong(sent -> ((FeedMessage.Open) sent.message()).feed())
        .max()
        .orElseThrow();
  }

  private void answer(String base, long feed, Standing standing) {
    receive(
        base,
        new FeedMessage.Opened(
            feed,
            1,
            standing,
            false,
            LongList.EMPTY,
            VersionVector.EMPTY,
            bench.now().epochMillis(),
            Room.of(1_000),
            LongList.EMPTY,
            0));
  }

  private void feedFrom(String base, Standing standing) {
    connect(base);
    offer(base, ALL, "");
    answer(base, lastFeed(), standing);
    assertSent("open " + base);
  }

  private void write() {
    bench.input((core, now) ->
        core.overlay()
            .put(now, OverlayKind.ENTITY, "e", Value.map(Map.of()), WriteCallback.IGNORED));
    bench.settle();
    runDisk();
  }

  /** Compares the messages of feeds since the last call. */
  private void assertSent(String... expected) {
    List<String> sent =
        bench.sent.subList(read, bench.sent.size()).stream()
            .filter(each -> each.message() instanceof FeedMessage)
            .map(each ->
                each.message().getClass().getSimpleName().toLowerCase(Locale.ROOT)
                    + " "
                    + each.to())
            .toList();
    read = bench.sent.size();
    assertEquals(List.of(expected), sent);
  }

  @Test
  void itIsIdleUntilABaseOffersWithoutARefusal() {
    connect(A);
    assertSent();
    for (int i = 0; i < 2; i++) {
      offer(A, ALL, "its disk is full");
      assertSent(i == 0 ? new String[0] : new String[] {"close a@h"});
      offer(A, ALL, "");
      assertSent("open a@h");
    }
  }

  @Test
  void writesWaitForTheAnswerToThePresentRequest() {
    connect(A);
    offer(A, ALL, "");
    long first = lastFeed();
    offer(A, ALL, "");
    write();
    answer(A, first, Standing.COVERS);
    assertSent("open a@h", "close a@h", "open a@h");
    answer(A, lastFeed(), Standing.COVERS);
    assertSent("writes a@h");
  }

  @Test
  void anEqualBaseTakesOverOnlyWhenTheChosenOneGoes() {
    feedFrom(A, Standing.COVERS);
    for (List<String> order : List.of(List.of(A, B), List.of(B, A))) {
      connect(order.get(1));
      offer(order.get(1), ALL, "");
      assertSent();
      bench.disconnected(order.get(0));
      assertSent("open " + order.get(1));
    }
  }

  @Test
  void aBaseThatIsBehindGivesWayToOneThatHasNotAnsweredYet() {
    feedFrom(A, Standing.BEHIND);
    connect(B);
    offer(B, ALL, "");
    assertSent("close a@h", "open b@h");
    answer(B, lastFeed(), Standing.GONE);
    assertSent("close b@h", "open a@h");
  }

  @Test
  void aSilentBaseGivesWayToOneThatAnswers() {
    feedFrom(A, Standing.COVERS);
    connect(B);
    offer(B, ALL, "");
    bench.advanceWithAnswers(ofSeconds(4), B);
    assertSent("close a@h", "open b@h");
  }

  @Test
  void aRequestWithoutAnAnswerIsRepeatedWithGrowingPauses() {
    connect(A);
    offer(A, ALL, "");
    assertSent("open a@h");
    for (int seconds : new int[] {120, 240}) {
      bench.advanceWithAnswers(ofSeconds(seconds - 10), A);
      assertSent();
      bench.advanceWithAnswers(ofSeconds(17), A);
      assertSent("close a@h", "open a@h");
    }
  }

  @Test
  void aLostHistoryWaitsForTheDisk() {
    connect(A);
    offer(A, ALL, "");
    assertSent("open a@h");
    for (int i = 0; i < 2; i++) {
      failDisk();
      answer(A, lastFeed(), Standing.GONE);
      bench.advanceWithAnswers(ofSeconds(20), A);
      assertSent("close a@h");
      mendDisk();
      assertSent("open a@h");
    }
  }

  @Test
  void aFeedThatHasBegunOnAFailingDiskSendsNoForbiddenWrite() {
    write();
    connect(A);
    failDisk();
    offer(A, "read:entities/*", "");
    answer(A, lastFeed(), Standing.COVERS);
    assertSent("open a@h");
    mendDisk();
    answer(A, lastFeed(), Standing.COVERS);
    assertSent("close a@h", "open a@h");
  }

  @Test
  void aMoveEndsBeforeTheNextFeedBegins() {
    write();
    Image old =
        Image.EMPTY.with(new HomeChanged(new Home("bench", List.of("old@h"), 0, List.of())));
    swarm = "production";
    bench =
        CoreBench.leaf(
            RIGHTS,
            swarm,
            new Image(1, old.vote(), bench.core.overlay().staged(), old.locks(), old.home()),
            this);
    added = stored = 0;
    connect(A);
    offer(A, ALL, "");
    diskWorks = false;
    answer(A, lastFeed(), Standing.GONE);
    offer(A, ALL, "");
    assertSent("open a@h", "close a@h");
    diskWorks = true;
    runDisk();
    assertSent("open a@h");
    assertNull(bench.core.overlay().staged().get(new OverlayKey(OverlayKind.ENTITY, "e")));
  }
}
