package dev.starling.core.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The pid of a process. Read one with {@code value.as(BeamPid.class)}, or as a component of a
 * record. Immutable.
 *
 * <p>As a {@link Value} it is the tuple {@code {:"$pid", node, id, serial, creation}}, which every
 * version can store and pass on. A BEAM node receives a real pid in its place.
 */
public final class BeamPid implements BeamAddress {
  private static final Value TAG = new Value.Symbol("$pid");

  private final Value.Tuple value;

  private BeamPid(Value.Tuple value) {
    this.value = value;
  }

  /**
   * Returns the pid with these parts.
   *
   * @throws IllegalArgumentException if a number is not an unsigned integer of 32 bits
   */
  public static BeamPid of(String node, long id, long serial, long creation) {
    BeamPid pid =
        in(Value.tuple(TAG, Value.atom(node), Value.of(id), Value.of(serial), Value.of(creation)));
    if (pid == null) {
      throw new IllegalArgumentException("a pid has a node and three unsigned numbers of 32 bits");
    }
    return pid;
  }

  /** Returns the pid that a value stands for; null for any other value. */
  public static @Nullable BeamPid in(Value value) {
    if (!(value instanceof Value.Tuple tuple)) {
      return null;
    }
    List<Value> parts = tuple.elements();
    return parts.size() == 5
            && parts.get(0).equals(TAG)
            && parts.get(1) instanceof Value.Symbol
            && parts.subList(2, 5).stream().allMatch(BeamPid::isUnsigned)
        ? new BeamPid(tuple)
        : null;
  }

  private static boolean isUnsigned(Value part) {
    return part instanceof Value.Int number
        && number.value().signum() >= 0
        && number.value().bitLength() <= Integer.SIZE;
  }

  @Override
  public String node() {
    return ((Value.Symbol) value.elements().get(1)).name();
  }

  public long id() {
    return number(2);
  }

  public long serial() {
    return number(3);
  }

  /** Returns the number that tells the runs of a node with one name apart. */
  public long creation() {
    return number(4);
  }

  private long number(int index) {
    return ((Value.Int) value.elements().get(index)).value().longValue();
  }

  /** Returns this pid for use in a request or a message. */
  public Value toValue() {
    return value;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof BeamPid that && value.equals(that.value);
  }

  @Override
  public int hashCode() {
    return value.hashCode();
  }

  @Override
  public String toString() {
    return "#PID<" + node() + "." + id() + "." + serial() + ">";
  }
}
