package dev.starling.core.message;

import java.util.Arrays;
import java.util.Collection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An immutable list of numbers that needs no object for each element. */
public final class LongList {
  public static final LongList EMPTY = new LongList(new long[0]);

  private final long[] values;

  private LongList(long[] values) {
    this.values = values;
  }

  /** Returns a list that uses this array. The caller must not change the array afterwards. */
  public static LongList wrap(long... values) {
    return values.length == 0 ? EMPTY : new LongList(values);
  }

  public static LongList copyOf(Collection<Long> values) {
    return wrap(values.stream().mapToLong(Long::longValue).toArray());
  }

  public void forEach(Consumer<Long> action) {
    for (long value : values) {
      action.accept(value);
    }
  }

  public int size() {
    return values.length;
  }

  public long get(int index) {
    return values[index];
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof LongList that && Arrays.equals(values, that.values);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(values);
  }

  @Override
  public String toString() {
    return Arrays.toString(values);
  }
}
