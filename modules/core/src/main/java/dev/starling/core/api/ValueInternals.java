package dev.starling.core.api;

import dev.starling.core.api.OverlayException.Reason;
import dev.starling.core.mapping.ValueAccess;
import java.util.Objects;

/** Serves {@code core.value} with what this package does not export. */
final class ValueInternals extends ValueAccess<Value> {
  @Override
  public long heapBytes(Value value) {
    return value instanceof Value.Dictionary map ? map.heapBytes() : ValueSize.of(value).heapBytes;
  }

  @Override
  public long wireBytes(Value value) {
    if (value instanceof Value.Dictionary map) {
      checkText(map.sorted().hasInvalidText());
      return map.sorted().wireBytes();
    }
    ValueSize size = ValueSize.of(value);
    checkText(size.invalidText);
    return size.wireBytes;
  }

  @Override
  public long wireBytes(Value value, int maxDepth) {
    if (value instanceof Value.Dictionary map) {
      SortedEntries size = map.sorted();
      check(size.depth(), maxDepth, size.hasInvalidText());
      return size.wireBytes();
    }
    ValueSize size = ValueSize.of(value);
    check(size.depth, maxDepth, size.invalidText);
    return size.wireBytes;
  }

  private static void check(int depth, int maxDepth, boolean invalidText) {
    int deepest = Math.min(maxDepth, ValueSize.MAX_DEPTH);
    if (depth > deepest) {
      throw new OverlayException(
          Reason.TOO_LARGE, "a value is nested at most " + deepest + " deep, this one is deeper");
    }
    checkText(invalidText);
  }

  private static void checkText(boolean invalid) {
    if (invalid) {
      throw new OverlayException(
          Reason.BAD_VALUE, "text is Unicode; a value has half of a surrogate pair");
    }
  }

  @Override
  public String readable(Value value) {
    return ValueText.readable(value);
  }

  @Override
  public String keyText(Object key) {
    return ValueWriter.writeKey(key);
  }

  @Override
  public Object key(String text, Class<?> type) {
    return Objects.requireNonNull(ValueMapper.readKey(text, JavaType.of(type)));
  }
}
