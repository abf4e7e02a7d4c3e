package dev.starling.swarm.internal.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.message.Vote;
import dev.starling.core.message.VoterSet;
import dev.starling.core.port.StateJournal;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class VoteRecordsTest {
  /**
   * Version 1 of the record with the voters, as Erlang's {@code term_to_binary} writes it after its
   * first byte.
   */
  private static final byte[] FORMAT_1 =
      HexFormat.of()
          .parseHex(
              "68027705616c69766568067705766f746572610168036e06007822af03a2016d00000003614068"
                  + "6e070080620f64de600662000007d0614d68066e060050ffae03a2016e06007822af03a20161"
                  + "04610361036c0000000268026d00000003614068614d68026d00000003624068614e6a");

  private static final Vote VOTE =
      new Vote(
          1795358139000L,
          "a@h",
          1795358138000000L,
          2_000,
          77,
          new VoterSet(
              1795358130000L,
              1795358139000L,
              4,
              3,
              3,
              List.of(new VoterSet.Seat("a@h", 77), new VoterSet.Seat("b@h", 78))));

  private final JournalRecords records = new JournalRecords();
  private final JournalRecords.Replay replay = records.new Replay();

  @Test
  void theFirstRecordAloneIsTheWholeVote() {
    replay.add(FORMAT_1);
    assertEquals(VOTE, replay.image().vote());
  }

  @Test
  void aVoteIsReadAsItWasWritten() {
    records.encode(new StateJournal.Voted(VOTE)).forEach(replay::add);
    assertEquals(VOTE, replay.image().vote());
  }

  /** The first release has run on the directory, and knew nothing of the seat. */
  @Test
  void aLaterVoteWithoutVotersEndsTheSeat() {
    Vote plain = new Vote(VOTE.term() + 1, "b@h", 5);
    replay.add(FORMAT_1);
    records.encode(new StateJournal.Voted(plain)).forEach(replay::add);
    assertEquals(plain, replay.image().vote());
  }

  @Test
  void aLaterVersionOfTheRecordIsRefused() {
    byte[] later = FORMAT_1.clone();
    later[19] = 2;
    assertTrue(
        assertThrows(IllegalArgumentException.class, () -> replay.add(later))
            .getMessage()
            .contains("later release"));
  }
}
