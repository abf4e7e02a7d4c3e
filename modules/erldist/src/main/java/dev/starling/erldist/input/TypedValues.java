package dev.starling.erldist.input;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses values in the forms of Spring, Kubernetes and Go. Case, and blanks, quotes and a comment
 * around a value, do not matter. The result is empty for a text that is invalid or ambiguous, such
 * as a duration without a unit; the caller names the setting and what it accepts.
 */
public final class TypedValues {
  /** What {@link #positiveDuration} accepts, for messages. */
  public static final String DURATIONS =
      "a duration of at least 1ms with its unit, such as 500ms, 5s, 1h30m or PT5S";

  /** What {@link #size} accepts, for messages. */
  public static final String SIZES = "a size with its unit, such as 64m, 64Mi, 64MB or 1.5g";

  private static final int MAX_CHARACTERS = 100;
  private static final Duration MAX_DURATION = Duration.ofHours(999_999_999);

  /** A smaller number without a unit was hardly meant as bytes. */
  private static final long MIN_PLAIN_BYTES = 1 << 16;

  private static final String NUMBER = "(\\d+(?:_\\d+)*(?:\\.\\d*)?|\\.\\d+)";
  private static final String EXPONENT = "(e\\+?\\d{1,2})?";
  private static final Pattern DURATION_PART = Pattern.compile(NUMBER + "\\h*([a-zµμ]+)\\h*");
  private static final Pattern SIZE =
      Pattern.compile(NUMBER + EXPONENT + "\\h*(?:([kmgtp])i?)?(b|bytes?)?");
  private static final Pattern WHOLE = Pattern.compile("(-?)" + NUMBER + EXPONENT + "(k|ki)?");

  private static final Pattern HEXADECIMAL = Pattern.compile("0x\\p{XDigit}{1,15}");

  /** In many countries, 1.000 is a thousand. */
  private static final Pattern THOUSANDS = Pattern.compile("[1-9]\\d{0,2}\\.000");

  private static final Pattern COMMENT = Pattern.compile("\\h#[^\\r\\n]*");
  private static final String QUOTES = "\"\"''“”‘’„“";

  private TypedValues() {}

  /**
   * Parses {@code 5s}, {@code 5 s}, {@code 1h30m}, {@code 1.5h}, {@code 1d}, {@code 2 minutes} or
   * {@code PT5S}. The result is zero, or at least one millisecond.
   */
  public static Optional<Duration> duration(String text) {
    String value = normal(text);
    return (value.startsWith("p") ? isoDuration(value) : sumOfParts(value))
        .filter(each -> each.compareTo(MAX_DURATION) <= 0 && !each.isNegative())
        .filter(each -> each.isZero() || each.toMillis() > 0);
  }

  /** As {@link #duration}, but without zero. */
  public static Optional<Duration> positiveDuration(String text) {
    return duration(text).filter(duration -> !duration.isZero());
  }

