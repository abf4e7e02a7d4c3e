package dev.starling.erldist.term;

import java.math.BigInteger;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An integer of any size.
 *
 * @param small the value if it fits into a {@code long}, otherwise 0
 * @param big the value if it does not fit into a {@code long}, otherwise null
 */
public record IntegerTerm(long small, @Nullable BigInteger big) implements Term {
  private static final int SHARED = 1 << 10;
  private static final IntegerTerm[] SHARED_VALUES = new IntegerTerm[SHARED];

  static {
    for (int i = 0; i < SHARED; i++) {
      SHARED_VALUES[i] = new IntegerTerm(i, null);
    }
  }

  public IntegerTerm {
    if (big != null && (big.bitLength() < Long.SIZE || small != 0)) {
      throw new IllegalArgumentException("an integer that fits a long is kept as a long");
    }
  }

  public static IntegerTerm of(long value) {
    return value >= 0 && value < SHARED ? SHARED_VALUES[(int) value] : new IntegerTerm(value, null);
  }

  public static IntegerTerm of(BigInteger value) {
    return value.bitLength() < Long.SIZE ? of(value.longValueExact()) : new IntegerTerm(0, value);
  }

  public boolean isLong() {
    return big == null;
  }

  /** Returns whether the value is between 0 and 255. */
  public boolean isByte() {
    return big == null && (small & ~0xffL) == 0;
  }

  public BigInteger bigValue() {
    return big != null ? big : BigInteger.valueOf(small);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof IntegerTerm that
        && small == that.small
        && Objects.equals(big, that.big);
  }

  @Override
  public int hashCode() {
    return big != null ? big.hashCode() : Long.hashCode(small);
  }

  @Override
  public String toString() {
    return Terms.toErlang(this);
  }
}
