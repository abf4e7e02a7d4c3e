package dev.starling.swarm.internal.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.message.FeedMessage.Mark;
import dev.starling.core.message.FeedMessage.Standing;
import dev.starling.core.message.LongList;
import dev.starling.core.message.Message;
import dev.starling.core.message.Room;
import dev.starling.crdt.VersionVector;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FeedCodecTest {
  private static final OverlayKey KEY = new OverlayKey(OverlayKind.ENTITY, "t");
  private static final Item VALUE =
      new Item(KEY, 9, Value.map(List.of(Value.of("x")), List.of(Value.of(1))), 0, null);
  private static final Mark MARK = new Mark("b@h", 7, 3);
  private static final LongList ONE = LongList.wrap(1);

  @Test
  void examplesInTheDocumentationAreCorrect() throws Exception {
    MessageCodecTest.assertPageIsTrue(
        "restricted-leaves.md",
        Map.of(
            "feed_offer", new FeedMessage.Offer(List.of("write:entities/t"), "", 50, true),
            "feed_open",
                new FeedMessage.Open(
                    2,
                    1,
                    List.of(MARK),
                    LongList.wrap(777),
                    null,
                    List.of(new Mark("b@h", 5, 9)),
                    30),
            "feed_opened",
                new FeedMessage.Opened(
                    2,
                    4,
                    Standing.BEHIND,
                    true,
                    LongList.wrap(0),
                    VersionVector.EMPTY,
                    50,
                    Room.of(200),
                    LongList.wrap(2, 9),
                    30),
            "feed_page", new FeedMessage.Page(KEY, LongList.wrap(777)),
            "feed_values",
                new FeedMessage.Values(
                    2, 4, List.of(VALUE), LongList.wrap(777), 50, Room.of(200), false),
            "feed_writes", new FeedMessage.Writes(6, ONE, List.of(Item.removal(KEY, 9)), true, ONE),
            "feed_written", new FeedMessage.Written(2, 5, Map.of(1L, 0L), 50, new Room(250, 200)),
            "feed_keep", new FeedMessage.Keep(Ack.MAJORITY),
            "feed_kept", new FeedMessage.Kept(2, Ack.MAJORITY),
            "feed_close", new FeedMessage.Close()));
  }

  @Test
  void requestsAreAcceptedUpToTheirBounds() {
    for (int more = 0; more <= 1; more++) {
      for (Message request :
          List.of(
              new FeedMessage.Open(
                  0, 1, Collections.nCopies(16 + more, MARK), ONE, null, List.of(), 0),
              new FeedMessage.Open(0, 1, List.of(), ascending(256 + more), null, List.of(), 0),
              new FeedMessage.Open(0, 1, List.of(), ascending(1 - more), null, List.of(), 0),
              new FeedMessage.Open(
                  0, 1, List.of(), ONE, null, Collections.nCopies(32 + more, MARK), 0),
              new FeedMessage.Opened(
                  0,
                  1,
                  Standing.GONE,
                  true,
                  ONE,
                  VersionVector.EMPTY,
                  0,
                  Room.NONE,
                  ascending(48 + more),
                  0),
              new FeedMessage.Writes(1, ONE, List.of(VALUE), false, ascending(1 + more)),
              new FeedMessage.Written(1, 1, Map.of(), 0, new Room(-more, 1)),
              new FeedMessage.Page(null, ascending(1_024 + more)),
              new FeedMessage.Writes(
                  1,
                  ascending(256 + more),
                  Collections.nCopies(256 + more, VALUE),
                  false,
                  LongList.EMPTY),
              new FeedMessage.Writes(
                  1,
                  ascending(1 - more),
                  Collections.nCopies(1 - more, VALUE),
                  false,
                  LongList.EMPTY),
              new FeedMessage.Writes(1, ascending(1 + more), List.of(VALUE), false, LongList.EMPTY),
              new FeedMessage.Writes(
                  1, LongList.wrap(1, 2L - more), List.of(VALUE, VALUE), false, LongList.EMPTY),
              new FeedMessage.Writes(
                  1, ONE, List.of(Item.removal(KEY, -more)), false, LongList.EMPTY),
              new FeedMessage.Writes(
                  1,
                  ONE,
                  List.of(new Item(KEY, 9, VALUE.value(), -more, null)),
                  false,
                  LongList.EMPTY))) {
        assertEquals(
            more == 0,
            MessageCodec.receive(MessageCodec.encode(request), 0) instanceof MessageCodec.Known,
            request::toString);
      }
    }
  }

  private static LongList ascending(int count) {
    return LongList.wrap(LongStream.rangeClosed(1, count).toArray());
  }
}
