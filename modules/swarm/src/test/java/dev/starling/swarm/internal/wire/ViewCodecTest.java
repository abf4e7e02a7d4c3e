package dev.starling.swarm.internal.wire;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.starling.core.api.Role;
import dev.starling.core.message.LongList;
import dev.starling.core.message.MemberRecord;
import dev.starling.core.message.ViewMessage;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The format of the messages of partial views. */
class ViewCodecTest {
  @Test
  void examplesOfThePageAreTrue() throws Exception {
    MemberRecord record =
        new MemberRecord(
            "a@127.0.0.1",
            5,
            9,
            6,
            new MemberRecord.Seniority(3, Role.AUTO, 0),
            LongList.wrap(1, 2),
            LongList.EMPTY,
            false);
    MessageCodecTest.assertPageIsTrue(
        "views.md",
        Map.of(
            "view_digest",
            new ViewMessage.Digest(-2),
            "view_offer",
            new ViewMessage.Offer(LongList.wrap(1), LongList.wrap(6)),
            "view_request",
            new ViewMessage.Request(LongList.wrap(1)),
            "view_records",
            new ViewMessage.Records(List.of(record)),
            "view_close",
            new ViewMessage.Close(),
            "view_keep",
            new ViewMessage.Keep()));
  }

  @Test
  void refusesInvalidListsOfNumbers() {
    for (Term term :
        List.of(
            MessageCodec.encode(new ViewMessage.Offer(LongList.wrap(1, 2), LongList.wrap(6))),
            MessageCodec.encode(
                new ViewMessage.Offer(LongList.wrap(1), LongList.wrap(Long.MAX_VALUE))),
            MessageCodec.encode(new ViewMessage.Request(LongList.wrap(new long[257]))),
            MessageCodecTest.envelope(
                1, "view_request", MapTerm.of(Atom.of("ids"), BinaryTerm.utf8("odd"))))) {
      assertInstanceOf(MessageCodec.Malformed.class, MessageCodec.receive(term, 0));
    }
  }
}
