package dev.starling.core.api;

import dev.starling.core.grant.Grants;
import dev.starling.core.grant.RightsAccess;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The rights of nodes, by patterns for their names. A node has the rights of all patterns that
 * match its name; if none does, it has no right. Immutable.
 *
 * <pre>{@code
 * Rights rights =
 *     Rights.NONE
 *         .grant("app-*@10.0.0.*", Right.values())
 *         .grantSendOwn("sensor-*@*");
 * }</pre>
 */
public final class Rights {
  /** No node has any right. */
  public static final Rights NONE = new Rights(List.of(), Unlisted.UNSAID);

  /** All nodes have all rights. */
  public static final Rights ALL = NONE.grant("*@*", Right.values());

  private static final String ALL_RIGHTS = "all";
  private static final String SEND_OWN = "send-own";
  private static final int MAX_GRANTS = 10_000;
  private static final int MAX_LINE_CHARACTERS = 1_000;
  private static final Pattern COMMENT = Pattern.compile("(?s)(^|\\h)#.*");

  /** A host ends at a separator, but the name before it may contain one. */
  private static final Pattern NODES = Pattern.compile("[^\\s\\h@]*+@[^\\s\\h,=]*|[^\\s\\h]+");

  private static final Pattern WORD = Pattern.compile("[^\\s\\h,=\\[\\]\"']+");

  private static final Pattern RESTRICTED = Pattern.compile("(?i)restricted:?");
  private static final Pattern UNLISTED =
      Pattern.compile("(?i)\\h*[\"']?unlisted\\b[\"']?:?([^@]*)");

  /** Keys and topics may contain what separates rights, so only blanks and commas end a grant. */
  private static final Pattern GRANT =
      Pattern.compile("[^\\s\\h,=\\[\\]\"'](?:[^\\s\\h,]*[^\\s\\h,\\]\"'])?");

  static {
    RightsAccess.grant(rights -> ((Rights) rights).access);
  }

  private final Access access = new Access();
  private final List<Grant> grants;
  private final List<Grant> restrictions;
  private final Unlisted unlisted;

  /** What a file says about the nodes that no pattern matches. */
  private enum Unlisted {
    UNSAID,
    ALLOW,
    REFUSE;

    Unlisted and(String word) {
      if (!word.equalsIgnoreCase("refuse") && !word.equalsIgnoreCase("allow")) {
        throw new IllegalArgumentException("accepted after \"unlisted\": refuse, allow");
      }
      Unlisted said = word.equalsIgnoreCase("refuse") ? REFUSE : ALLOW;
      if (this != UNSAID && this != said) {
        throw new IllegalArgumentException(
            "\"unlisted refuse\" and \"unlisted allow\" contradict each other; keep one");
      }
      return said;
    }
  }

  private Rights(List<Grant> grants, Unlisted unlisted) {
    this.grants = grants;
    this.restrictions = grants.stream().filter(grant -> grant.words != null).toList();
    this.unlisted = unlisted;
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
    return with(Grant.of(nodes, granted, granted.contains(Right.SEND)));
  }

  /**
   * Adds {@link Right#SEND} without permission to relay. A relay can name any sender, so grant this
   * to nodes that may only speak for themselves. In a file, it is {@code send-own}.
   *
   * @throws IllegalArgumentException if {@code nodes} is no pattern, see {@link #grant}
   */
  public Rights grantSendOwn(String nodes) {
    return with(Grant.of(nodes, EnumSet.of(Right.SEND), false));
  }

  /**
   * Makes nodes restricted leaves, and adds grants to them. They lose all rights that other
   * patterns give them. In a file, it is {@code restricted}, followed by the grants.
   *
   * @param grants as in a file, one in each argument, such as {@code "to:base@*"} or {@code
   *     "write:entities/{name}"}
   * @throws IllegalArgumentException if {@code nodes} is no pattern, or a grant has another form
   */
  public Rights restrict(String nodes, String... grants) {
    return with(Grant.restricting(nodes, List.of(grants)));
  }

