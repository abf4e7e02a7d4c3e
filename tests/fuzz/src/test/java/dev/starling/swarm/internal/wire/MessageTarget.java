package dev.starling.swarm.internal.wire;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Role;
import dev.starling.core.api.Value;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.JoinState;
import dev.starling.core.message.Message;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.Profile;
import dev.starling.core.message.TopologyMessage;
import dev.starling.core.message.VoteMemory;
import dev.starling.core.overlay.catchup.SnapshotRanges;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Delta;
import dev.starling.erldist.codec.TermDecoder;
import dev.starling.erldist.codec.TermLimits;
import dev.starling.erldist.codec.TermTarget;
import dev.starling.erldist.term.Term;
import dev.starling.fuzz.Samples;
import dev.starling.fuzz.Target;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A message between nodes. Decoding never throws, and a valid message survives a round trip. */
public final class MessageTarget implements Target {
  /** The group is a term after its version byte. */
  private static final Pattern EXAMPLE = Pattern.compile("```hex \\w+\n83([0-9a-f\n]+)```");

  private final MessageReader reader = new MessageReader(new TermDecoder(TermLimits.DEFAULT));

  /** The protocol pages have an example of each kind of message, as the codec writes it. */
  @Override
  public List<byte[]> seeds() throws IOException {
    List<byte[]> seeds = new ArrayList<>();
    try (Stream<Path> pages = Files.list(Path.of("../../docs/internals/protocols"))) {
      for (Path page : pages.filter(Files::isRegularFile).sorted().toList()) {
        Matcher example = EXAMPLE.matcher(Files.readString(page));
        while (example.find()) {
          seeds.add(HexFormat.of().parseHex(example.group(1).replace("\n", "")));
        }
      }
    }
    assertTrue(seeds.size() >= MessageTypes.all().size(), "examples are missing");
    for (Message message : withOptionalFields()) {
      seeds.add(TermTarget.encode(MessageCodec.encode(message)));
    }
    return seeds;
  }

  private static List<Message> withOptionalFields() {
    CausalStore<OverlayKey, Value.Dictionary> store = CausalStore.empty();
    List<Message> messages = new ArrayList<>();
    for (Delta<OverlayKey, Value.Dictionary> delta : Samples.changes()) {
      store = store.apply(delta);
      messages.add(new OverlayMessage.Changes(1, false, delta));
    }
    messages.add(SnapshotRanges.from(0, store, 1_000).toPacked());
    messages.add(new CommsMessage.LinksPull(Collections.nCopies(CommsMessage.LinksPull.GROUPS, 1)));
    Profile profile =
        new Profile(Profile.Mode.OPEN, 3, 9, 1_000, true, Profile.Stage.SERVING, Samples.VOTERS);
    messages.add(
        new TopologyMessage.State(
            5,
            5,
            JoinState.JOINED,
            0,
            Role.AUTO,
            5,
            VoteMemory.KEPT,
            null,
            null,
            List.of(),
            profile,
            false));
    return messages;
  }

  @Override
  public boolean check(byte[] input) {
    Term term = TermTarget.decode(input);
    if (term == null
        || !(MessageCodec.receive(term, Samples.NOW_MILLIS) instanceof MessageCodec.Known known)) {
      return false;
    }
    assertEquals(
        known,
        assertDoesNotThrow(
            () -> reader.receive(Unpooled.wrappedBuffer(input), Samples.NOW_MILLIS)));
    assertRoundTrip(known.message());
    return true;
  }

  static void assertRoundTrip(Message message) {
    Term term = TermTarget.decode(TermTarget.encode(MessageCodec.encode(message)));
    assertEquals(new MessageCodec.Known(message), MessageCodec.receive(term, Samples.NOW_MILLIS));
  }

  @Override
  public long maxAllocatedBytes(int length) {
    return 100_000 + 1_000L * length;
  }
}
