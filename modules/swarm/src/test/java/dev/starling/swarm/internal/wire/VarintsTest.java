package dev.starling.swarm.internal.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VarintsTest {
  @ParameterizedTest
  @CsvSource({
    "0, 00",
    "-1, 01",
    "-64, 7f",
    "64, 8001",
    "9223372036854775807, feffffffffffffffff01",
    "-9223372036854775808, ffffffffffffffffff01"
  })
  void signedNumbersHaveTheirBytes(long number, String hex) {
    ByteBuffer bytes = ByteBuffer.allocate(Varints.MAX_BYTES);
    Varints.writeSigned(bytes, number);

    assertEquals(hex, HexFormat.of().formatHex(bytes.array(), 0, bytes.position()));
    assertEquals(number, Varints.readSigned(bytes.flip()));
    assertFalse(bytes.hasRemaining());
  }

  @ParameterizedTest
  @CsvSource({
    "'', the number before byte 0 has no end",
    "8080, the number before byte 2 has no end",
    "ffffffffffffffffff02, the number before byte 10 has more than 64 bits",
    "8080808080808080808000, the number before byte 10 has more than 64 bits"
  })
  void malformedNumbersAreRefused(String hex, String reason) {
    ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(hex));
    assertEquals(
        reason,
        assertThrows(IllegalArgumentException.class, () -> Varints.read(bytes)).getMessage());
  }
}
