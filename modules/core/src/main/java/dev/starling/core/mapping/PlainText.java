package dev.starling.core.mapping;

import java.lang.reflect.Array;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Prints the data of users in one line, for people to read. Control characters are escaped, so that
 * data cannot forge a line of a log. What is too deep or too long is replaced by {@code ...}.
 */
public class PlainText {
  private static final int MAX_DEPTH = 100;

  /** Escapes and closing brackets may add to it. */
  private static final int MAX_CHARACTERS = 1_000_000;

  private static final String CUT = "...";

  protected final StringBuilder out = new StringBuilder();
  private int depth;

  protected PlainText() {}

  /** Returns the text for a component of a record. */
  public static String of(@Nullable Object data) {
    return RecordForm.isInUse() ? String.valueOf(data) : new PlainText().print(data);
  }

  protected final String print(@Nullable Object data) {
    write(data);
    return out.toString();
  }

  /** Any class but Java's texts and containers decides by its {@code toString} what it shows. */
  protected void write(@Nullable Object data) {
    if (data instanceof String text) {
      writeQuoted(text);
    } else if (data instanceof byte[] bytes) {
      int shown = Math.min(bytes.length, room() / 2);
      out.append("Bytes[").append(HexFormat.of().formatHex(bytes, 0, shown));
      out.append(shown < bytes.length ? CUT : "").append(']');
    } else if (data instanceof List<?> || data instanceof Set<?>) {
      writeAll('[', ((Iterable<?>) data).iterator(), this::write, ']');
    } else if (data instanceof Map<?, ?> map) {
      writeAll('{', map.entrySet().iterator(), this::writeEntry, '}');
    } else if (data instanceof Map.Entry<?, ?> entry) {
      writeEntry(entry);
    } else if (data != null && data.getClass().isArray()) {
      IntStream indexes = IntStream.range(0, Array.getLength(data));
      writeAll('[', indexes.iterator(), index -> write(Array.get(data, index)), ']');
    } else {
      writeEscaped(String.valueOf(data), false);
    }
  }

  private void writeEntry(Map.Entry<?, ?> entry) {
    write(entry.getKey());
    // After an atom, which begins with a colon, a second one would be hard to read.
    out.append(isText(entry.getKey()) ? ": " : " => ");
    write(entry.getValue());
  }

  protected boolean isText(@Nullable Object key) {
    return key instanceof String;
  }

  protected final <T> void writeAll(char open, Iterator<T> items, Consumer<T> write, char close) {
    out.append(open);
    depth++;
    while (items.hasNext() && depth <= MAX_DEPTH && room() > 0) {
      write.accept(items.next());
      out.append(items.hasNext() ? ", " : "");
    }
    depth--;
    out.append(items.hasNext() ? CUT : "").append(close);
  }

  protected final void writeQuoted(String text) {
    out.append('"');
    writeEscaped(text, true);
    out.append('"');
  }

  private void writeEscaped(String text, boolean isQuoted) {
    int at = 0;
    while (at < text.length() && room() > 0) {
      int c = text.codePointAt(at);
      at += Character.charCount(c);
      switch (c) {
        case '\n' -> out.append("\\n");
        case '\r' -> out.append("\\r");
        case '\t' -> out.append("\\t");
        case '"', '\\' -> out.append(isQuoted ? "\\" : "").append((char) c);
        default -> {
          if (isUnprintable(c)) {
            out.append("\\u").append(HexFormat.of().toHexDigits((char) c));
          } else {
            out.appendCodePoint(c);
          }
        }
      }
    }
    out.append(at < text.length() ? CUT : "");
  }

  /** Controls, separators of lines, changes of the direction of text, and halves of a pair. */
  private static boolean isUnprintable(int c) {
    return Character.isISOControl(c)
        || c == 0x061c
        || c == 0x200e
        || c == 0x200f
        || (c >= 0x2028 && c <= 0x202e)
        || (c >= 0x2066 && c <= 0x2069)
        || Character.getType(c) == Character.SURROGATE;
  }

  private int room() {
    return Math.max(0, MAX_CHARACTERS - out.length());
  }
}
