package dev.starling.core.atomic.client;

import dev.starling.core.api.Value;
import dev.starling.core.message.AtomicMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a call has made of the value of its key. Values are in the form in which they are stored.
 *
 * @param read null if the key was absent
 * @param value null to write nothing; or {@link AtomicMessage#REMOVAL}
 * @param strict whether the write also yields to a plain one that came during its turn
 * @param parts the same for each key of a transaction
 */
public record Decision(
    Value.@Nullable Dictionary read,
    Value.@Nullable Dictionary value,
    boolean strict,
    List<AtomicMessage.Step> parts) {
  /** Creates the decision about one key. */
  public Decision(
      Value.@Nullable Dictionary read, Value.@Nullable Dictionary value, boolean strict) {
    this(read, value, strict, List.of());
  }

  /** Returns the value that the next call gets. */
  Value.@Nullable Dictionary after() {
    return value == null ? read : value.equals(AtomicMessage.REMOVAL) ? null : value;
  }

  /** Estimates the memory of all values. */
  public long heapBytes() {
    return AtomicMessage.bytesOf(read)
        + AtomicMessage.bytesOf(value)
        + AtomicMessage.bytesOf(parts);
  }
}
