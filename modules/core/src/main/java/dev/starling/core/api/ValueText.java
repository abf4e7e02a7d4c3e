package dev.starling.core.api;

import dev.starling.core.mapping.PlainText;
import dev.starling.core.mapping.RecordForm;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The {@code toString} of the values that are records. */
final class ValueText extends PlainText {
  private static final Pattern PLAIN_ATOM = Pattern.compile("[A-Za-z_][A-Za-z0-9_@.]*");

  private ValueText() {}

  /** Programs join a single value into a key or the name of a lock, so its text must not change. */
  static String ofSingle(Value value) {
    return RecordForm.isAvoided() ? readable(value) : RecordForm.of(value);
  }

  /** Returns the text for a value that holds others, or is part of an event or an error. */
  static String readable(@Nullable Value value) {
    return RecordForm.isInUse() || value instanceof Value.Bytes
        ? RecordForm.of(value)
        : new ValueText().print(value);
  }

  @Override
  protected void write(@Nullable Object data) {
    if (data instanceof Value.Symbol atom) {
      out.append(':');
      if (PLAIN_ATOM.matcher(atom.name()).matches()) {
        out.append(atom.name());
      } else {
        writeQuoted(atom.name());
      }
    } else if (data instanceof Value.Tuple tuple) {
      writeAll('(', tuple.elements().iterator(), this::write, ')');
    } else {
      super.write(data instanceof Value value ? content(value) : data);
    }
  }

  @Override
  protected boolean isText(@Nullable Object key) {
    return key instanceof Value.Text;
  }

  /** Returns the Java object that prints as the value does. */
  private static @Nullable Object content(Value value) {
    if (value instanceof Value.Text text) {
      return text.value();
    } else if (value instanceof Value.Int integer) {
      return integer.value();
    } else if (value instanceof Value.Real real) {
      return real.value();
    } else if (value instanceof Value.Bool bool) {
      return bool.value();
    } else if (value instanceof Value.Bytes bytes) {
      return bytes.shared();
    } else if (value instanceof Value.Sequence list) {
      return list.elements();
    }
    return value instanceof Value.Dictionary map ? map.entries() : null;
  }
}
