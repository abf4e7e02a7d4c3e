package dev.starling.core.overlay.store;

import dev.starling.core.api.Value;
import dev.starling.core.message.MessageCheck;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads a list in a hidden entry from its first element to its last. Such an entry can come from
 * any peer, disk or backup, so each method throws an {@link IllegalArgumentException} unless it
 * finds what it expects.
 */
public final class StoredFields {
  private static final long FORMAT = 1;

  private final Iterator<Value> fields;

  public StoredFields(@Nullable Value list) {
    this.fields = as(Value.Sequence.class, list).elements().iterator();
  }

  /** Returns an entry with one list, which begins with the number of the format. */
  public static Value.Dictionary pack(String kind, Value... fields) {
    List<Value> all = new ArrayList<>(List.of(fields));
    all.addFirst(Value.of(FORMAT));
    return Value.map(Map.of(kind, new Value.Sequence(all)));
  }

  /** Begins after the number of the format. */
  public static StoredFields unpack(String kind, Value.Dictionary stored) {
    StoredFields fields = new StoredFields(stored.entries().get(Value.of(kind)));
    require(fields.count() == FORMAT);
    return fields;
  }

  public static void require(boolean condition) {
    if (!condition) {
      throw new IllegalArgumentException("a hidden entry is malformed");
    }
  }

  private static <T extends Value> T as(Class<T> type, @Nullable Value value) {
    require(type.isInstance(value));
    return type.cast(Objects.requireNonNull(value));
  }

  public boolean hasNext() {
    return fields.hasNext();
  }

  public <T extends Value> T next(Class<T> type) {
    require(hasNext());
    return as(type, fields.next());
  }

  public long number() {
    var number = next(Value.Int.class).value();
    require(number.bitLength() < Long.SIZE);
    return number.longValue();
  }

  public long count() {
    long count = number();
    require(count >= 0 && count <= MessageCheck.MAX_COUNT);
    return count;
  }

  public String text() {
    return next(Value.Text.class).value();
  }

  public StoredFields list() {
    return new StoredFields(next(Value.class));
  }
}