  private static Optional<Duration> isoDuration(String value) {
    try {
      return Optional.of(Duration.parse(value));
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  private static Optional<Duration> sumOfParts(String value) {
    if (value.equals("0")) {
      return Optional.of(Duration.ZERO);
    }
    BigDecimal nanos = BigDecimal.ZERO;
    Matcher part = DURATION_PART.matcher(value);
    int at = 0;
    do {
      if (!part.region(at, value.length()).lookingAt() || nanosOf(part.group(2)) == 0) {
        return Optional.empty();
      }
      nanos =
          nanos.add(decimal(part.group(1)).multiply(BigDecimal.valueOf(nanosOf(part.group(2)))));
      at = part.end();
    } while (at < value.length());
    long rest = nanos.remainder(BigDecimal.TEN.pow(9)).longValue();
    return truncate(nanos.movePointLeft(9)).map(seconds -> Duration.ofSeconds(seconds, rest));
  }

  private static long nanosOf(String unit) {
    return switch (unit) {
      case "ns" -> 1;
      case "us", "µs", "μs" -> 1_000;
      case "ms", "msec", "millis", "millisecond", "milliseconds" -> 1_000_000;
      case "s", "sec", "secs", "second", "seconds" -> Duration.ofSeconds(1).toNanos();
      case "m", "min", "mins", "minute", "minutes" -> Duration.ofMinutes(1).toNanos();
      case "h", "hr", "hrs", "hour", "hours" -> Duration.ofHours(1).toNanos();
      case "d", "day", "days" -> Duration.ofDays(1).toNanos();
      case "w", "week", "weeks" -> Duration.ofDays(7).toNanos();
      default -> 0;
    };
  }

  /**
   * Parses a number of bytes: {@code 64m}, {@code 64Mi}, {@code 64MB}, {@code 64 MiB}, {@code 1.5g}
   * or {@code 67108864}. All units are powers of 1024, as for the JVM and Spring.
   */
  public static Optional<Long> size(String text) {
    Matcher form = SIZE.matcher(normal(text));
    if (!form.matches()) {
      return Optional.empty();
    }
    BigDecimal amount = decimal(form.group(1) + (form.group(2) == null ? "" : form.group(2)));
    int power = form.group(3) == null ? 0 : "kmgtp".indexOf(form.group(3)) + 1;
    boolean hasUnit = power > 0 || form.group(4) != null;
    return truncate(amount.multiply(BigDecimal.valueOf(1L << (10 * power))))
        .filter(bytes -> hasUnit || amount.signum() == 0 || bytes >= MIN_PLAIN_BYTES);
  }

  /** Returns a size for people, such as {@code 64 KiB}, or rounded, such as {@code 1.5 MiB}. */
  public static String sizeText(long bytes) {
    int power =
        bytes <= 0 ? 0 : Math.min(3, (Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes)) / 10);
    long unit = 1L << (10 * power);
    return (bytes % unit == 0
            ? Long.toString(bytes / unit)
            : String.format(Locale.ROOT, "%.1f", (double) bytes / unit))
        + List.of(" bytes", " KiB", " MiB", " GiB").get(power);
  }

  /**
   * Parses a whole number: {@code -5}, {@code 10_000}, {@code 1e+06}, {@code 10k} or {@code 0x10}.
   */
  public static Optional<Long> whole(String text) {
    String value = normal(text);
    if (HEXADECIMAL.matcher(value).matches()) {
      return Optional.of(Long.parseLong(value.substring(2), 16));
    }
    Matcher form = WHOLE.matcher(value);
    if (!form.matches() || THOUSANDS.matcher(form.group(2)).matches()) {
      return Optional.empty();
    }
    int factor = form.group(4) == null ? 1 : form.group(4).equals("k") ? 1_000 : 1_024;
    BigDecimal number =
        decimal(form.group(1) + form.group(2) + (form.group(3) == null ? "" : form.group(3)))
            .multiply(BigDecimal.valueOf(factor));
    return number.stripTrailingZeros().scale() > 0 ? Optional.empty() : truncate(number);
  }

  /** As {@link #whole(String)}, from {@code min} to {@code max}. */
  public static Optional<Integer> whole(String text, int min, int max) {
    return whole(text).filter(number -> number >= min && number <= max).map(Long::intValue);
  }

  /** Parses {@code true}, {@code yes}, {@code on}, {@code 1} and their opposites. */
  public static Optional<Boolean> flag(String text) {
    return switch (normal(text)) {
      case "true", "t", "yes", "y", "on", "1" -> Optional.of(true);
      case "false", "f", "no", "n", "off", "0" -> Optional.of(false);
      default -> Optional.empty();
    };
  }

  /** Parses the name of a constant; see {@link #isName}. */
  public static <E extends Enum<E>> Optional<E> constant(Class<E> type, String text) {
    return Arrays.stream(type.getEnumConstants())
        .filter(constant -> isName(constant.name(), text))
        .findFirst();
  }

  /**
   * Compares names, for which {@code local-epmd}, {@code LOCAL_EPMD} and {@code localEpmd} agree.
   */
  public static boolean isName(String name, String text) {
    return normal(name).replaceAll("[-_]", "").equals(normal(text).replaceAll("[-_]", ""));
  }

  /**
   * Splits a list of words that contain no blanks: {@code a,b}, {@code a, b}, {@code a b}, {@code
   * a;b}, {@code [a b]} or {@code ["a", "b"]}. Keeps their case.
   */
  public static List<String> list(String text) {
    String value = withoutComment(text);
    String inner = unquote(value);
    if (inner.chars().noneMatch(c -> QUOTES.indexOf(c) >= 0)) {
      value = strip(inner);
    }
    // Brackets also enclose IPv6 addresses.
    if (value.startsWith("[")
        && value.endsWith("]")
        && !value.matches("(?s)\\[\\p{XDigit}*:[\\p{XDigit}:.]*(%\\w+)?].*")) {
      value = value.substring(1, value.length() - 1);
    }
    return Arrays.stream(value.split("[,;\\s\\h]+", -1))
        .map(TypedValues::unquote)
        .filter(word -> !word.isEmpty())
        .toList();
  }

  /** Removes surrounding blanks, also the invisible ones that come along from a web page. */
  public static String strip(String text) {
    int start = 0;
    int end = text.length();
    while (start < end && isBlank(text.charAt(start))) {
      start++;
    }
    while (end > start && isBlank(text.charAt(end - 1))) {
      end--;
    }
    return text.substring(start, end);
  }

  private static boolean isBlank(char c) {
    return Character.isWhitespace(c) || Character.isSpaceChar(c) || c == '\u200B' || c == '\uFEFF';
  }

  /** Removes one pair of surrounding quotes. */
  public static String unquote(String text) {
    for (int i = 0; i < QUOTES.length() && text.length() > 1; i += 2) {
      if (text.charAt(0) == QUOTES.charAt(i)
          && text.charAt(text.length() - 1) == QUOTES.charAt(i + 1)) {
        return text.substring(1, text.length() - 1);
      }
    }
    return text;
  }

  /**
   * Removes a comment, and surrounding blanks and quotes, from a value that cannot contain them.
   */
  public static String word(String text) {
    return strip(unquote(withoutComment(text)));
  }

  /** Removes surrounding blanks, and a comment that starts with a blank and {@code #}. */
  static String withoutComment(String text) {
    return strip(COMMENT.matcher(text).replaceAll(""));
  }

  private static String normal(String text) {
    String value = word(text);
    if (value.length() > MAX_CHARACTERS) {
      return "";
    }
    return (value.startsWith("+") && !value.contains("-") ? value.substring(1) : value)
        .toLowerCase(Locale.ROOT);
  }

  private static BigDecimal decimal(String digits) {
    return new BigDecimal(digits.replace("_", ""));
  }

  private static Optional<Long> truncate(BigDecimal number) {
    return number.toBigInteger().bitLength() < Long.SIZE
        ? Optional.of(number.longValue())
        : Optional.empty();
  }
}
