package dev.starling.core.grant;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the patterns that match the name of a node, without looking at the others. Immutable.
 *
 * <p>The stars divide a pattern into literal pieces, and these form a tree. A search looks up
 * pieces of the name in that tree, so it does not matter where a pattern names its vehicle: in the
 * name, in the host, or between two stars.
 *
 * @param <T> what has a pattern of the form {@code name@host}
 */
public final class NodePatterns<T> {
  private record Entry<T>(int position, int lineBreaks, T value, @Nullable Entry<T> next) {}

  /** The patterns that are the same up to one of their stars. */
  private static final class Branch<T> {
    /** By the piece before the next star. */
    final Map<String, Branch<T>> inner = new HashMap<>(2);

    /** By the piece with which they end. */
    final Map<String, Entry<T>> last = new HashMap<>(2);

    final BitSet innerLengths = new BitSet();
    final BitSet lastLengths = new BitSet();
  }

  private final Branch<T> root = new Branch<>();

  public NodePatterns(List<T> values, Function<T, String> patternOf) {
    int position = 0;
    for (T value : values) {
      String pattern = comparable(patternOf.apply(value));
      Branch<T> branch = root;
      int from = 0;
      for (int star = pattern.indexOf('*'); star >= 0; star = pattern.indexOf('*', from)) {
        if (star > from || from == 0) {
          branch.innerLengths.set(star - from);
          branch =
              branch.inner.computeIfAbsent(pattern.substring(from, star), it -> new Branch<>());
        }
        from = star + 1;
      }
      String end = pattern.substring(from);
      branch.lastLengths.set(end.length());
      branch.last.put(
          end, new Entry<>(position++, lineBreaks(pattern), value, branch.last.get(end)));
    }
  }

  /** Returns the values whose patterns match a name, in their original order. */
  public List<T> matching(String node) {
    String name = comparable(node);
    List<Entry<T>> found = new ArrayList<>(2);
    addAll(root.last.get(name), found);
    descend(root, name, 0, 0, found);
    found.sort(Comparator.comparingInt(Entry::position));
    int lineBreaks = lineBreaks(name);
    List<T> values = new ArrayList<>(found.size());
    for (Entry<T> entry : found) {
      if (entry.lineBreaks == lineBreaks) {
        values.add(entry.value);
      }
    }
    return values;
  }

  /** Follows the inner pieces that begin between two positions of a name. */
  private void descend(Branch<T> branch, String name, int from, int to, List<Entry<T>> found) {
    BitSet lengths = branch.innerLengths;
    for (int length = lengths.nextSetBit(0); length >= 0; length = lengths.nextSetBit(length + 1)) {
      for (int at = from; at <= to && at + length <= name.length(); at++) {
        String piece = name.substring(at, at + length);
        Branch<T> next = branch.inner.get(piece);
        // The first occurrence leaves the most for the rest, so no branch is searched twice.
        if (next != null && name.indexOf(piece, from) == at) {
          addEnds(next, name, name.length() - at - length, found);
          descend(next, name, at + length, name.length(), found);
        }
      }
    }
  }

  private void addEnds(Branch<T> branch, String name, int longest, List<Entry<T>> found) {
    for (int length = branch.lastLengths.previousSetBit(longest);
        length >= 0;
        length = branch.lastLengths.previousSetBit(length - 1)) {
      addAll(branch.last.get(name.substring(name.length() - length)), found);
    }
  }

  private void addAll(@Nullable Entry<T> first, List<Entry<T>> found) {
    for (Entry<T> entry = first; entry != null; entry = entry.next) {
      found.add(entry);
    }
  }

  /**
   * Certificates are valid for a host in upper and lower case, and simulated nodes have no host. A
   * second {@code @} becomes a character that no piece has, so that it cannot pass for the first.
   */
  private static String comparable(String node) {
    int at = node.indexOf('@');
    if (at < 0) {
      return node + "@";
    }
    char[] text = node.toCharArray();
    for (int i = at + 1; i < text.length; i++) {
      if (text[i] >= '@' && text[i] <= 'Z') {
        text[i] = text[i] == '@' ? '*' : Character.toLowerCase(text[i]);
      }
    }
    return new String(text);
  }

  /** A star stands for no line break, so a name must have just those of the pattern. */
  private static int lineBreaks(String text) {
    int count = 0;
    for (int i = 0; i < text.length(); i++) {
      switch (text.charAt(i)) {
        case '\n', '\r', 0x85, 0x2028, 0x2029 -> count++;
        default -> {}
      }
    }
    return count;
  }
}
