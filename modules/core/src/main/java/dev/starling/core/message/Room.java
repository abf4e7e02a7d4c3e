package dev.starling.core.message;

/**
 * By how many bytes each part of a restricted leaf's writable keys may grow. Each part has the
 * whole quota. Otherwise one vehicle that fills a common map would stop the writes of all others.
 */
public record Room(long namedBytes, long commonBytes) {
  public static final Room NONE = of(0);

  /** The keys that count together. */
  public enum Part {
    /** Those under a grant with {@code {name}}. */
    NAMED,
    COMMON
  }

  /** Returns the same room for both parts. */
  public static Room of(long bytes) {
    return new Room(bytes, bytes);
  }

  public long bytes(Part part) {
    return part == Part.NAMED ? namedBytes : commonBytes;
  }

  /** Returns what is left after one part has grown, or shrunk by a negative number. */
  public Room minus(Part part, long bytes) {
    return part == Part.NAMED
        ? new Room(namedBytes - bytes, commonBytes)
        : new Room(namedBytes, commonBytes - bytes);
  }

  void check(MessageCheck check) {
    check.count("room", namedBytes);
    check.count("room", commonBytes);
  }
}
