package dev.starling.swarm.internal.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.message.Lane;
import dev.starling.erldist.bytes.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BundlesTest {
  private final List<byte[]> bundles = new ArrayList<>();
  private final List<String> read = new ArrayList<>();
  private final MemoryBudget memory = new MemoryBudget(100_000);
  private final BundleWriter writer = new BundleWriter(bundles::add, false, new Compressors(0));
  private final BundleReader reader = new BundleReader(60_000, memory);

  private final BundleReader.Messages messages =
      new BundleReader.Messages() {
        @Override
        public void received(Lane lane, ByteBuf message) {
          read.add(describe(lane, ByteBufUtil.getBytes(message)));
        }

        @Override
        public void lost(Lane lane) {
          read.add(lane + " lost");
        }
      };

  private static String describe(Lane lane, byte[] message) {
    return lane + " " + message.length + " " + Arrays.hashCode(message);
  }

  private boolean write(Lane lane, byte[] message, int maxBytes) {
    return writer.write(lane, Unpooled.wrappedBuffer(message), maxBytes);
  }

  private void transfer() throws DataFormatException {
    writer.flush();
    for (byte[] bundle : bundles) {
      assertTrue(bundle.length <= BundleWriter.MAX_BUNDLE_BYTES);
      reader.read(bundle, messages);
    }
    bundles.clear();
  }

  @Test
  void piecesHaveTheDocumentedForm() {
    write(Lane.NORMAL, new byte[] {10, 11, 12}, 2);
    write(Lane.SIGNAL, new byte[] {13}, 2);
    writer.resume(Lane.NORMAL, 2);
    writer.flush();

    assertEquals("0e00020a0b" + "0000010d" + "0600010c", HexFormat.of().formatHex(bundles.get(0)));
    assertEquals(BundleWriter.ENVELOPE_BYTES + 13, writer.writtenBytes());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void messagesArriveWhenTheyAreCompleteWhateverIsBetweenTheirPieces(long seed) throws Exception {
    Random random = new Random(seed);
    List<Lane> lanes = List.of(Lane.SIGNAL, Lane.VOTES, Lane.MEMBERS);
    Map<Lane, byte[]> unfinished = new EnumMap<>(Lane.class);
    List<String> completed = new ArrayList<>();
    for (int step = 0; step < 600; step++) {
      Lane lane = lanes.get(random.nextInt(lanes.size()));
      int maxBytes = 1 + random.nextInt(1 << random.nextInt(17));
      boolean complete;
      if (unfinished.containsKey(lane)) {
        complete = writer.resume(lane, maxBytes);
      } else {
        byte[] message = new byte[1 + random.nextInt(1 << random.nextInt(16))];
        if (random.nextBoolean()) {
          random.nextBytes(message);
        }
        unfinished.put(lane, message);
        complete = write(lane, message, maxBytes);
      }
      if (complete) {
        completed.add(describe(lane, unfinished.remove(lane)));
      }
      writer.setCompressingControl(step % 7 != 0);
      if (random.nextInt(10) == 0) {
        writer.setCompressing(random.nextBoolean());
        transfer();
      }
    }
    transfer();

    assertEquals(completed, read);
    reader.close();
    assertEquals(0, memory.usedBytes());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void withTlsTheSizeOfUserDataTellsNothingOfItsContent(boolean compressingControl) {
    BundleWriter encrypted = new BundleWriter(bundles::add, true, new Compressors(0));
    encrypted.setCompressing(true);
    encrypted.setCompressingControl(compressingControl);
    for (Lane lane : Lane.values()) {
      encrypted.write(lane, Unpooled.wrappedBuffer(new byte[1_000]), 1_000);
      encrypted.flush();
      assertEquals(lane == Lane.SIGNAL, bundles.remove(0).length < 1_000, lane.name());
    }
  }

  @Test
  void aMessageThatIsTooLargeOrFindsNoMemoryIsLostAlone() throws Exception {
    write(Lane.HIGH, new byte[80_000], Integer.MAX_VALUE);
    assertFalse(write(Lane.HIGH, new byte[59_000], 58_000));
    write(Lane.LOW, new byte[59_000], Integer.MAX_VALUE);
    writer.resume(Lane.HIGH, 1_000);
    write(Lane.LOW, new byte[1], 1);
    transfer();

    assertEquals(
        List.of(
            "HIGH lost",
            "LOW lost",
            describe(Lane.HIGH, new byte[59_000]),
            describe(Lane.LOW, new byte[1])),
        read);
    assertEquals(0, memory.usedBytes());
  }

  @ParameterizedTest
  @ValueSource(strings = {"00", "000000", "00000201", "20000101", "100002ffff"})
  void aDamagedBundleIsRefused(String hex) {
    assertThrows(
        DataFormatException.class, () -> reader.read(HexFormat.of().parseHex(hex), messages));
    assertEquals(List.of(), read);
  }

  @Test
  void aBundleHasALimit() {
    byte[] bundle = HexFormat.of().parseHex("00000101".repeat(4_001));
    assertThrows(DataFormatException.class, () -> reader.read(bundle, messages));
    assertEquals(List.of(), read);
  }

  @Test
  void aPieceCannotInflateBeyondABundle() {
    Deflater deflater = new Deflater(Deflater.BEST_COMPRESSION, true);
    deflater.setInput(new byte[100_000]);
    byte[] bundle = new byte[255];
    int size = deflater.deflate(bundle, 3, 252, Deflater.SYNC_FLUSH);
    deflater.end();
    bundle[0] = BundleWriter.DEFLATED;
    bundle[2] = (byte) size;

    DataFormatException refusal =
        assertThrows(
            DataFormatException.class,
            () -> reader.read(Arrays.copyOf(bundle, 3 + size), messages));
    assertTrue(refusal.getMessage().contains("exceeds 16000 bytes"), refusal.getMessage());
  }

  @Test
  void aConnectionWithItsOwnLimitLosesOnlyWhatExceedsIt() throws DataFormatException {
    BundleReader limited = new BundleReader(60_000, 30_000, memory);
    for (int size : List.of(40_000, 25_000, 40_000, 25_000)) {
      boolean done = write(Lane.HIGH, new byte[size], 1_000);
      while (!done) {
        done = writer.resume(Lane.HIGH, 1_000);
      }
    }
    writer.flush();
    for (byte[] bundle : bundles) {
      limited.read(bundle, messages);
    }

    String small = describe(Lane.HIGH, new byte[25_000]);
    assertEquals(List.of("HIGH lost", small, "HIGH lost", small), read);
  }
}
