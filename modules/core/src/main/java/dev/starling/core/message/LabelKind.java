package dev.starling.core.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Map;
import java.util.TreeMap;

/** What a label of a process means. Each kind has names and limits of its own. */
public enum LabelKind {
  /** A tag of the user. */
  TAG("tag", "key", 64),
  /** A topic that the process subscribes to. */
  TOPIC("topic", "name", 1_024);

  public static final int MAX_NAME_BYTES = 255;
  public static final int MAX_VALUE_BYTES = 1_024;

  /** Maximum size of all names and values of one kind and one process. */
  public static final int MAX_TOTAL_BYTES = 32 << 10;

  private final String noun;
  private final String key;
  private final int maxCount;

  LabelKind(String noun, String key, int maxCount) {
    this.noun = noun;
    this.key = key;
    this.maxCount = maxCount;
  }

  /**
   * Checks all labels of this kind that one process has.
   *
   * @throws IllegalArgumentException if one is not usable, or together they exceed a limit
   */
  public void check(Map<String, String> labels) {
    long bytes = 0;
    for (Map.Entry<String, String> label : labels.entrySet()) {
      bytes += size(key, label.getKey(), 1, MAX_NAME_BYTES);
      bytes += size("value of \"" + label.getKey() + "\"", label.getValue(), 0, MAX_VALUE_BYTES);
    }
    if (labels.size() > maxCount) {
      throw new IllegalArgumentException(
          noun + ": a node has at most " + maxCount + " " + noun + "s");
    }
    if (bytes > MAX_TOTAL_BYTES) {
      throw new IllegalArgumentException(
          noun + ": the " + noun + "s of a node would have " + bytes + " bytes; accepted: 32 KiB");
    }
  }

  /** Returns a copy of labels of this kind with one more, after a {@link #check}. */
  public Map<String, String> adding(Map<String, String> labels, String name, String value) {
    Map<String, String> more = new TreeMap<>(labels);
    more.put(name, value);
    check(more);
    return more;
  }

  private int size(String part, String text, int least, int most) {
    if (text.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE)) {
      throw new IllegalArgumentException(
          noun + ": the " + part + " has half of a surrogate pair; accepted: Unicode text");
    }
    int bytes = text.getBytes(UTF_8).length;
    if (bytes < least || bytes > most) {
      throw new IllegalArgumentException(
          noun + ": the " + part + " has " + bytes + " bytes; accepted: " + least + " to " + most);
    }
    return bytes;
  }
}
