package dev.starling.server.http;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Locale;

/**
 * Formats the header {@code Date} (RFC 9110, section 5.6.7). The formatters of Netty and the JDK
 * load the data of locales, which delays the first response by tens of milliseconds.
 */
final class HttpDate {
  private HttpDate() {}

  /** Returns a text such as {@code Sun, 06 Nov 1994 08:49:37 GMT}. */
  static String of(Instant instant) {
    LocalDateTime time = LocalDateTime.ofEpochSecond(instant.getEpochSecond(), 0, ZoneOffset.UTC);
    String day = twoDigits(time.getDayOfMonth());
    String date = day + " " + shortName(time.getMonth()) + " " + time.getYear();
    String minute = twoDigits(time.getHour()) + ":" + twoDigits(time.getMinute());
    String clock = minute + ":" + twoDigits(time.getSecond());
    return shortName(time.getDayOfWeek()) + ", " + date + " " + clock + " GMT";
  }

  private static String shortName(Enum<?> constant) {
    return constant.name().charAt(0) + constant.name().substring(1, 3).toLowerCase(Locale.ROOT);
  }

  private static String twoDigits(int value) {
    return (value < 10 ? "0" : "") + value;
  }
}
