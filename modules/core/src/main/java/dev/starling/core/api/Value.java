package dev.starling.core.api;

import dev.starling.core.mapping.Tagged;
import dev.starling.core.mapping.ValueAccess;
import dev.starling.crdt.Sized;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A value in the shared state or in a message. Immutable. Each value corresponds to an Erlang term.
 * All values except atoms, tuples and bytes can be converted to JSON and back without loss.
 *
 * <p>Values are converted from and to Java objects by {@link #from(Record)} and {@link #as}:
 *
 * <pre>{@code
 * record Price(String symbol, long cents) {}
 *
 * Value.Dictionary value = Value.from(new Price("ACME", 1250));
 * value.integer("cents"); // 1250
 * value.as(Price.class); // Price[symbol=ACME, cents=1250]
 * value.toString(); // {"symbol": "ACME", "cents": 1250}
 * }</pre>
 *
 * <p>A map, list or tuple prints in one line, much as JSON does, and so do the values in an event.
 * There, an atom prints as {@code :ok}, a tuple as {@code (:ok, 1)}, and bytes as {@code
 * Bytes[00ff]}. Control characters are escaped, and what lies beyond 100 levels or a million
 * characters is left out. A single value prints as a record does, such as {@code Text[value=a]},
 * and without escapes. To show its content, or to build a key from it, convert it first: {@code
 * "order-" + id.as(String.class)}.
 *
 * <table>
 * <caption>Java types and their values</caption>
 * <tr><th>Java</th><th>value</th></tr>
 * <tr><td>record</td><td>map with a text key for each component</td></tr>
 * <tr><td>{@code String}, {@code char}, enum</td><td>text; an atom is accepted, too</td></tr>
 * <tr><td>{@code int}, {@code long}, {@code BigInteger} …</td><td>integer</td></tr>
 * <tr><td>{@code double}, {@code float}</td><td>float; an integer is accepted, too. NaN and the infinities are {@linkplain #of(double) text}</td></tr>
 * <tr><td>{@code BigDecimal}</td><td>text, without loss; numbers are accepted, too</td></tr>
 * <tr><td>{@code Instant}, {@code Duration}, {@code LocalDate} …, {@code UUID}, {@code URI}, {@code Locale}, {@code Currency}</td><td>text</td></tr>
 * <tr><td>array, {@code List}, {@code Set} …</td><td>list; a set is sorted</td></tr>
 * <tr><td>{@code Map}</td><td>map; keys are types that become text or integers</td></tr>
 * <tr><td>{@code Optional}</td><td>the value, or null</td></tr>
 * <tr><td>{@code byte[]}</td><td>bytes; text is accepted, too</td></tr>
 * <tr><td>sealed interface of records and enums</td><td>the subtype. Where a codec or a component declares the interface, a record has its simple name under the key <code>&#64;type</code> if another subtype fits its components, too, or if all of them are optional. A map without that key must be empty or have a field of its record</td></tr>
 * <tr><td>{@code OrSet}, {@code OrSet.Delta}, {@code LwwRegister}</td><td>map</td></tr>
 * <tr><td>{@code Object}, and a missing type argument</td><td>read as {@code String}, {@code Boolean}, {@code Double}, {@code List}, {@code Map}, or the first of {@code Integer}, {@code Long} and {@code BigInteger} that fits</td></tr>
 * </table>
 *
 * <p>Reading also accepts Elixir's forms, which {@link #elixir} lists.
 *
 * <p>A {@link TypeRef} converts generic types, and a {@link Codec} any other class.
 *
 * <p>Null is accepted for all types except primitive ones. A record can be read from a map that has
 * more keys than the record. If a key is missing, its component must be an {@code Optional}:
 * declare components as such that a later version of a program adds.
 *
 * <p>In a modular program, records must be public and in an exported package, or their package must
 * be {@linkplain Module#isOpen open} to the module {@code dev.starling.core}.
 */
public sealed interface Value extends ValueReader {
  Value NULL = new Null();
  Value TRUE = new Bool(true);
  Value FALSE = new Bool(false);

  static Value of(boolean value) {
    return value ? TRUE : FALSE;
  }

  static Value of(long value) {
    return new Int(BigInteger.valueOf(value));
  }

  /**
   * Returns a float, or the text {@code NaN}, {@code Infinity} or {@code -Infinity}, since Erlang
   * and JSON have no such floats. {@link #as} and {@link #number} read these texts as numbers.
   */
  static Value of(double value) {
    return Double.isFinite(value) ? new Real(value) : new Text(Double.toString(value));
  }

  static Value of(String text) {
    return new Text(text);
  }

  /**
   * Returns an Erlang atom: {@link #NULL} for {@code nil}, a boolean for {@code true} and {@code
   * false}.
   *
   * @throws IllegalArgumentException if the name has more than 255 characters
   */
  static Value atom(String name) {
    return switch (name) {
      case "nil" -> NULL;
      case "true" -> TRUE;
      case "false" -> FALSE;
      default -> new Symbol(name);
    };
  }

  /**
   * Converts an object of one of the types in the table above.
   *
   * <p>A record gets no <code>&#64;type</code> here unless it is in a component that is declared by
   * its sealed interface. So subtypes with the same components become equal values, which that
   * interface cannot read, and a reader that lacks a subtype may take it for another. Convert them
   * with {@code Codec.of(Order.class)}, where {@code Order} is the interface.
   *
   * @throws ValueException if the object, or a part of it, has another type, or is nested more than
   *     32 deep
   */
  static Value from(@Nullable Object object) {
    return object instanceof Tagged tagged
        ? Tagging.write(tagged)
        : ValueWriter.LENIENT.write(object, JavaType.ANY, null, 0);
  }

  /** Same as {@link #from(Object)} for a record, which becomes a map. */
  static Dictionary from(Record record) {
    return ValueWriter.LENIENT.writeRecord(record, JavaType.ANY, null, 0);
  }

  /**
   * Same as {@link #from(Object)}, in the forms that Elixir programs expect.
   *
   * <table>
   * <caption>Java types and their forms in Elixir</caption>
   * <tr><th>Java</th><th>Elixir</th></tr>
   * <tr><td>record</td><td>map with {@code snake_case} atom keys; see {@link ElixirStruct} and {@link ElixirTuple}</td></tr>
   * <tr><td>enum</td><td>atom in lower case</td></tr>
   * <tr><td>{@code Instant}, {@code OffsetDateTime}; {@code ZonedDateTime}</td><td>{@code DateTime} in UTC; in its zone</td></tr>
   * <tr><td>{@code LocalDate}, {@code LocalTime}, {@code LocalDateTime}</td><td>{@code Date}, {@code Time}, {@code NaiveDateTime}</td></tr>
   * <tr><td>{@code BigDecimal}</td><td>{@code Decimal}</td></tr>
   * <tr><td>{@code Set}</td><td>{@code MapSet}</td></tr>
   * <tr><td>{@code Map}</td><td>map, whose keys are text, atoms for enums, or integers</td></tr>
   * <tr><td>{@link BeamPid}</td><td>pid</td></tr>
   * </table>
   *
   * <p>Times are cut to microseconds, and have six digits or none. {@link #as} reads all these
   * forms, and reads records and maps from keyword lists, too.
   *
   * @throws ValueException as {@link #from(Object)}
   */
  static Value elixir(@Nullable Object object) {
    return ValueWriter.ELIXIR.write(object, JavaType.ANY, null, 0);
  }

  /**
   * Same as {@link #elixir}, for a record or a map that becomes a keyword list. Its keys become
   * atoms, which a BEAM node never frees: do not take them from user input.
   *
   * @throws ValueException also for any other object
   */
  static Value keywords(Object recordOrMap) {
    return ElixirForms.keywords(elixir(recordOrMap));
  }

  static Value list(Value... elements) {
    return new Sequence(List.of(elements));
  }

  static Value tuple(Value... elements) {
    return new Tuple(List.of(elements));
  }

  /** Returns a map with text keys. A JSON object is converted to such a map. */
  static Dictionary map(Map<String, ? extends Value> entries) {
    List<Value> keys = new ArrayList<>(entries.size());
    List<Value> values = new ArrayList<>(entries.size());
    entries.forEach((key, value) -> {
      keys.add(of(key));
      values.add(value);
    });
    return map(keys, values);
  }

  /**
   * Returns a map of {@code keys.get(i)} to {@code values.get(i)}. Use this method for keys from an
   * untrusted source: building a hash map first is slow if the keys were chosen to collide.
   *
   * @throws IllegalArgumentException if there is a duplicate key, or the sizes differ
   */
  static Dictionary map(List<? extends Value> keys, List<? extends Value> values) {
    if (keys.size() != values.size()) {
      throw new IllegalArgumentException(
          "a map has a value for each key, got " + keys.size() + " and " + values.size());
    }
    return new Dictionary(
        SortedEntries.of(
            keys.toArray(new Value[keys.size()]), values.toArray(new Value[values.size()])));
  }

  /** The absence of a value; the atom {@code nil} in Erlang, null in JSON. */
  record Null() implements Value {
    @Override
    public String toString() {
      return ValueText.ofSingle(this);
    }
  }

  record Bool(boolean value) implements Value {
    @Override
    public String toString() {
      return ValueText.ofSingle(this);
    }
  }

  /** An integer of any size. */
  record Int(BigInteger value) implements Value {
    @Override
    public String toString() {
      return ValueText.ofSingle(this);
    }
  }

  /** A finite float. Neither JSON nor Erlang has infinity or NaN. */
  record Real(double value) implements Value {
    public Real {
      if (!Double.isFinite(value)) {
        throw new IllegalArgumentException("a float is finite, got " + value);
      }
    }

    @Override
    public String toString() {
      return ValueText.ofSingle(this);
    }
  }

  /** Unicode text; a UTF-8 binary in Erlang. */
  record Text(String value) implements Value {
    @Override
    public String toString() {
      return ValueText.ofSingle(this);
    }
  }

  /** A binary that is not UTF-8 text. */
  final class Bytes implements Value {
    private final byte[] bytes;

    public Bytes(byte[] bytes) {
      this.bytes = bytes.clone();
    }

    public byte[] toByteArray() {
      return bytes.clone();
    }

    /** Returns one byte, without copying the others. */
    public byte byteAt(int index) {
      return bytes[index];
    }

    public int length() {
      return bytes.length;
    }

    /** Returns the array itself. The caller must not change it. */
    byte[] shared() {
      return bytes;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Bytes that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
      return "Bytes[" + HexFormat.of().formatHex(bytes) + "]";
    }
  }

  /** An Erlang atom other than {@code nil}, {@code true} and {@code false}. */
  record Symbol(String name) implements Value {

    public Symbol {
      if (name.codePointCount(0, name.length()) > 255) {
        throw new IllegalArgumentException("an atom has at most 255 characters");
      }
      if (name.equals("nil") || name.equals("true") || name.equals("false")) {
        throw new IllegalArgumentException(name + " is no symbol, use Value.atom");
      }
    }

    @Override
    public String toString() {
      return ValueText.ofSingle(this);
    }
  }

  /** A list. */
  record Sequence(List<Value> elements) implements Value {
    public Sequence {
      elements = List.copyOf(elements);
    }

    @Override
    public String toString() {
      return ValueText.readable(this);
    }
  }

  /** An Erlang tuple. */
  record Tuple(List<Value> elements) implements Value {
    public Tuple {
      elements = List.copyOf(elements);
    }

    @Override
    public String toString() {
      return ValueText.readable(this);
    }
  }

  /**
   * A map. It iterates in insertion order; equality ignores the order. Look-ups take logarithmic
   * time, even if keys were chosen to collide.
   */
  record Dictionary(Map<Value, Value> entries) implements Value, Sized {
    static {
      ValueAccess.grant(new ValueInternals());
    }

    public Dictionary {
      entries = SortedEntries.copyOf(entries);
    }

    @Override
    public long heapBytes() {
      return sorted().heapBytes();
    }

    /**
     * Returns this map with the components of {@code record} in place of its own values. Keeps all
     * other keys, also in nested records, maps and lists. A program that replaces a value in this
     * way keeps what a newer version of the program has added.
     *
     * @throws ValueException as {@link Value#from(Object)}
     */
    public Dictionary with(Record record) {
      return ValueWriter.LENIENT.writeRecord(record, JavaType.ANY, this, 0);
    }

    SortedEntries sorted() {
      return (SortedEntries) entries;
    }

    @Override
    public String toString() {
      return ValueText.readable(this);
    }
  }
}
