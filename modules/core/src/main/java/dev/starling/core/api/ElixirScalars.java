package dev.starling.core.api;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts times and decimal numbers from and to Elixir's structs. */
final class ElixirScalars {
  private static final Value ISO = ElixirForms.module("Calendar.ISO");
  private static final ZoneId UTC = ZoneId.of("Etc/UTC");
  private static final DateTimeFormatter ZONE = DateTimeFormatter.ofPattern("zzz", Locale.US);

  private static final Value MICROSECOND = Value.atom("microsecond");
  private static final int MAX_DIGITS = 6;

  /** A system property, because values are converted without a node. */
  private static final String MILLISECOND_TIMES = "dev.starling.elixir.millisecondTimes";

  private ElixirScalars() {}

  /**
   * Returns null if the value is not the struct for this type. Throws a runtime exception if its
   * fields are invalid.
   */
  static @Nullable Object read(Value value, Class<?> type) {
    String struct = ElixirForms.structName(value);
    if (struct == null) {
      return null;
    }
    return switch (struct) {
      case "Decimal" -> type == BigDecimal.class ? decimal(value) : null;
      case "Date" -> type == LocalDate.class ? date(value) : null;
      case "Time" -> type == LocalTime.class ? time(value) : null;
      case "NaiveDateTime" -> type == LocalDateTime.class ? date(value).atTime(time(value)) : null;
      case "DateTime" -> dateTime(value, type);
      default -> null;
    };
  }

  private static BigDecimal decimal(Value struct) {
    BigDecimal size =
        new BigDecimal(
            struct.get("coef").as(BigInteger.class), Math.negateExact(number(struct, "exp")));
    return number(struct, "sign") < 0 ? size.negate() : size;
  }

  private static LocalDate date(Value struct) {
    if (!struct.get("calendar").equals(ISO)) {
      throw new IllegalArgumentException("the calendar is not Calendar.ISO");
    }
    return LocalDate.of(number(struct, "year"), number(struct, "month"), number(struct, "day"));
  }

  private static LocalTime time(Value struct) {
    int micros = struct.get("microsecond").asList(int.class).get(0);
    return LocalTime.of(
        number(struct, "hour"),
        number(struct, "minute"),
        number(struct, "second"),
        Math.multiplyExact(micros, 1_000));
  }

  private static @Nullable Object dateTime(Value struct, Class<?> type) {
    int offset = Math.addExact(number(struct, "utc_offset"), number(struct, "std_offset"));
    OffsetDateTime time =
        OffsetDateTime.of(date(struct), time(struct), ZoneOffset.ofTotalSeconds(offset));
    if (type == ZonedDateTime.class) {
      return time.atZoneSameInstant(ZoneId.of(struct.text("time_zone")));
    } else if (type == Instant.class) {
      return time.toInstant();
    }
    return type == OffsetDateTime.class ? time : null;
  }

  private static int number(Value struct, String field) {
    return struct.get(field).as(int.class);
  }

  /** Returns null if Elixir has no struct for this object. */
  static @Nullable Value write(Object object) {
    if (object instanceof BigDecimal number) {
      return ElixirForms.struct(
          "Decimal",
          Map.of(
              "sign", Value.of(number.signum() < 0 ? -1 : 1),
              "coef", new Value.Int(number.unscaledValue().abs()),
              "exp", Value.of(-(long) number.scale())));
    } else if (object instanceof LocalDate date) {
      return ElixirForms.struct("Date", fields(date));
    } else if (object instanceof LocalTime time) {
      return ElixirForms.struct("Time", fields(time));
    } else if (object instanceof LocalDateTime time) {
      return ElixirForms.struct("NaiveDateTime", fields(time));
    } else if (object instanceof Instant instant) {
      return dateTime(instant.atZone(UTC));
    } else if (object instanceof OffsetDateTime time) {
      return dateTime(time.atZoneSameInstant(UTC));
    } else if (object instanceof ZonedDateTime time) {
      // Elixir has no zones that are only an offset.
      boolean named = ZoneId.getAvailableZoneIds().contains(time.getZone().getId());
      return dateTime(named ? time : time.withZoneSameInstant(UTC));
    }
    return null;
  }

  /**
   * Gives a time the number of digits of the one that it replaces, if they can hold it. Elixir's
   * {@code ==} compares that number, and Java's times have none.
   */
  static Value withPrecisionOf(@Nullable Value previous, Value struct) {
    if (!(previous instanceof Value.Dictionary old
        && old.entries().get(MICROSECOND) instanceof Value.Tuple before
        && struct instanceof Value.Dictionary time
        && time.entries().get(MICROSECOND) instanceof Value.Tuple fraction)) {
      return struct;
    }
    int micros = fraction.elements().get(0).as(int.class);
    for (int digits = MAX_DIGITS, unit = 1;
        digits >= 0 && micros % unit == 0;
        digits--, unit *= 10) {
      if (before.elements().size() == 2 && before.elements().get(1).equals(Value.of(digits))) {
        Map<Value, Value> fields = new LinkedHashMap<>(time.entries());
        fields.put(MICROSECOND, Value.tuple(Value.of(micros), Value.of(digits)));
        return new Value.Dictionary(fields);
      }
    }
    return struct;
  }

  private static Value dateTime(ZonedDateTime time) {
    int standard = time.getZone().getRules().getStandardOffset(time.toInstant()).getTotalSeconds();
    Map<String, Value> fields = fields(time.toLocalDateTime());
    fields.put("time_zone", Value.of(time.getZone().getId()));
    fields.put("zone_abbr", Value.of(time.getZone().equals(UTC) ? "UTC" : ZONE.format(time)));
    fields.put("utc_offset", Value.of(standard));
    fields.put("std_offset", Value.of(time.getOffset().getTotalSeconds() - standard));
    return ElixirForms.struct("DateTime", fields);
  }

  private static Map<String, Value> fields(LocalDateTime time) {
    Map<String, Value> fields = new HashMap<>(fields(time.toLocalDate()));
    fields.putAll(fields(time.toLocalTime()));
    return fields;
  }

  private static Map<String, Value> fields(LocalDate date) {
    return Map.of(
        "calendar", ISO,
        "year", Value.of(date.getYear()),
        "month", Value.of(date.getMonthValue()),
        "day", Value.of(date.getDayOfMonth()));
  }

  /** Six digits are those of Elixir's clock, and of Ecto's types. */
  private static int digits(int micros) {
    if (micros == 0) {
      return 0;
    }
    return micros % 1_000 == 0 && Boolean.getBoolean(MILLISECOND_TIMES) ? 3 : MAX_DIGITS;
  }

  private static Map<String, Value> fields(LocalTime time) {
    int micros = time.getNano() / 1_000;
    int digits = digits(micros);
    return Map.of(
        "calendar", ISO,
        "hour", Value.of(time.getHour()),
        "minute", Value.of(time.getMinute()),
        "second", Value.of(time.getSecond()),
        "microsecond", new Value.Tuple(List.of(Value.of(micros), Value.of(digits))));
  }
}
