package dev.starling.core.message;

import dev.starling.core.api.Token;
import java.util.ArrayList;
import java.util.List;

/**
 * A version of the table of locks, whole or as the change from the version before. Messages, the
 * journal and lease stores all carry its {@link #text}.
 *
 * @param term the term of the commander that has written it; 0 if no lock was ever granted
 * @param version counts the changes in that term
 * @param clockNanos the time on the commander's clock from which the entries count; 0 if the
 *     commander has not said. It is not part of the text
 * @param large whether the locks of this version take more than {@link #SMALL_LOCK_BYTES}. The text
 *     then has the format 2
 * @param reserved a timestamp above those of all leases so far; 0 if this version does not raise
 *     it. It is not part of the text
 */
public record LockChanges(
    long term,
    long version,
    boolean whole,
    List<LockEntry> entries,
    long clockNanos,
    boolean large,
    long reserved) {
  /** The table of a swarm that has never granted a lock. */
  public static final LockChanges NONE = new LockChanges(0, 0, true, List.of());

  /** The most {@link LockEntry#bytes} in a message or lease store. Kubernetes stores 256 KiB. */
  public static final int MAX_BYTES = 250_000;

  /** The part of that which is for shards. The rest is for locks. */
  public static final int MAX_SHARD_BYTES = 50_000;

  /** The room for locks without voters. */
  public static final int SMALL_LOCK_BYTES = MAX_BYTES - MAX_SHARD_BYTES;

  /** The room for locks with such voters. */
  public static final int LARGE_LOCK_BYTES = 8_000_000;

  /** More entries would hold up the votes on a slow link, and so travel in another lane. */
  private static final int FEW_ENTRIES = 16;

  /** Leaves room to add any holding time. */
  public static final long MAX_CLOCK_NANOS = 1L << 62;

  private static final String SMALL_FORMAT = "1";
  private static final String LARGE_FORMAT = "2";

  public LockChanges {
    entries = List.copyOf(entries);
  }

  /** Creates a version that reserves no timestamps. */
  public LockChanges(
      long term,
      long version,
      boolean whole,
      List<LockEntry> entries,
      long clockNanos,
      boolean large) {
    this(term, version, whole, entries, clockNanos, large, 0);
  }

  /** Creates a version of a small table, without a clock. */
  public LockChanges(long term, long version, boolean whole, List<LockEntry> entries) {
    this(term, version, whole, entries, 0, false);
  }

  /** Returns whether this version is later than another one. The term counts first. */
  public boolean isAfter(long otherTerm, long otherVersion) {
    return term != otherTerm ? term > otherTerm : version > otherVersion;
  }

  /** Returns this version with a clock. */
  public LockChanges at(long nanos) {
    return new LockChanges(term, version, whole, entries, nanos, large, reserved);
  }

  /** Returns this version with a reservation. */
  public LockChanges reserving(long stamp) {
    return new LockChanges(term, version, whole, entries, clockNanos, large, stamp);
  }

  /** Returns this version with other entries. */
  public LockChanges with(List<LockEntry> others) {
    return new LockChanges(term, version, whole, others, clockNanos, large, reserved);
  }

  /** Returns whether there are too many entries for the lane of the votes. */
  public boolean isBulky() {
    return entries.size() > FEW_ENTRIES;
  }

  /** Returns the most {@link #bytes} of a table in this format. */
  public int maxBytes() {
    return large ? LARGE_LOCK_BYTES + MAX_SHARD_BYTES : MAX_BYTES;
  }

  /** Returns the room that the entries take. */
  public long bytes() {
    long sum = 0;
    for (LockEntry entry : entries) {
      sum += entry.bytes();
    }
    return sum;
  }

  /** Returns a line of heading, and a line for each entry. Tabs separate the fields. */
  public String text() {
    StringBuilder text = new StringBuilder();
    line(text, large ? LARGE_FORMAT : SMALL_FORMAT, term, version, whole ? "whole" : "change");
    for (LockEntry e : entries) {
      Token token = e.token();
      line(
          text,
          e.name(),
          e.owner(),
          token,
          e.claim(),
          e.number(),
          e.leaseMillis(),
          e.holdMillis(),
          e.minMillis());
      ShardSet shards = e.shards();
      if (shards != null) {
        text.setCharAt(text.length() - 1, '\t');
        line(text, shards.text());
      }
    }
    return text.toString();
  }

  private static void line(StringBuilder text, Object... fields) {
    for (Object field : fields) {
      text.append(field).append('\t');
    }
    text.setCharAt(text.length() - 1, '\n');
  }

  /**
   * Reads a {@link #text}.
   *
   * @throws IllegalArgumentException if it has another form
   */
  public static LockChanges parse(String text) {
    String[] lines = text.split("\n", -1);
    String[] head = lines[0].split("\t", -1);
    require(head.length == 4 && lines[lines.length - 1].isEmpty());
    require(head[0].equals(SMALL_FORMAT) || head[0].equals(LARGE_FORMAT));
    require(head[3].equals("whole") || head[3].equals("change"));
    List<LockEntry> entries = new ArrayList<>();
    for (int i = 1; i < lines.length - 1; i++) {
      String[] fields = lines[i].split("\t", -1);
      require(fields.length == 8 || fields.length == 9);
      entries.add(
          new LockEntry(
              fields[0],
              fields[1],
              Token.parse(fields[2]),
              Long.parseLong(fields[3]),
              Long.parseLong(fields[4]),
              Long.parseLong(fields[5]),
              Long.parseLong(fields[6]),
              Long.parseLong(fields[7]),
              fields.length == 8 ? null : ShardSet.parse(fields[8])));
    }
    return new LockChanges(
        Long.parseLong(head[1]),
        Long.parseLong(head[2]),
        head[3].equals("whole"),
        entries,
        0,
        head[0].equals(LARGE_FORMAT));
  }

  private static void require(boolean condition) {
    if (!condition) {
      throw new IllegalArgumentException("not a table of locks of format 1 or 2");
    }
  }

  void check(MessageCheck check) {
    check.term("term", term);
    check.count("version", version);
    check.range("clock", clockNanos, 0, MAX_CLOCK_NANOS);
    check.stamp("reserved", reserved);
    check.range("bytes", bytes(), 0, maxBytes());
    for (LockEntry entry : entries) {
      check.term("token", entry.token().term());
      check.count("token", entry.token().birth());
      check.count("number", entry.number());
    }
  }
}
