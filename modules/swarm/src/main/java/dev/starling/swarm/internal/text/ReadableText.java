package dev.starling.swarm.internal.text;

import dev.starling.core.mapping.PlainText;
import dev.starling.core.mapping.RecordForm;
import org.jspecify.annotations.Nullable;

/**
 * Prints data for an event, a log or an error. Each {@code Value} in them is readable and escaped,
 * also within an object of the program, whose {@code toString} calls that of the value.
 */
public final class ReadableText {
  private static final ThreadLocal<Boolean> IS_PRINTING = new ThreadLocal<>();

  static {
    RecordForm.avoidWhile(() -> IS_PRINTING.get() != null);
  }

  private ReadableText() {}

  /** Same as {@link PlainText#of}. */
  public static String of(@Nullable Object data) {
    if (IS_PRINTING.get() != null) {
      return PlainText.of(data);
    }
    IS_PRINTING.set(true);
    try {
      return PlainText.of(data);
    } finally {
      IS_PRINTING.remove();
    }
  }
}