  /**
   * Refuses the nodes that no pattern matches, which otherwise read all shared data. In a file, it
   * is the line {@code unlisted refuse}.
   */
  public Rights refuseUnlisted() {
    return new Rights(grants, Unlisted.REFUSE);
  }

  private Rights with(Grant grant) {
    List<Grant> more = new ArrayList<>(grants);
    more.add(grant);
    return new Rights(List.copyOf(more), unlisted);
  }

  /**
   * Reads one grant from each line: a pattern, and the names of rights, {@code send-own} or {@code
   * all} in any case, separated by blanks or commas. In place of rights, a line can have the word
   * {@code restricted} and the {@linkplain #restrict grants of a restricted leaf}. The line {@code
   * unlisted refuse} {@linkplain #refuseUnlisted refuses all other names}, and {@code unlisted
   * allow} states the default. Ignores empty lines, and what follows a {@code #}.
   *
   * @throws IllegalArgumentException if a line has another form or more than 1,000 characters
   *     before its comment, or if there are more than 10,000 grants; the message names the line
   */
  public static Rights parse(String text) {
    List<Grant> grants = new ArrayList<>();
    Unlisted said = Unlisted.UNSAID;
    int number = 0;
    for (String line : text.replace("\uFEFF", "").lines().toList()) {
      number++;
      String content = COMMENT.matcher(line).replaceFirst("");
      Matcher nodes = NODES.matcher(content);
      if (!nodes.find()) {
        continue;
      }
      try {
        if (content.length() > MAX_LINE_CHARACTERS || grants.size() == MAX_GRANTS) {
          throw new IllegalArgumentException(
              "too much text; accepted: %s grants of %s characters"
                  .formatted(MAX_GRANTS, MAX_LINE_CHARACTERS));
        }
        String rest = content.substring(nodes.end());
        Matcher unlisted = UNLISTED.matcher(content);
        if (!unlisted.matches()) {
          grants.add(read(pattern(nodes.group()), rest));
        } else {
          said = said.and(String.join(" ", words(WORD, unlisted.group(1))));
        }
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException("line " + number + ": " + e.getMessage(), e);
      }
    }
    return grants.isEmpty() && said == Unlisted.UNSAID
        ? NONE
        : new Rights(List.copyOf(grants), said);
  }

  private static List<String> words(Pattern word, String text) {
    return word.matcher(text).results().map(MatchResult::group).toList();
  }

  /** Removes quotes and a colon at the end, which would keep a pattern from matching any host. */
  private static String pattern(String word) {
    return word.replaceFirst("(@[^:]+):$", "$1").replaceFirst("^([\"'])(.*)\\1$", "$2");
  }

  private static Grant read(String nodes, String list) {
    List<String> scoped = new ArrayList<>(words(GRANT, list));
    if (scoped.removeIf(RESTRICTED.asMatchPredicate())) {
      return Grant.restricting(nodes, scoped);
    }
    boolean relays = false;
    Set<Right> rights = EnumSet.noneOf(Right.class);
    for (String word : words(WORD, list)) {
      if (word.equalsIgnoreCase(SEND_OWN)) {
        rights.add(Right.SEND);
        continue;
      }
      List<Right> named =
          Arrays.stream(Right.values())
              .filter(
                  right -> word.equalsIgnoreCase(right.text()) || word.equalsIgnoreCase(ALL_RIGHTS))
              .toList();
      if (named.isEmpty()) {
        throw new IllegalArgumentException(
            "\""
                + word
                + "\" is no right; accepted: "
                + ALL_RIGHTS
                + ", "
                + names()
                + ", "
                + SEND_OWN
                + (word.contains(":") ? "; grants need the word restricted in their line" : ""));
      }
      rights.addAll(named);
      relays |= named.contains(Right.SEND);
    }
    return Grant.of(nodes, rights, relays);
  }

  private static String names() {
    return Arrays.stream(Right.values()).map(Right::text).collect(Collectors.joining(", "));
  }

