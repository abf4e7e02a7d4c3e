package dev.starling.swarm.internal.wire;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.Write;
import dev.starling.erldist.bytes.BigEndian;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.Terms;
import dev.starling.swarm.internal.wire.FieldReader.FieldException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads one delta in the {@link PackedFormat}. Its time and memory grow with the bytes that it
 * reads, not with the sizes that a peer declares.
 */
final class PackedReader {
  /** Longer lists grow as their elements arrive. */
  private static final int MAX_INITIAL_CAPACITY = 16;

  private final byte[] in;
  private final ByteBuffer buffer;
  private final WriteValidation refusals;
  private final List<Replica> replicas = new ArrayList<>(1);
  private final List<List<Value>> nameLists = new ArrayList<>(1);
  private long stamp;
  private int position;

  private PackedReader(byte[] in, WriteValidation refusals) {
    this.in = in;
    this.buffer = ByteBuffer.wrap(in);
    this.refusals = refusals;
  }

  /**
   * Decodes a delta. Drops invalid writes and records them in {@code refusals}.
   *
   * @throws FieldException if the bytes do not have the format
   * @throws IllegalArgumentException if they contain an impossible number, value, dot or span
   */
  static Delta<OverlayKey, Value.Dictionary> unpack(Term packed, WriteValidation refusals)
      throws FieldException {
    if (!(packed instanceof BinaryTerm binary && binary.length() <= PackedFormat.MAX_BYTES)) {
      throw new FieldException(
          "packed is not a binary of at most " + PackedFormat.MAX_BYTES + " bytes");
    }
    return new PackedReader(binary.toByteArray(), refusals).delta();
  }

  private Delta<OverlayKey, Value.Dictionary> delta() throws FieldException {
    List<Delta.Span> spans = new ArrayList<>(1);
    for (int left = count(); left > 0; left--) {
      spans.add(new Delta.Span(replica(), number(), number()));
    }
    List<Delta.Entry<OverlayKey, Value.Dictionary>> entries = new ArrayList<>(1);
    for (int left = count(); left > 0; left--) {
      Delta.Entry<OverlayKey, Value.Dictionary> entry = entry();
      if (entry != null) {
        entries.add(entry);
      }
    }
    if (position < in.length) {
      throw fail("more bytes follow the last entry");
    }
    return new Delta<>(spans, entries);
  }

  /** Returns null if the id or all writes are invalid. */
  private Delta.@Nullable Entry<OverlayKey, Value.Dictionary> entry() throws FieldException {
    OverlayKind kind = PackedFormat.KINDS.get(index("kind", PackedFormat.KINDS.size()));
    String id = refusals.id(BinaryTerm.wrap(bytes()));
    OverlayKey key = id == null ? null : new OverlayKey(kind, id);
    List<Dot> replaced = new ArrayList<>(1);
    for (int left = count(); left > 0; left--) {
      replaced.add(dot());
    }
    int listed = count();
    List<Write<OverlayKey, Value.Dictionary>> writes = new ArrayList<>(1);
    for (int i = 0; i < listed; i++) {
      Dot dot = dot();
      stamp += signed();
      Value read = value(0);
      Value.Dictionary value = key == null ? null : refusals.value(key.id(), stamp, read);
      if (key != null && value != null) {
        writes.add(new Write<>(dot, stamp, key, value));
      }
    }
    return WriteValidation.entry(key, replaced, writes, listed);
  }

  private Dot dot() throws FieldException {
    return new Dot(replica(), number());
  }

  private Replica replica() throws FieldException {
    int index = index("replica", Math.min(replicas.size() + 1, OverlayCodec.MAX_REPLICAS));
    if (index == replicas.size()) {
      String node = refusals.name(BinaryTerm.wrap(bytes()));
      replicas.add(ReplicaCache.shared(Replica.of(node, signed())));
    }
    return replicas.get(index);
  }

