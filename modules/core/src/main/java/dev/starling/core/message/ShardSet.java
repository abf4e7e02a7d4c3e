package dev.starling.core.message;

import dev.starling.core.api.ShardGroup;
import java.math.BigInteger;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Some shards of a group.
 *
 * @param count the number of shards in the group
 * @param bits has bit n set for shard n
 */
public record ShardSet(int count, BigInteger bits) {
  /**
   * Checks the count.
   *
   * @throws IllegalArgumentException if it is not usable, or a shard lies outside of it
   */
  public ShardSet {
    checkCount(count);
    if (bits.signum() < 0 || bits.bitLength() > count) {
      throw new IllegalArgumentException("a shard is outside of its group");
    }
  }

  /** Throws an {@link IllegalArgumentException} if a group cannot have this many shards. */
  public static void checkCount(int count) {
    if (count < 1 || count > ShardGroup.MAX_COUNT) {
      throw new IllegalArgumentException(
          "count of shards: " + count + " is not usable; accepted: 1 to " + ShardGroup.MAX_COUNT);
    }
  }

  public static ShardSet of(int count, Iterable<Integer> shards) {
    BigInteger bits = BigInteger.ZERO;
    for (int shard : shards) {
      bits = bits.setBit(shard);
    }
    return new ShardSet(count, bits);
  }

  public static ShardSet all(int count) {
    return new ShardSet(count, BigInteger.ONE.shiftLeft(count).subtract(BigInteger.ONE));
  }

  public int size() {
    return bits.bitCount();
  }

  /** Returns the shards, sorted. */
  public List<Integer> list() {
    return IntStream.range(0, count).filter(bits::testBit).boxed().toList();
  }

  public ShardSet and(ShardSet other) {
    return new ShardSet(count, bits.and(other.bits));
  }

  public ShardSet plus(ShardSet other) {
    return new ShardSet(count, bits.or(other.bits));
  }

  public ShardSet minus(ShardSet other) {
    return new ShardSet(count, bits.andNot(other.bits));
  }

  /** Returns at most that many shards, those with the lowest numbers. */
  public ShardSet first(int most) {
    return size() <= most ? this : of(count, list().subList(0, Math.max(0, most)));
  }

  /** Returns the count, a colon, and the bits in hex. */
  public String text() {
    return count + ":" + bits.toString(16);
  }

  /** Returns the most that {@link #text} and a separator take with this count. */
  int bytes() {
    return count / 4 + 7;
  }

  /**
   * Reads a {@link #text}.
   *
   * @throws IllegalArgumentException if it has another form
   */
  public static ShardSet parse(String text) {
    String[] parts = text.split(":", -1);
    if (parts.length != 2 || parts[1].length() > ShardGroup.MAX_COUNT / 4) {
      throw new IllegalArgumentException("not a set of shards");
    }
    return new ShardSet(Integer.parseInt(parts[0]), new BigInteger(parts[1], 16));
  }
}
