package dev.starling.swarm.internal.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Token;
import dev.starling.core.message.LockChanges;
import dev.starling.core.message.LockEntry;
import dev.starling.core.message.LockMessage;
import dev.starling.core.message.LongList;
import dev.starling.core.message.MessageCheck;
import dev.starling.core.message.ShardSet;
import dev.starling.core.message.Stamps;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LockCodecTest {
  private static final LockEntry ENTRY =
      new LockEntry("job", "", new Token(7, 2, "a@h"), 5, 1, 15_000, 15_000, 0);
  private static final LockChanges CHANGE = new LockChanges(7, 2, false, List.of(ENTRY));

  @Test
  void examplesInTheDocumentationAreCorrect() throws Exception {
    MessageCodecTest.assertPageIsTrue(
        "locks.md",
        Map.of(
            "lock_request",
            new LockMessage.Request(7, 5, 1, LockMessage.Action.TRY, "job", "", 15_000, 0, 0),
            "lock_answer",
            new LockMessage.Answer(5, 1, LockMessage.Result.DONE, 13_636, CHANGE),
            "lock_renew",
            new LockMessage.Renew(
                7, LockMessage.Subject.LOCKS, 9, 3, 13_636, LongList.wrap(5), LongList.EMPTY),
            "lock_renewed",
            new LockMessage.Renewed(9, new Stamps(10, 20), LongList.wrap(5), LongList.EMPTY),
            "lock_fetch",
            new LockMessage.Fetch(7, 0, 0),
            "lock_copy",
            new LockMessage.Copy(7, LockChanges.NONE),
            "lock_store",
            new LockMessage.Store(CHANGE),
            "lock_stored",
            new LockMessage.Stored(7, 2),
            "lock_part",
            new LockMessage.Part(
                0, 1_999, 2_000, new LockChanges(7, 2, true, List.of(ENTRY), 9, true))));
  }

  @Test
  void numbersOfLargeTablesTravelAndAreChecked() {
    for (LockMessage message :
        List.of(
            new LockMessage.Fetch(7, 6, 5),
            new LockMessage.Renewed(9, null, LongList.EMPTY, LongList.wrap(5)),
            new LockMessage.Store(
                CHANGE.with(List.of()), new LockMessage.Prolonged("a@h", 8_500, LongList.wrap(5))),
            new LockMessage.Store(CHANGE.at(1L << 60)))) {
      assertEquals(
          new MessageCodec.Known(message), MessageCodec.decode(MessageCodec.encode(message)));
    }
    assertNotNull(MessageCheck.fault(new LockMessage.Store(CHANGE.at(Long.MAX_VALUE)), 0));
    assertNotNull(MessageCheck.fault(new LockMessage.Part(0, 1, 1, CHANGE), 0));
  }

  @Test
  void noEntryTakesMoreThanItsRoom() {
    long most = LockEntry.MAX_MILLIS;
    Token token = new Token(1L << 44, MessageCheck.MAX_COUNT, "a@h");
    LockEntry longest =
        new LockEntry("a", "", token, Long.MIN_VALUE, MessageCheck.MAX_COUNT, most, most, most);
    int fitting = LockChanges.MAX_BYTES / longest.bytes();
    LockMessage full = store(Collections.nCopies(fitting, longest));
    assertEquals(new MessageCodec.Known(full), MessageCodec.decode(MessageCodec.encode(full)));
    assertNotNull(MessageCheck.fault(store(Collections.nCopies(2 * fitting, ENTRY)), 0));
  }

  @Test
  void shardsFitTheirRoomAndTravelInRequests() {
    long most = LockEntry.MAX_MILLIS;
    Token token = new Token(1L << 44, MessageCheck.MAX_COUNT, "a@h");
    ShardSet all = ShardSet.all(1_024);
    LockEntry longest =
        new LockEntry("a", "", token, Long.MIN_VALUE, MessageCheck.MAX_COUNT, 0, most, 0, all);
    for (LockMessage message :
        List.of(
            store(Collections.nCopies(LockChanges.MAX_BYTES / longest.bytes(), longest)),
            new LockMessage.Request(7, 5, 2, LockMessage.Action.SHARE, "a", "", 9, 0, 0, all))) {
      assertEquals(
          new MessageCodec.Known(message), MessageCodec.decode(MessageCodec.encode(message)));
    }
    for (String text : List.of("", "0:0", "1025:0", "2:4", "2:-1", "2:", "2:1:1")) {
      assertThrows(IllegalArgumentException.class, () -> ShardSet.parse(text), text);
    }
  }

  private static LockMessage store(List<LockEntry> entries) {
    return new LockMessage.Store(new LockChanges(7, 2, true, entries));
  }

  @Test
  @Tag("slow")
  void aDamagedTableIsReadOrRefused() {
    assertThrows(IllegalArgumentException.class, () -> LockChanges.parse("3\t7\t2\twhole\n"));
    SplittableRandom random = new SplittableRandom(1);
    String alphabet = "\t\n.-019aé\0";
    int refused = 0;
    for (int i = 0; i < 100_000; i++) {
      StringBuilder text = new StringBuilder(CHANGE.text());
      int at = random.nextInt(text.length());
      String other = String.valueOf(alphabet.charAt(random.nextInt(alphabet.length())));
      text.replace(at, at + random.nextInt(3), other.repeat(random.nextInt(3)));
      try {
        LockChanges read = LockChanges.parse(text.toString());
        assertEquals(read, LockChanges.parse(read.text()));
      } catch (IllegalArgumentException e) {
        refused++;
      }
    }
    assertTrue(refused > 10_000 && refused < 100_000, "refused " + refused);
  }
}
