package dev.starling.core.message;

import dev.starling.core.api.Token;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * One lock in the table, or one participant in a group of shards. Its times count from when the
 * entry is sent or stored, so that no clocks are compared. An entry without any time left removes
 * the lock.
 *
 * @param owner describes the holder; for a participant, empty, {@link #LEAVING}, {@link #FAILING}
 *     or {@link #SLOW}
 * @param token the term of the grant, its version in that term, and the holder's node
 * @param claim the random number by which the holder names its lease
 * @param number of the holder's last request that has changed this entry
 * @param leaseMillis how long each renewal lasts; 0 if renewals do not prolong the lease
 * @param holdMillis how long the lease still lasts
 * @param minMillis how much of the minimum holding time is left
 * @param shards the shards of a participant; null for a lock
 */
public record LockEntry(
    String name,
    String owner,
    Token token,
    long claim,
    long number,
    long leaseMillis,
    long holdMillis,
    long minMillis,
    @Nullable ShardSet shards) {
  /** The longest time of a lock, 366 days. */
  public static final long MAX_MILLIS = 366 * 86_400_000L;

  /** The owner of a participant that hands its shards over. */
  public static final String LEAVING = "leaving";

  /** The owner of a participant whose tasks keep failing. It is no longer than {@link #LEAVING}. */
  public static final String FAILING = "failing";

  /** The owner of a participant whose timers keep running late. */
  public static final String SLOW = "slow";

  /** The most bytes of a name or an owner. */
  public static final int MAX_TEXT_BYTES = 128;

  private static final int MAX_NODE_BYTES = 255;

  /** The most that the numbers and separators of a line of {@link LockChanges} take. */
  private static final int NUMBER_BYTES = 120;

  /**
   * Checks the texts and times.
   *
   * @throws IllegalArgumentException if one is not usable
   */
  public LockEntry {
    checkName(name);
    checkOwner(owner);
    checkText("node of a lock", token.node(), 1, MAX_NODE_BYTES);
    if (Math.min(leaseMillis, Math.min(holdMillis, minMillis)) < 0
        || Math.max(leaseMillis, Math.max(holdMillis, minMillis)) > MAX_MILLIS) {
      throw new IllegalArgumentException("a time of a lock is out of range");
    }
  }

  /** Creates the entry of a lock. */
  public LockEntry(
      String name,
      String owner,
      Token token,
      long claim,
      long number,
      long leaseMillis,
      long holdMillis,
      long minMillis) {
    this(name, owner, token, claim, number, leaseMillis, holdMillis, minMillis, null);
  }

  /** Returns what the table has one entry for. No name has a tab, so groups and locks differ. */
  public String key() {
    return shards == null ? name : "\t" + name + "\t" + claim;
  }

  /** Throws an {@link IllegalArgumentException} if a text is not usable as the name of a group. */
  public static void checkGroup(String name) {
    checkText("name of a group of shards", name, 1, MAX_TEXT_BYTES);
  }

  /** Throws an {@link IllegalArgumentException} if a text is not usable as the name of a lock. */
  public static void checkName(String name) {
    checkText("name of a lock", name, 1, MAX_TEXT_BYTES);
  }

  /** Throws an {@link IllegalArgumentException} if a text is not usable to describe a holder. */
  public static void checkOwner(String owner) {
    checkText("owner of a lock", owner, 0, MAX_TEXT_BYTES);
  }

  private static void checkText(String field, String text, int least, int most) {
    if (text.length() < least
        || text.length() > most
        || bytes(text) > most
        || (!isPlain(text)
            && text.codePoints()
                .anyMatch(c ->
                    Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE))) {
      throw new IllegalArgumentException(
          "the %s must be %s to %s bytes of UTF-8 without control characters"
              .formatted(field, least, most));
    }
  }

  private static int bytes(String text) {
    return isPlain(text) ? text.length() : text.getBytes(StandardCharsets.UTF_8).length;
  }

  /** Returns whether a text is printable ASCII, which is checked without allocations. */
  private static boolean isPlain(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) < ' ' || text.charAt(i) > '~') {
        return false;
      }
    }
    return true;
  }

  /** Returns the room that this entry takes in the table, whatever its times are. */
  public int bytes() {
    int rest = shards == null ? bytes(owner) : LEAVING.length() + shards.bytes();
    return bytes(name) + bytes(token.node()) + NUMBER_BYTES + rest;
  }

  /** Returns when the lock is free. */
  public long freeMillis() {
    return Math.max(holdMillis, minMillis);
  }

  /** Returns this entry with other times left. */
  public LockEntry withTimes(long hold, long min) {
    return new LockEntry(name, owner, token, claim, number, leaseMillis, hold, min, shards);
  }

  /** Returns this entry with other shards. */
  public LockEntry withShards(ShardSet others) {
    return new LockEntry(
        name, owner, token, claim, number, leaseMillis, holdMillis, minMillis, others);
  }

  /** Returns this entry as a request of its holder changes it. */
  public LockEntry changedBy(long request, long lease, long hold, long min) {
    return new LockEntry(name, owner, token, claim, request, lease, hold, min, shards);
  }
}
