package dev.starling.swarm.internal.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.message.Completeness;
import dev.starling.core.message.Message;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.VectorPatch;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.TupleTerm;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VectorCodecTest {
  private static final VersionVector NEWS =
      VersionVector.of(Map.of(Replica.of("t@h", 300), 7L), Map.of("t@h", 5L));

  private static OverlayMessage abridged(VersionVector news) {
    return new OverlayMessage.Abridged(
        new OverlayMessage.State(true, VersionVector.EMPTY, 1, 2, 0, Completeness.PARTIAL, true),
        List.of(new VectorPatch(VectorPatch.Basis.OUTLINE, List.of(1, 0), news, 42)));
  }

  @Test
  void examplesInTheDocumentationAreCorrect() throws Exception {
    MessageCodecTest.assertPageIsTrue(
        "vectors.md",
        Map.of(
            "overlay_outline",
            new OverlayMessage.Outline(List.of(1L, 2L), List.of(3L)),
            "overlay_abridged",
            abridged(NEWS)));
  }

  @Test
  void incarnationsMayBeNegative() {
    Message message =
        abridged(NEWS.with(Replica.of("a@h", -9), 1).with(Replica.of("a@h", 1L << 51), 1L << 53));
    assertEquals(
        new MessageCodec.Known(message), MessageCodec.decode(MessageCodec.encode(message)));
  }

  @Test
  void abridgedMessagesDoNotNest() {
    assertInstanceOf(
        MessageCodec.Malformed.class,
        MessageCodec.decode(
            MessageCodec.encode(new OverlayMessage.Abridged(abridged(NEWS), List.of()))));
  }

  @ParameterizedTest
  @CsvSource({"0105, has no end", "ffffffffff7f, number of entries", "01050700, without a name"})
  void badEntriesAreRefused(String hex, String cause) {
    MapTerm changed =
        MapTerm.of(
            Atom.of("vectors"),
            ListTerm.of(
                TupleTerm.of(
                    Atom.of("first"),
                    BinaryTerm.EMPTY,
                    ListTerm.of(BinaryTerm.utf8("t@h")),
                    BinaryTerm.of(HexFormat.of().parseHex(hex)),
                    IntegerTerm.of(0))));
    var refused =
        assertInstanceOf(
            MessageCodec.Malformed.class,
            MessageCodec.decode(
                MessageCodecTest.withFields(MessageCodec.encode(abridged(NEWS)), changed)));
    assertTrue(refused.detail().contains(cause), refused.detail());
    assertEquals(cause.equals("number of entries"), refused.cure().contains("-Xmx"));
  }
}
