package dev.starling.core.api;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The rights of nodes, by patterns for their names. A node has the rights of all patterns that
 * match its name; if none does, it has no right. Immutable.
 *
 * <pre>{@code
 * Rights rights =
 *     Rights.NONE
 *         .grant("app-*@10.0.0.*", Right.values())
 *         .grant("sensor-*@*", Right.SEND);
 * }</pre>
 */
public final class Rights {
  /** No node has any right. */
  public static final Rights NONE = new Rights(List.of());

  /** All nodes have all rights. */
  public static final Rights ALL = NONE.grant("*@*", Right.values());

  private static final String ALL_RIGHTS = "all";

  private final List<Grant> grants;

  private Rights(List<Grant> grants) {
    this.grants = grants;
  }

  /**
   * Adds rights.
   *
   * @param nodes a node name, in which each {@code *} stands for any characters of the name or of
   *     the host
   * @throws IllegalArgumentException if {@code nodes} is no such pattern
   */
  public Rights grant(String nodes, Right... rights) {
    Set<Right> granted = EnumSet.noneOf(Right.class);
    Collections.addAll(granted, rights);
    List<Grant> more = new ArrayList<>(grants);
    more.add(Grant.of(nodes, Collections.unmodifiableSet(granted)));
    return new Rights(List.copyOf(more));
  }

  /**
   * Reads one grant from each line: a pattern, and the names of rights or {@code all}, separated by
   * blanks. Ignores empty lines, and what follows a {@code #}.
   *
   * @throws IllegalArgumentException if a line has another form; the message says which one
   */
  public static Rights parse(String text) {
    Rights parsed = NONE;
    int number = 0;
    for (String line : text.lines().toList()) {
      number++;
      String[] words = line.replaceFirst("(^|\\s)#.*", "").strip().split("\\s+");
      if (!words[0].isEmpty()) {
        try {
          parsed = parsed.grant(words[0], read(words));
        } catch (IllegalArgumentException e) {
          throw new IllegalArgumentException("line " + number + ": " + e.getMessage(), e);
        }
      }
    }
    return parsed;
  }

  private static Right[] read(String[] words) {
    Set<Right> rights = EnumSet.noneOf(Right.class);
    for (int i = 1; i < words.length; i++) {
      String word = words[i];
      List<Right> named =
          Arrays.stream(Right.values())
              .filter(right -> word.equals(right.text()) || word.equals(ALL_RIGHTS))
              .toList();
      if (named.isEmpty()) {
        throw new IllegalArgumentException(
            "\"" + word + "\" is no right; accepted: " + ALL_RIGHTS + ", " + names());
      }
      rights.addAll(named);
    }
    return rights.toArray(Right[]::new);
  }

  private static String names() {
    return Arrays.stream(Right.values()).map(Right::text).collect(Collectors.joining(", "));
  }

  /** Returns the rights of a node. */
  public Set<Right> of(String node) {
    if (this == ALL) {
      return grants.get(0).rights;
    }
    Set<Right> rights = EnumSet.noneOf(Right.class);
    for (Grant grant : grants) {
      if (grant.matches(node)) {
        rights.addAll(grant.rights);
      }
    }
    return Collections.unmodifiableSet(rights);
  }

  /** Returns whether a node has a right. */
  public boolean allows(String node, Right right) {
    return of(node).contains(right);
  }

  /** The rights of the nodes with matching names. */
  private record Grant(Pattern name, Pattern host, Set<Right> rights) {
    static Grant of(String nodes, Set<Right> rights) {
      int at = nodes.indexOf('@');
      if (at <= 0 || at == nodes.length() - 1 || at != nodes.lastIndexOf('@')) {
        throw new IllegalArgumentException(
            "\""
                + nodes
                + "\" matches no node name; accepted: name@host, with * for any characters, such as"
                + " sensor-*@*");
      }
      // Certificates are valid for a host in upper and lower case, too.
      return new Grant(
          Pattern.compile(regex(nodes.substring(0, at))),
          Pattern.compile(regex(nodes.substring(at + 1)), Pattern.CASE_INSENSITIVE),
          rights);
    }

    private static String regex(String pattern) {
      return Arrays.stream(pattern.split("\\*", -1))
          .map(Pattern::quote)
          .collect(Collectors.joining(".*"));
    }

    /** Simulated nodes have names without a host. */
    boolean matches(String node) {
      String[] parts = node.split("@", 2);
      return name.matcher(parts[0]).matches()
          && host.matcher(parts.length < 2 ? "" : parts[1]).matches();
    }
  }
}
