package dev.starling.swarm.internal.wire;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.Write;
import dev.starling.erldist.bytes.BigEndian;
import dev.starling.erldist.term.BinaryTerm;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Writes deltas in the {@link PackedFormat}, one at a time. */
final class PackedWriter {
  private static final int TYPICAL_ENTRY_BYTES = 96;
  private static final int KEPT_BYTES = 4_096;
  private static final int KEPT_REPLICAS = 64;
  private static final byte[] EMPTY = {};

  private Map<Replica, Integer> replicas = new HashMap<>();
  private final List<Set<Value>> nameLists = new ArrayList<>();
  private long previousStamp;
  private byte[] out = EMPTY;
  private int position;

  // The next delta mostly begins with the same writer and the same names, so their bytes are kept.
  private @Nullable Replica firstReplica;
  private byte[] firstReplicaBytes = EMPTY;
  private @Nullable Set<Value> firstNames;
  private byte[] firstNamesBytes = EMPTY;

  /** Returns null if the delta needs more than {@link PackedFormat#MAX_BYTES}. */
  byte @Nullable [] write(Delta<OverlayKey, Value.Dictionary> delta) {
    try {
      makeRoom(TYPICAL_ENTRY_BYTES * (1 + delta.entries().size()));
      delta(delta);
      return position > PackedFormat.MAX_BYTES ? null : Arrays.copyOf(out, position);
    } finally {
      if (replicas.size() > KEPT_REPLICAS) {
        replicas = new HashMap<>(); // Clearing visits the whole table, which never shrinks.
      } else {
        replicas.clear();
      }
      nameLists.clear();
      previousStamp = 0;
      position = 0;
      if (out.length > KEPT_BYTES) {
        out = EMPTY;
      }
    }
  }

  /** Same as {@link #write}, for a single delta. */
  static @Nullable BinaryTerm pack(Delta<OverlayKey, Value.Dictionary> delta) {
    byte[] bytes = new PackedWriter().write(delta);
    return bytes == null ? null : BinaryTerm.wrap(bytes);
  }

  private void delta(Delta<OverlayKey, Value.Dictionary> delta) {
    number(delta.spans().size());
    for (Delta.Span span : delta.spans()) {
      replica(span.replica());
      number(span.after());
      number(span.upTo());
    }
    number(delta.entries().size());
    for (Delta.Entry<OverlayKey, Value.Dictionary> entry : delta.entries()) {
      entry(entry);
    }
  }

  private void entry(Delta.Entry<OverlayKey, Value.Dictionary> entry) {
    text(PackedFormat.KINDS.indexOf(entry.key().kind()), entry.key().id());
    number(entry.replaced().size());
    for (Dot dot : entry.replaced()) {
      dot(dot);
    }
    number(entry.writes().size());
    for (Write<OverlayKey, Value.Dictionary> write : entry.writes()) {
      dot(write.dot());
      signed(write.stamp() - previousStamp);
      previousStamp = write.stamp();
      map(write.value().entries());
    }
  }

  private void dot(Dot dot) {
    replica(dot.replica());
    number(dot.counter());
  }

  private void replica(Replica replica) {
    Integer index = replicas.get(replica);
    if (index != null) {
      number(index);
      return;
    }
    number(replicas.size());
    if (firstReplica != null && replica.equals(firstReplica)) {
      raw(firstReplicaBytes);
    } else {
      int start = position;
      sized(replica.node().getBytes(StandardCharsets.UTF_8));
      signed(replica.incarnation());
      if (replicas.isEmpty()) {
        firstReplica = replica;
        firstReplicaBytes = Arrays.copyOfRange(out, start, position);
      }
    }
    replicas.put(replica, replicas.size());
  }

  private void value(Value value) {
    switch (value) {
      case Value.Text text -> text(PackedFormat.TEXT, text.value());
      case Value.Int integer -> integer(integer.value());
      case Value.Real real -> real(real.value());
      case Value.Sequence list -> elements(PackedFormat.LIST, list.elements());
      case Value.Dictionary map -> map(map.entries());
      case Value.Tuple tuple -> elements(PackedFormat.TUPLE, tuple.elements());
      case Value.Symbol atom -> text(PackedFormat.ATOM, atom.name());
      case Value.Bytes bytes -> bytes(PackedFormat.BYTES, bytes.toByteArray());
      case Value.Bool bool -> number(bool.value() ? PackedFormat.TRUE : PackedFormat.FALSE);
      case Value.Null _ -> number(PackedFormat.NULL);
    }
  }

  private void integer(BigInteger value) {
    if (value.bitLength() < Long.SIZE) {
      number(PackedFormat.INTEGER);
      signed(value.longValue());
    } else {
      bytes(PackedFormat.BIG_INTEGER, value.toByteArray());
    }
  }

  private void real(double value) {
    number(PackedFormat.FLOAT);
    makeRoom(Long.BYTES);
    BigEndian.putLong(out, position, Double.doubleToRawLongBits(value));
    position += Long.BYTES;
  }

  private void elements(int tag, Collection<Value> elements) {
    number(tag);
    number(elements.size());
    for (Value element : elements) {
      value(element);
    }
  }

  private void map(Map<Value, Value> map) {
    keys(map.keySet());
    map.forEach((key, value) -> value(value));
  }

  private void keys(Set<Value> keys) {
    for (int i = 0; i < nameLists.size(); i++) {
      if (equalInOrder(nameLists.get(i), keys)) {
        number(PackedFormat.MAP_WITH_KNOWN_NAMES);
        number(i);
        return;
      }
    }
    if (nameLists.isEmpty() && firstNames != null && equalInOrder(firstNames, keys)) {
      nameLists.add(keys);
      raw(firstNamesBytes);
    } else if (nameLists.size() < PackedFormat.MAX_NAME_LISTS && PackedFormat.areNames(keys)) {
      int start = position;
      elements(PackedFormat.MAP_WITH_NEW_NAMES, keys);
      if (nameLists.isEmpty()) {
        firstNames = keys;
        firstNamesBytes = Arrays.copyOfRange(out, start, position);
      }
      nameLists.add(keys);
    } else {
      elements(PackedFormat.MAP, keys);
    }
  }

  @SuppressWarnings("ReferenceEquality") // Maps with the same names usually share one set.
  private static boolean equalInOrder(Set<Value> one, Set<Value> other) {
    return one == other
        || (one.size() == other.size() && Arrays.equals(one.toArray(), other.toArray()));
  }

  private void text(int prefix, String text) {
    bytes(prefix, text.getBytes(StandardCharsets.UTF_8));
  }

  /** Writes a number, such as a tag, and then the bytes with their length. */
  private void bytes(int prefix, byte[] bytes) {
    number(prefix);
    sized(bytes);
  }

  private void sized(byte[] bytes) {
    number(bytes.length);
    raw(bytes);
  }

  private void raw(byte[] bytes) {
    makeRoom(bytes.length);
    System.arraycopy(bytes, 0, out, position, bytes.length);
    position += bytes.length;
  }

  /** Writes a signed number in zigzag encoding. */
  private void signed(long value) {
    number(Varints.toZigzag(value));
  }

  /** Writes an unsigned number in LEB128. */
  private void number(long value) {
    if (value >>> 7 == 0 && position < out.length) {
      out[position++] = (byte) value; // Tags, sizes and indexes.
    } else {
      makeRoom(Varints.MAX_BYTES);
      position = Varints.write(out, position, value);
    }
  }

  private void makeRoom(int bytes) {
    if (bytes > out.length - position) {
      out = Arrays.copyOf(out, 2 * position + bytes);
    }
  }
}