  /** Returns the rights of a node. A restricted leaf has none. */
  public Set<Right> of(String node) {
    if (this == ALL) {
      return grants.get(0).rights;
    } else if (access.isRestricted(node)) {
      return Set.of();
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

  /** Returns whether a node may pass on the messages, links and tags of other nodes. */
  public boolean mayRelay(String node) {
    return this == ALL
        || (!access.isRestricted(node)
            && grants.stream().anyMatch(grant -> grant.relays && grant.matches(node)));
  }

  private final class Access extends RightsAccess<Rights> {
    @Override
    public boolean mayBeBaseOf(String node, String leaf) {
      List<Grant> ofBases =
          grants.stream()
              .filter(
                  it ->
                      it.relays
                          || it.rights.contains(Right.WRITE)
                          || it.rights.contains(Right.LEAD))
              .toList();
      return mayRelay(node)
          || allows(node, Right.WRITE)
          || allows(node, Right.LEAD)
          || ofBases.stream().allMatch(grant -> grant.matches(leaf))
          || (allows(node, Right.SEND) && !isRestricted(leaf) && isNamedApart(node, leaf));
    }

    /** Whether only literal names match a node, such as a gateway, and only wildcards the leaf. */
    private boolean isNamedApart(String node, String leaf) {
      return grants.stream().anyMatch(grant -> grant.matches(leaf))
          && grants.stream()
              .noneMatch(grant -> grant.matches(grant.hasLiteralName() ? leaf : node));
    }

    @Override
    public boolean isRestricted(String node) {
      return hasRestricted() && restrictions.stream().anyMatch(grant -> grant.matches(node));
    }

    @Override
    public boolean hasRestricted() {
      return !restrictions.isEmpty();
    }

    @Override
    public List<String> grantsOf(String node) {
      return restrictions.stream()
          .filter(grant -> grant.matches(node))
          .flatMap(grant -> Objects.requireNonNull(grant.words).stream())
          .distinct()
          .toList();
    }

    @Override
    public Rights appliedBy(String node) {
      return isRestricted(node) && onlyRestricts()
          ? Rights.this.grant("*@*", Right.values())
          : Rights.this;
    }

    @Override
    public boolean onlyRestricts() {
      return hasRestricted() && grants.stream().allMatch(grant -> grant.rights.isEmpty());
    }

    @Override
    public boolean refusesUnlisted() {
      return unlisted == Unlisted.REFUSE;
    }

    @Override
    public boolean saysUnlistedAllow() {
      return unlisted == Unlisted.ALLOW;
    }

    @Override
    public boolean hasRules() {
      return !grants.isEmpty();
    }

    @Override
    public List<String> allGrants() {
      return restrictions.stream()
          .flatMap(grant -> Objects.requireNonNull(grant.words).stream())
          .toList();
    }

    @Override
    public boolean refuses(String node) {
      return refusesUnlisted() && grants.stream().noneMatch(grant -> grant.matches(node));
    }
  }

  /** The rights of the nodes with matching names. Only a restricting one has words. */
  private record Grant(
      Pattern name, Pattern host, Set<Right> rights, boolean relays, @Nullable List<String> words) {
    static Grant restricting(String nodes, List<String> words) {
      Grant names = of(nodes, Set.of(), false);
      if (nodes.lastIndexOf('*') > nodes.indexOf('@')
          && words.stream().anyMatch(word -> word.contains(Grants.NAME))) {
        throw new IllegalArgumentException(
            "{name} needs a pattern with one literal host, such as truck*@fleet; with \""
                + nodes
                + "\", nodes on different hosts would share a name");
      }
      return new Grant(names.name, names.host, Set.of(), false, Grants.of("", words).words());
    }

    static Grant of(String nodes, Set<Right> rights, boolean relays) {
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
          Collections.unmodifiableSet(rights),
          relays,
          null);
    }

    private static String regex(String pattern) {
      return Arrays.stream(pattern.split("\\*", -1))
          .map(Pattern::quote)
          .collect(Collectors.joining(".*"));
    }

    boolean hasLiteralName() {
      return !name.pattern().contains("*");
    }

    /** Simulated nodes have names without a host. */
    boolean matches(String node) {
      String[] parts = node.split("@", 2);
      return name.matcher(parts[0]).matches()
          && host.matcher(parts.length < 2 ? "" : parts[1]).matches();
    }
  }
}
