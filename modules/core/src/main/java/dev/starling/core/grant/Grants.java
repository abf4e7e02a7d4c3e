package dev.starling.core.grant;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What one restricted leaf may do. Immutable. */
public final class Grants {
  /** Stands for the part of the leaf's name before the {@code @}. */
  public static final String NAME = "{name}";

  public static final int MAX_WORD_CHARACTERS = 1_000;

  public static final String NO_CALLS =
      "not allowed: a restricted leaf cannot call other nodes; send a message, or let a base call it";

  private static final long DEFAULT_QUOTA_BYTES = 1 << 20;
  private static final Pattern SIZE = Pattern.compile("(\\d{1,9})(?:([kmg])i?)?b?");
  private static final Pattern PART_OF_SEGMENT = Pattern.compile("[^/]\\{name}|\\{name}[^/@]");

  /** What a leaf assumes until a base has told it its grants. The base decides in any case. */
  public static final Grants UNKNOWN =
      of(
          "",
          List.of(
              "to:*@*",
              "publish:*",
              "subscribe:*",
              "tag:*",
              "write:entities/*",
              "write:waypoints/*",
              "write:maps/*/*",
              "write:sets/*/*"));

  /** The kinds of shared data that can be granted. */
  public enum Kind {
    ENTITIES,
    WAYPOINTS,
    MAPS,
    SETS
  }

  /**
   * Keys that the leaf may read.
   *
   * @param collection the name of a map or set; empty for the other kinds
   * @param word the grant as it was written
   */
  public record Keys(Kind kind, Glob collection, Glob key, boolean writable, String word) {
    /** Returns whether these keys differ for each leaf. */
    public boolean isNamed() {
      return word.contains(NAME);
    }
  }

  private final List<String> words;
  private final List<Glob> receivers = new ArrayList<>();
  private final List<Glob> published = new ArrayList<>();
  private final List<Glob> subscribed = new ArrayList<>();
  private final List<Glob> tags = new ArrayList<>();
  private final List<Keys> keys = new ArrayList<>();
  private long quotaBytes = -1;

  private Grants(List<String> words) {
    this.words = List.copyOf(words);
  }

  /**
   * Reads the grants of a node, such as {@code write:entities/{name}}.
   *
   * @throws IllegalArgumentException if a word is no grant; the message says what is accepted
   */
  public static Grants of(String node, List<String> words) {
    String name = node.split("@", 2)[0];
    Grants grants = new Grants(words);
    for (String word : words) {
      // A name of several segments would reach into the keys of another leaf.
      if (!name.contains("/") || !word.contains(NAME)) {
        grants.add(word, name);
      }
    }
    return grants;
  }

  /** Reads the grants that a base has told, without those that only a later release knows. */
  public static Grants readable(String node, List<String> words) {
    return of(node, words.stream().filter(Grants::isGrant).toList());
  }

  private static boolean isGrant(String word) {
    try {
      of("", List.of(word));
      return true;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private void add(String word, String name) {
    int colon = word.indexOf(':');
    String pattern = word.substring(colon + 1);
    if (pattern.isEmpty() || word.length() > MAX_WORD_CHARACTERS) {
      throw unusable(word, "a pattern of up to 1,000 characters after the colon, without a blank");
    } else if (PART_OF_SEGMENT.matcher(pattern).find() || pattern.replace(NAME, "").contains("{")) {
      throw unusable(word, "{name} as a whole segment, as in jobs/{name}/*, and no other braces");
    }
    switch (word.substring(0, colon + 1).toLowerCase(Locale.ROOT)) {
      case "to:" -> {
        if (!pattern.matches("[^@]+@[^@]+")) {
          throw unusable(word, "name@host, with * for any characters, such as to:base@*");
        }
        receivers.add(Glob.of(canonical(pattern), name));
      }
      case "publish:" -> published.add(Glob.of(pattern, name));
      case "subscribe:" -> subscribed.add(Glob.of(pattern, name));
      case "tag:" -> tags.add(Glob.of(pattern, name));
      case "read:" -> keys.add(readKeys(word, pattern, name, false));
      case "write:" -> keys.add(readKeys(word, pattern, name, true));
      case "quota:" -> quotaBytes = Math.max(quotaBytes, readSize(word, pattern));
      default ->
          throw unusable(
              word, "to:, publish:, subscribe:, tag:, read: or write: with a pattern, and quota:");
    }
  }

  private static Keys readKeys(String word, String pattern, String name, boolean writable) {
    for (Kind kind : Kind.values()) {
      int count = kind == Kind.MAPS || kind == Kind.SETS ? 3 : 2;
      List<String> parts = List.of(pattern.split("/", count));
      if (parts.get(0).equalsIgnoreCase(kind.name())
          && parts.size() == count
          && !parts.contains("")) {
        return new Keys(
            kind,
            Glob.of(count == 3 ? parts.get(1) : "", name),
            Glob.of(parts.get(count - 1), name),
            writable,
            word);
      }
    }
    throw unusable(
        word,
        "entities/ID, waypoints/ID, maps/NAME/KEY or sets/NAME/ELEMENT, such as maps/limits/*");
  }

  private static long readSize(String word, String text) {
    Matcher size = SIZE.matcher(text.toLowerCase(Locale.ROOT));
    if (!size.matches()) {
      throw unusable(word, "a whole number of bytes, or with k, m or g, such as quota:4m");
    }
    String unit = size.group(2);
    return Long.parseLong(size.group(1)) << (unit == null ? 0 : 10 * (1 + "kmg".indexOf(unit)));
  }

  private static IllegalArgumentException unusable(String word, String accepted) {
    return new IllegalArgumentException(
        "\"" + word + "\" is no grant of a restricted leaf; accepted: " + accepted);
  }

  /** Returns a node name with its host in lower case. One certificate proves all spellings. */
  public static String canonical(String node) {
    int at = node.indexOf('@');
    return at < 0
        ? node + "@"
        : node.substring(0, at) + node.substring(at).toLowerCase(Locale.ROOT);
  }

  /** Returns the grants as they were written. */
  public List<String> words() {
    return words;
  }

  public boolean maySendTo(String node) {
    return anyMatches(receivers, canonical(node));
  }

  /** Returns false if the leaf may send to no node that matches a pattern with {@code *}. */
  public boolean maySendToSome(String nodes) {
    return receivers.stream().anyMatch(Glob.ofNodes(nodes)::overlaps);
  }

  public boolean mayPublish(String topic) {
    return anyMatches(published, topic);
  }

  public boolean maySubscribe(String topic) {
    return anyMatches(subscribed, topic);
  }

  public boolean mayTag(String key) {
    return anyMatches(tags, key);
  }

  /** Returns the patterns of the topics to which the leaf may publish. */
  public List<Glob> published() {
    return List.copyOf(published);
  }

  /** Says that this leaf lacks a grant such as {@code tag:zone}, and where to add it. */
  public static String lacking(String grant) {
    return "this node is a restricted leaf without the grant "
        + grant
        + "; add that to the rights of its bases";
  }

  /** Returns the grants for shared data. */
  public List<Keys> keys() {
    return List.copyOf(keys);
  }

  /** Returns the limit for each part of what the leaf may write: the largest one granted. */
  public long quotaBytes() {
    return quotaBytes < 0 ? DEFAULT_QUOTA_BYTES : quotaBytes;
  }

  private static boolean anyMatches(List<Glob> patterns, String text) {
    for (Glob pattern : patterns) {
      if (pattern.matches(text)) {
        return true;
      }
    }
    return false;
  }
}
