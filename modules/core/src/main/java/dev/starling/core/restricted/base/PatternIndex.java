package dev.starling.core.restricted.base;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.restricted.KeyPattern;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * Finds the regions of a key without trying all patterns. It is a tree of the literal parts of the
 * patterns. The first part alone would not do: where {@code {name}} follows a star, each leaf has a
 * pattern of its own, and all begin alike.
 */
final class PatternIndex {
  private final Map<OverlayKind, Node> roots = new EnumMap<>(OverlayKind.class);

  private static final class Node {
    final List<Region> regions = new ArrayList<>(1);
    final Map<String, Node> children = new HashMap<>();

    /** The lengths of the parts that lead or have led to children. */
    final BitSet lengths = new BitSet(0);
  }

  void add(Region region) {
    Node node = rootOf(region.pattern());
    for (String part : pathOf(region.pattern())) {
      node.lengths.set(part.length());
      node = node.children.computeIfAbsent(part, none -> new Node());
    }
    node.regions.add(region);
  }

  void remove(Region region) {
    remove(rootOf(region.pattern()), pathOf(region.pattern()).iterator(), region);
  }

  /** Returns whether the node is empty afterwards. */
  private static boolean remove(Node node, Iterator<String> path, Region region) {
    if (path.hasNext()) {
      node.children.computeIfPresent(
          path.next(), (part, child) -> remove(child, path, region) ? null : child);
    } else {
      node.regions.remove(region);
    }
    return node.regions.isEmpty() && node.children.isEmpty();
  }

  /** Returns the regions that have this pattern, whatever they leave out of it. */
  List<Region> withPattern(KeyPattern pattern) {
    Node node = rootOf(pattern);
    for (String part : pathOf(pattern)) {
      node = node.children.get(part);
      if (node == null) {
        return List.of();
      }
    }
    return node.regions.stream().filter(region -> region.pattern().equals(pattern)).toList();
  }

  private Node rootOf(KeyPattern pattern) {
    return roots.computeIfAbsent(pattern.prefix().kind(), none -> new Node());
  }

  private static List<String> pathOf(KeyPattern pattern) {
    List<String> parts = new ArrayList<>(pattern.idParts());
    parts.subList(1, parts.size()).removeIf(String::isEmpty);
    return parts;
  }

  List<Region> regionsOf(OverlayKey key) {
    List<Region> found = new ArrayList<>(2);
    Node root = roots.get(key.kind());
    if (root != null) {
      collect(root, key, 0, 0, found);
    }
    return found;
  }

  /** Follows the parts that begin in the id between {@code first} and {@code last}. */
  private static void collect(Node node, OverlayKey key, int first, int last, List<Region> found) {
    for (Region region : node.regions) {
      if (region.includes(key)) {
        found.add(region);
      }
    }
    String id = key.id();
    for (int length = node.lengths.previousSetBit(id.length() - first);
        length >= 0;
        length = node.lengths.previousSetBit(length - 1)) {
      for (int at = first; at <= Math.min(last, id.length() - length); at++) {
        String part = id.substring(at, at + length);
        Node child = node.children.get(part);
        if (child != null && id.indexOf(part, first) == at) {
          collect(child, key, at + length, id.length(), found);
        }
      }
    }
  }
}