  private Value value(int depth) throws FieldException {
    if (depth > Terms.MAX_DEPTH) {
      throw fail("a value is nested deeper than " + Terms.MAX_DEPTH);
    }
    int tag = nextByte();
    return switch (tag) {
      case PackedFormat.NULL -> Value.NULL;
      case PackedFormat.FALSE -> Value.FALSE;
      case PackedFormat.TRUE -> Value.TRUE;
      case PackedFormat.INTEGER -> Value.of(signed());
      case PackedFormat.BIG_INTEGER -> new Value.Int(new BigInteger(bytes()));
      case PackedFormat.FLOAT -> new Value.Real(real());
      case PackedFormat.TEXT -> Value.of(text());
      case PackedFormat.BYTES -> new Value.Bytes(bytes());
      case PackedFormat.ATOM -> Value.atom(text());
      case PackedFormat.LIST -> new Value.Sequence(elements(count(), depth));
      case PackedFormat.TUPLE -> new Value.Tuple(elements(count(), depth));
      case PackedFormat.MAP -> map(elements(count(), depth), depth);
      case PackedFormat.MAP_WITH_NEW_NAMES -> mapWithNewNames(depth);
      case PackedFormat.MAP_WITH_KNOWN_NAMES ->
          map(nameLists.get(index("list of names", nameLists.size())), depth);
      default -> throw fail("no value has the tag " + tag);
    };
  }

  private List<Value> elements(int count, int depth) throws FieldException {
    List<Value> elements = new ArrayList<>(Math.min(count, MAX_INITIAL_CAPACITY));
    for (int i = 0; i < count; i++) {
      elements.add(value(depth + 1));
    }
    return elements;
  }

  private Value.Dictionary map(List<Value> keys, int depth) throws FieldException {
    return Value.map(keys, elements(keys.size(), depth));
  }

  private Value mapWithNewNames(int depth) throws FieldException {
    List<Value> names = elements(count(), depth);
    if (!PackedFormat.areNames(names)) {
      throw fail(
          "names must be texts or atoms of at most "
              + PackedFormat.MAX_NAME_LENGTH
              + " characters");
    }
    int index = nameLists.size();
    nameLists.add(names);
    Value.Dictionary map = map(names, depth);
    // Maps share equal names, and find these objects without comparing their text.
    if (position < in.length) {
      nameLists.set(index, List.copyOf(map.entries().keySet()));
    }
    return map;
  }

  private double real() throws FieldException {
    return Double.longBitsToDouble(BigEndian.getLong(in, take(Long.BYTES)));
  }

  private String text() throws FieldException {
    int from = take(count());
    String text = new String(in, from, position - from, StandardCharsets.UTF_8);
    // Malformed sequences become U+FFFD, which valid text may contain, too.
    if (text.indexOf('\uFFFD') >= 0
        && BinaryTerm.wrap(Arrays.copyOfRange(in, from, position)).text() == null) {
      throw fail("text is not UTF-8");
    }
    return text;
  }

  private byte[] bytes() throws FieldException {
    int from = take(count());
    return Arrays.copyOfRange(in, from, position);
  }

  /** Reads the number of the following items. Each of them takes at least one byte. */
  private int count() throws FieldException {
    long count = number();
    if (count < 0 || count > in.length - position) {
      throw fail(Long.toUnsignedString(count) + " items do not fit into the remaining bytes");
    }
    return (int) count;
  }

  private int index(String what, int size) throws FieldException {
    long index = number();
    if (index < 0 || index >= size) {
      throw fail(
          "the index of a "
              + what
              + " must be below "
              + size
              + ", got "
              + Long.toUnsignedString(index));
    }
    return (int) index;
  }

  private long signed() throws FieldException {
    return Varints.fromZigzag(number());
  }

  private long number() throws FieldException {
    int first = nextByte();
    return first < 0x80 ? first : longNumber();
  }

  private long longNumber() {
    long value = Varints.read(buffer.position(position - 1));
    position = buffer.position();
    return value;
  }

  private int nextByte() throws FieldException {
    if (position == in.length) {
      throw fail("the delta is truncated");
    }
    return in[position++] & 0xff;
  }

  /** Consumes bytes, and returns the index of the first one. */
  private int take(int length) throws FieldException {
    if (length > in.length - position) {
      throw fail("the delta is truncated");
    }
    position += length;
    return position - length;
  }

  private FieldException fail(String problem) {
    return new FieldException("packed, byte " + position + ": " + problem);
  }
}
