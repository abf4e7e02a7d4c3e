package dev.starling.swarm.internal.wire;

import dev.starling.core.api.OverlayException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.value.OverlayLimits;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.HybridClock;
import dev.starling.crdt.Write;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.Term;
import dev.starling.swarm.internal.wire.FieldReader.FieldException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks overlay writes while a message is decoded, and records the invalid ones. The other writes
 * of the message are applied. Every node treats an invalid write as if it had been removed
 * immediately, so that replicas remain equal and later changes of the same writer still apply.
 */
final class WriteValidation {
  /** Whether the message is from the journal, which may have longer names from earlier releases. */
  private final boolean stored;

  private int count;
  private @Nullable String first;

  WriteValidation(boolean stored) {
    this.stored = stored;
  }

  boolean isStored() {
    return stored;
  }

  int count() {
    return count;
  }

  /** Returns why the first invalid write is invalid; null if there is none. */
  @Nullable String first() {
    return first;
  }

  private void add(String why) {
    count++;
    first = first == null ? why : first;
  }

  /** Reads the name of a node. If it is invalid, the whole message is rejected. */
  String name(Term term) throws FieldException {
    return FieldReader.text(
        "replica", term, stored ? Integer.MAX_VALUE : FieldReader.MAX_TEXT_BYTES);
  }

  /** Reads an id. Returns null if it is invalid. */
  @Nullable String id(Term term) throws FieldException {
    if (!(term instanceof BinaryTerm binary)) {
      throw new FieldException("id is not a binary");
    }
    String id = binary.text();
    try {
      if (id != null) {
        OverlayLimits.checkId(id);
        return id;
      }
      add("an id is not UTF-8");
    } catch (OverlayException e) {
      add(String.valueOf(e.getMessage()));
    }
    return null;
  }

  /** Reads a value. Returns null if it is invalid. */
  Value.@Nullable Dictionary value(String id, long stamp, Term term) {
    try {
      return value(id, stamp, ValueCodec.fromExactTerm(term));
    } catch (IllegalArgumentException e) {
      add("the value of " + id + ": " + e.getMessage());
      return null;
    }
  }

  /** Checks a value and its timestamp. Returns null if one of them is invalid. */
  Value.@Nullable Dictionary value(String id, long stamp, Value read) {
    try {
      if (stamp < 0 || stamp > HybridClock.MAX_STAMP) {
        add("the stamp of " + id + " is " + stamp + ", plausible is 0 to " + HybridClock.MAX_STAMP);
      } else if (read instanceof Value.Dictionary value) {
        OverlayLimits.DEFAULT.checkValue(value);
        return value;
      } else {
        add("the value of " + id + " is no map");
      }
    } catch (IllegalArgumentException e) {
      add("the value of " + id + ": " + e.getMessage());
    }
    return null;
  }

  /**
   * Builds an entry of a delta from its valid writes. Returns null if the key or all writes were
   * invalid, so that the store keeps the values that they would replace.
   *
   * @param sent the number of writes in the message, including invalid ones
   */
  static Delta.@Nullable Entry<OverlayKey, Value.Dictionary> entry(
      @Nullable OverlayKey key,
      List<Dot> replaced,
      List<Write<OverlayKey, Value.Dictionary>> valid,
      int sent) {
    return key == null || (sent > 0 && valid.isEmpty())
        ? null
        : new Delta.Entry<>(key, replaced, valid);
  }
}
