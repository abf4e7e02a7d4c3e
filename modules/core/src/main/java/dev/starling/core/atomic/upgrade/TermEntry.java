package dev.starling.core.atomic.upgrade;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.MessageCheck;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.Write;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The hidden entry of one term. Its timestamp is the <i>reservation</i>, which is above those of
 * all writes of the term. The changes of one writer arrive in order, so a node that has the closed
 * entry has all these writes.
 *
 * @param epoch rises with each term that writes
 * @param waitedMillis for how long leaders had waited for an open term when this one closed
 * @param seen what its leader had of the earlier terms when it began
 */
record TermEntry(
    OverlayKey key,
    Dot dot,
    long reservation,
    long epoch,
    boolean open,
    long waitedMillis,
    @Nullable Value seen) {
  private static final int FORMAT = 1;

  static Value.Dictionary encode(long epoch, boolean open, long waitedMillis, Value seen) {
    return Value.map(
        Map.of(
            "format",
            Value.of(FORMAT),
            "epoch",
            Value.of(epoch),
            "open",
            Value.of(open),
            "waited",
            Value.of(waitedMillis),
            "seen",
            seen));
  }

  /** An entry that cannot be read counts as open, which is safe. */
  static TermEntry of(Write<OverlayKey, Value.Dictionary> write) {
    Map<Value, Value> fields = write.value().entries();
    return new TermEntry(
        write.key(),
        write.dot(),
        write.stamp(),
        number(fields, "epoch"),
        !Value.of(false).equals(fields.get(Value.of("open"))),
        number(fields, "waited"),
        fields.get(Value.of("seen")));
  }

  private static long number(Map<Value, Value> fields, String name) {
    return fields.get(Value.of(name)) instanceof Value.Int number
        ? Math.max(0, Math.min(number.value().longValue(), MessageCheck.MAX_COUNT))
        : 0;
  }

  Replica writer() {
    return dot.replica();
  }

  /** Returns whether a change may be a write of this term. */
  boolean mayInclude(Dot change) {
    return change.replica().equals(writer()) && (open || change.counter() < dot.counter());
  }
}
