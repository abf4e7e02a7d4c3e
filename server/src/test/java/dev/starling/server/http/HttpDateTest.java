package dev.starling.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.handler.codec.DateFormatter;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import org.junit.jupiter.api.Test;

class HttpDateTest {
  @Test
  void equalsTheFormatOfNettyOnEachDayOfALeapYear() {
    Instant start = Instant.parse("2028-01-01T00:00:00Z");
    for (int day = 0; day < 366; day++) {
      Instant instant = start.plus(Duration.ofDays(day)).plusSeconds(day * 233L);
      assertEquals(DateFormatter.format(Date.from(instant)), HttpDate.of(instant));
    }
  }
}
