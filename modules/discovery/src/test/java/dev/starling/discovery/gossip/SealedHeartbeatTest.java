package dev.starling.discovery.gossip;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class SealedHeartbeatTest {
  /** The heartbeat of {@code a@127.0.0.1}, encrypted by libcluster with the secret s3cret. */
  private static final byte[] SAMPLE =
      HexFormat.of()
          .parseHex(
              "a0585014519e1d38770a932234661a0c"
                  + "23eb5b0aa08a29172453968cff982ec25801a7f2da86a0d6053d1bfaad81c54f"
                  + "abae3e1d73b3ec1e7729a1d673dd3212");

  private static final byte[] HEARTBEAT = new Heartbeat("a@127.0.0.1", new byte[0]).encode();

  private final SealedHeartbeat envelope = new SealedHeartbeat("s3cret");

  @Test
  void decryptsHeartbeatsOfLibcluster() {
    byte[] opened = envelope.decrypt(SAMPLE);
    assertNotNull(opened);
    assertEquals("a@127.0.0.1", Heartbeat.decode(opened).node);
  }

  @Test
  void decryptsItsOwnHeartbeats() {
    assertArrayEquals(HEARTBEAT, envelope.decrypt(envelope.encrypt(HEARTBEAT)));
  }

  @Test
  void encryptsEachHeartbeatDifferently() {
    assertFalse(Arrays.equals(envelope.encrypt(HEARTBEAT), envelope.encrypt(HEARTBEAT)));
  }

  @Test
  void encryptsTheLongestHeartbeat() {
    byte[] longest = new byte[Heartbeat.MAX_BYTES];
    byte[] sealed = envelope.encrypt(longest);
    assertEquals(SealedHeartbeat.MAX_BYTES, sealed.length);
    assertArrayEquals(longest, envelope.decrypt(sealed));
    assertNull(envelope.decrypt(envelope.encrypt(new byte[Heartbeat.MAX_BYTES + 16])));
  }

  @Test
  void doesNotDecryptWithAnotherSecret() {
    SealedHeartbeat other = new SealedHeartbeat("secret");
    for (int i = 0; i < 1_000; i++) {
      byte[] opened = other.decrypt(envelope.encrypt(HEARTBEAT));
      // About one in 256 has valid padding by chance, but not the prefix of a heartbeat.
      assertFalse(opened != null && Heartbeat.hasPrefix(opened));
    }
  }

  @Test
  void doesNotDecryptOtherData() {
    assertNull(envelope.decrypt(new byte[0]));
    assertNull(envelope.decrypt(new byte[16]));
    assertNull(envelope.decrypt(Arrays.copyOf(SAMPLE, SAMPLE.length - 1)));
    assertNull(envelope.decrypt(HEARTBEAT));
  }
}
