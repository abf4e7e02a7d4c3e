package dev.starling.core.message;

import dev.starling.core.api.Token;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A version of the table of locks, whole or as the change from the version before. Messages, the
 * journal and lease stores all carry its {@link #text}.
 *
 * @param term the term of the commander that has written it; 0 if no lock was ever granted
 * @param version counts the changes in that term
 */
public record LockChanges(long term, long version, boolean whole, List<LockEntry> entries) {
  /** The table of a swarm that has never granted a lock. */
  public static final LockChanges NONE = new LockChanges(0, 0, true, List.of());

  /** The most {@link LockEntry#bytes} in a table. Kubernetes stores 256 KiB of annotations. */
  public static final int MAX_BYTES = 250_000;

  /** The part of that which is for shards. The rest is for locks. */
  public static final int MAX_SHARD_BYTES = 50_000;

  private static final String FORMAT = "1";

  public LockChanges {
    entries = List.copyOf(entries);
  }

  /** Returns whether this version is later than another one. The term counts first. */
  public boolean isAfter(long otherTerm, long otherVersion) {
    return term != otherTerm ? term > otherTerm : version > otherVersion;
  }

  /** Returns this table with the next version applied. The times of other entries stay the same. */
  public LockChanges with(LockChanges next) {
    if (next.whole) {
      return next;
    }
    Map<String, LockEntry> all = new LinkedHashMap<>();
    entries.forEach(entry -> all.put(entry.key(), entry));
    for (LockEntry entry : next.entries) {
      all.compute(entry.key(), (key, before) -> entry.freeMillis() > 0 ? entry : null);
    }
    return new LockChanges(next.term, next.version, whole, List.copyOf(all.values()));
  }

  /** Returns a line of heading, and a line for each entry. Tabs separate the fields. */
  public String text() {
    StringBuilder text = new StringBuilder();
    line(text, FORMAT, term, version, whole ? "whole" : "change");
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
    require(head.length == 4 && head[0].equals(FORMAT) && lines[lines.length - 1].isEmpty());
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
        Long.parseLong(head[1]), Long.parseLong(head[2]), head[3].equals("whole"), entries);
  }

  private static void require(boolean condition) {
    if (!condition) {
      throw new IllegalArgumentException("not a table of locks of format " + FORMAT);
    }
  }

  void check(MessageCheck check) {
    check.term("term", term);
    check.count("version", version);
    check.range("bytes", entries.stream().mapToLong(LockEntry::bytes).sum(), 0, MAX_BYTES);
    for (LockEntry entry : entries) {
      check.term("token", entry.token().term());
      check.count("token", entry.token().birth());
      check.count("number", entry.number());
    }
  }
}
