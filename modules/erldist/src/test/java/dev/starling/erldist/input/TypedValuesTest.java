package dev.starling.erldist.input;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TypedValuesTest {
  @Test
  void durations() {
    for (String form :
        List.of(
            "90m",
            "90 m",
            "90M",
            "1h30m",
            "1h 30min",
            "1.5h",
            "PT1H30M",
            "pt90m",
            "+5400s",
            "5_400_000ms",
            " \"90 minutes\"\r",
            "0.0625d",
            "5400000000µs")) {
      assertEquals(Optional.of(Duration.ofMinutes(90)), TypedValues.duration(form), form);
    }
    assertEquals(Optional.of(Duration.ofHours(999_999_999)), TypedValues.duration("999999999h"));
    assertEquals(Optional.of(Duration.ZERO), TypedValues.duration("0"));
    assertEquals(Optional.empty(), TypedValues.positiveDuration("0s"));
    for (String form :
        List.of(
            "",
            "5",
            "1m30",
            "-5s",
            "PT-5S",
            "P1M",
            "1,5s",
            "5x",
            "s",
            "500us",
            "9".repeat(40) + "d",
            "PT9223372036854775807S",
            "1s".repeat(1_000_000))) {
      assertEquals(Optional.empty(), TypedValues.duration(form));
    }
  }

  @Test
  void sizesArePowersOf1024() {
    for (String form :
        List.of(
            "1536m",
            "1536M",
            "1536Mi",
            "1536MB",
            "1536 MiB",
            "1.5g",
            "1.5Gi",
            "1610612736",
            "1610612736B",
            "1.610612736e+09")) {
      assertEquals(Optional.of(1536L << 20), TypedValues.size(form), form);
    }
    for (String form : List.of("", "64", "1.5", "-1m", "1,5g", "64mm", "64ib", "1e99g")) {
      assertEquals(Optional.empty(), TypedValues.size(form), form);
    }
  }

  @Test
  void wholeNumbers() {
    for (String form :
        List.of(
            "1000", "01000", "+1000", "1_000", "1e3", "1e+03", "1k", "1000.0", "0x3E8",
            "'1000' ")) {
      assertEquals(Optional.of(1000L), TypedValues.whole(form), form);
    }
    assertEquals(Optional.of(Long.MIN_VALUE), TypedValues.whole("-9223372036854775808"));
    for (String form :
        List.of("", "1.000", "1,000", "1.5", "1 0", "+-1", "1m", "9223372036854775808")) {
      assertEquals(Optional.empty(), TypedValues.whole(form), form);
    }
    assertEquals(Optional.empty(), TypedValues.whole("11", 1, 10));
  }

  @Test
  void flagsAndNames() {
    for (String form : List.of("true", "TRUE", "Yes", "on", "1")) {
      assertEquals(Optional.of(true), TypedValues.flag(form));
    }
    for (String form : List.of("false", "False", "NO", "off", "0")) {
      assertEquals(Optional.of(false), TypedValues.flag(form));
    }
    assertEquals(Optional.empty(), TypedValues.flag("2"));
    assertEquals(
        Optional.of(TimeUnit.MILLISECONDS), TypedValues.constant(TimeUnit.class, "milli-Seconds "));
    assertEquals(Optional.empty(), TypedValues.constant(TimeUnit.class, ""));
  }

  @Test
  void lists() {
    for (String form :
        List.of(
            "a,B",
            "a, B,",
            "a B",
            "a;B",
            "a\r\nB\r\n",
            "[a B]",
            "[\"a\", \"B\"]",
            "\"a\",\"B\"",
            "'a, B'")) {
      assertEquals(List.of("a", "B"), TypedValues.list(form), form);
    }
    assertEquals(
        List.of("[::1]:53", "[fe80::1%eth0]"), TypedValues.list("[::1]:53,[fe80::1%eth0]"));
    assertEquals(List.of(), TypedValues.list("[]"));
  }
}
