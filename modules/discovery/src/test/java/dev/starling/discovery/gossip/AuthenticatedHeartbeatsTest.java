package dev.starling.discovery.gossip;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.discovery.gossip.AuthenticatedHeartbeats.Accepted;
import dev.starling.discovery.gossip.AuthenticatedHeartbeats.Refused;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AuthenticatedHeartbeatsTest {
  private static final long NOW = 1_800_000_000_000L;
  private static final String NODE = "ä@127.0.0.1";
  private static final Accepted ACCEPTED = new Accepted(NODE);

  private final AuthenticatedHeartbeats sender = with("new");
  private final AuthenticatedHeartbeats receiver = with("new");

  private static AuthenticatedHeartbeats with(String... secrets) {
    return new AuthenticatedHeartbeats(
        () -> Stream.of(secrets).map(secret -> secret.getBytes(UTF_8)).toList());
  }

  @Test
  void refusesEachChangedBitAndEachOtherLength() {
    byte[] sealed = sender.seal(NODE, NOW);
    for (int bit = 0; bit < sealed.length * Byte.SIZE; bit++) {
      byte[] changed = sealed.clone();
      changed[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
      assertEquals(Refused.NOT_AUTHENTIC, receiver.read(changed, NOW));
    }
    for (int length = 0; length <= AuthenticatedHeartbeats.MAX_BYTES + 1; length++) {
      assertEquals(
          length == sealed.length ? ACCEPTED : Refused.NOT_AUTHENTIC,
          receiver.read(Arrays.copyOf(sealed, length), NOW));
    }
  }

  @Test
  void acceptsOnlyTimesWithinThirtySeconds() {
    for (long time : new long[] {NOW + 30_001, NOW - 30_001, Long.MIN_VALUE, Long.MAX_VALUE}) {
      assertEquals(Refused.OTHER_TIME, receiver.read(sender.seal(NODE, time), NOW));
    }
    assertEquals(ACCEPTED, receiver.read(sender.seal(NODE, NOW - 30_000), NOW));
    assertEquals(ACCEPTED, receiver.read(sender.seal(NODE, NOW + 30_000), NOW));
  }

  @Test
  void acceptsOnlyANewerHeartbeatOfEachName() {
    byte[] first = sender.seal(NODE, NOW);

    assertEquals(ACCEPTED, receiver.read(first, NOW));
    assertEquals(Refused.REPEATED, receiver.read(first, NOW));
    assertEquals(Refused.REPEATED, receiver.read(sender.seal(NODE, NOW - 1), NOW));
    assertEquals(new Accepted("b@h"), receiver.read(sender.seal("b@h", NOW - 1), NOW));
    assertEquals(ACCEPTED, receiver.read(sender.seal(NODE, NOW + 1), NOW));
  }

  @Test
  void whileACookieIsReplacedTheFirstSealsAndBothOpen() {
    AuthenticatedHeartbeats changing = with("old", "new");

    assertEquals(ACCEPTED, changing.read(sender.seal(NODE, NOW), NOW));
    assertEquals(ACCEPTED, with("old").read(changing.seal(NODE, NOW), NOW));
    assertEquals(Refused.NOT_AUTHENTIC, receiver.read(changing.seal(NODE, NOW), NOW));
  }
}
