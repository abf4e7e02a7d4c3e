package dev.starling.core.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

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
      bytes += size(null, label.getKey(), 1, MAX_NAME_BYTES);
      bytes += size(label.getKey(), label.getValue(), 0, MAX_VALUE_BYTES);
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

  /** Measures the value of the label {@code valueOf}, or a name if that is null. */
  private int size(@Nullable String valueOf, String text, int least, int most) {
    int bytes = hasHalfAPair(text) ? -1 : text.getBytes(UTF_8).length;
    if (bytes >= least && bytes <= most) {
      return bytes;
    }
    String part = valueOf == null ? key : "value of \"" + valueOf + "\"";
    String fault =
        bytes < 0
            ? "half of a surrogate pair; accepted: Unicode text"
            : bytes + " bytes; accepted: " + least + " to " + most;
    throw new IllegalArgumentException(noun + ": the " + part + " has " + fault);
  }

  private static boolean hasHalfAPair(String text) {
    for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
      if (Character.getType(text.codePointAt(i)) == Character.SURROGATE) {
        return true;
      }
    }
    return false;
  }
}
