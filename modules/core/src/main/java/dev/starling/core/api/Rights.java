package dev.starling.core.api;

import dev.starling.core.grant.Grants;
import dev.starling.core.grant.NodePatterns;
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
  public static final Rights NONE = new Rights(null, Unlisted.UNSAID, null);

  /** All nodes have all rights. */
  public static final Rights ALL = NONE.grant("*@*", Right.values());

  private static final String ALL_RIGHTS = "all";
  private static final String SEND_OWN = "send-own";
  private static final String REFUSE = "refuse";
  private static final int MAX_GRANTS = 100_000;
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
  private final @Nullable Line last;
  private final Unlisted unlisted;

  /** The node that applies these rights, if it has to ignore a line that refuses it. */
  private final @Nullable String spared;

  /** Made at the first use, because a program may add thousands of lines one by one. */
  private volatile @Nullable Index index;

  /** Rights share their lines with those from which they were made. */
  private record Line(Grant grant, @Nullable Line previous) {}

  private static final class Index {
    final List<Grant> grants = new ArrayList<>();
    final NodePatterns<Grant> patterns;

    /**
     * Kept apart, so that a refused leaf stays restricted and keeps its grants. Under other grants
     * it would erase its keys, and as a full replica it would hold up removals.
     */
    final List<String> refusals = new ArrayList<>();

    final NodePatterns<String> refused;
    boolean restricts;
    boolean givesRights;
    int linesOfBases;

    Index(@Nullable Line last) {
      for (Line line = last; line != null; line = line.previous) {
        if (line.grant.refuses) {
          refusals.add(line.grant.nodes);
          continue;
        }
        grants.add(line.grant);
        restricts |= line.grant.words != null;
        givesRights |= !line.grant.rights.isEmpty();
        linesOfBases += line.grant.isOfBase() ? 1 : 0;
      }
      Collections.reverse(grants);
      patterns = new NodePatterns<>(grants, Grant::nodes);
      Collections.reverse(refusals);
      refused = new NodePatterns<>(refusals, nodes -> nodes);
    }
  }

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

  private Rights(@Nullable Line last, Unlisted unlisted, @Nullable String spared) {
    this.last = last;
    this.unlisted = unlisted;
    this.spared = spared;
  }

  private Index index() {
    Index made = index;
    if (made == null) {
      made = new Index(last);
      index = made;
    }
    return made;
  }

  private List<Grant> matching(String node) {
    return index().patterns.matching(node);
  }

  private boolean isSuspended(String node) {
    Index lines = index();
    return !lines.refusals.isEmpty()
        && !node.equals(spared)
        && !lines.refused.matching(node).isEmpty();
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
   * patterns give them. In a file, it is {@code restricted}, followed by the grants. All other
   * nodes then {@linkplain #refuseUnlisted refuse unlisted names}, unless the rights were
   * {@linkplain #parse parsed} from a text with the line {@code unlisted allow}.
   *
   * @param grants as in a file, one in each argument, such as {@code "to:base@*"} or {@code
   *     "write:entities/{name}"}
   * @throws IllegalArgumentException if {@code nodes} is no pattern, or a grant has another form
   */
  public Rights restrict(String nodes, String... grants) {
    return with(Grant.restricting(nodes, List.of(grants)));
  }

  /**
   * Keeps nodes out, whatever other patterns grant them. They keep their data, and can be admitted
   * again. A node ignores this for its own name, so all nodes can share their rights. In a file, it
   * is {@code refuse}.
   *
   * @throws IllegalArgumentException if {@code nodes} is no pattern, see {@link #grant}
   */
  public Rights refuse(String nodes) {
    return with(Grant.refusing(nodes));
  }

  /**
   * Refuses the nodes that no pattern matches, which otherwise read all shared data. In a file, it
   * is the line {@code unlisted refuse}.
   */
  public Rights refuseUnlisted() {
    return new Rights(last, Unlisted.REFUSE, spared);
  }

  private Rights with(Grant grant) {
    return new Rights(new Line(grant, last), unlisted, spared);
  }

  /**
   * Reads one grant from each line: a pattern, and the names of rights, {@code send-own} or {@code
   * all} in any case, separated by blanks or commas. In place of rights, a line can have the word
   * {@code restricted} and the {@linkplain #restrict grants of a restricted leaf}, or only the word
   * {@link #refuse refuse}. The line {@code unlisted refuse} {@linkplain #refuseUnlisted refuses
   * all other names}, as any line with {@code restricted} does, and {@code unlisted allow} admits
   * them. Ignores empty lines, and what follows a {@code #}.
   *
   * @throws IllegalArgumentException if a line has another form or more than 1,000 characters
   *     before its comment, or if there are more than 100,000 grants; the message names the line
   */
  public static Rights parse(String text) {
    Line last = null;
    int grants = 0;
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
        if (content.length() > MAX_LINE_CHARACTERS || grants == MAX_GRANTS) {
          throw new IllegalArgumentException(
              "too much text; accepted: %s grants of %s characters"
                  .formatted(MAX_GRANTS, MAX_LINE_CHARACTERS));
        }
        String rest = content.substring(nodes.end());
        Matcher unlisted = UNLISTED.matcher(content);
        if (!unlisted.matches()) {
          last = new Line(read(pattern(nodes.group()), rest), last);
          grants++;
        } else {
          said = said.and(String.join(" ", words(WORD, unlisted.group(1))));
        }
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException("line " + number + ": " + e.getMessage(), e);
      }
    }
    Rights rights = last == null && said == Unlisted.UNSAID ? NONE : new Rights(last, said, null);
    rights.index = new Index(last); // Otherwise the event loop might have to make it.
    return rights;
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
    if (scoped.stream().anyMatch(REFUSE::equalsIgnoreCase)) {
      if (scoped.size() > 1) {
        throw new IllegalArgumentException(
            "\"refuse\" needs a line of its own, which overrides all others: " + nodes + " refuse");
      }
      return Grant.refusing(nodes);
    }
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
                + "; or "
                + REFUSE
                + " alone"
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

  /** Returns the rights of a node. A restricted leaf and a refused node have none. */
  public Set<Right> of(String node) {
    if (this == ALL) {
      return Objects.requireNonNull(last).grant.rights;
    } else if (isSuspended(node)) {
      return Set.of();
    }
    Set<Right> rights = EnumSet.noneOf(Right.class);
    for (Grant grant : matching(node)) {
      if (grant.words != null) {
        return Set.of();
      }
      rights.addAll(grant.rights);
    }
    return Collections.unmodifiableSet(rights);
  }

  /** Returns whether a node has a right. */
  public boolean allows(String node, Right right) {
    return of(node).contains(right);
  }

  /** Returns whether a node may pass on the messages, links and tags of other nodes. */
  public boolean mayRelay(String node) {
    if (this == ALL) {
      return true;
    }
    boolean relays = false;
    for (Grant grant : matching(node)) {
      if (grant.words != null) {
        return false;
      }
      relays |= grant.relays;
    }
    return relays && !isSuspended(node);
  }

  private final class Access extends RightsAccess<Rights> {
    @Override
    public boolean mayBeBaseOf(String node, String leaf) {
      return mayRelay(node)
          || allows(node, Right.WRITE)
          || allows(node, Right.LEAD)
          || matching(leaf).stream().filter(Grant::isOfBase).count() == index().linesOfBases
          || (allows(node, Right.SEND) && !isRestricted(leaf) && isNamedApart(node, leaf));
    }

    /** Whether only literal names match a node, such as a gateway, and only wildcards the leaf. */
    private boolean isNamedApart(String node, String leaf) {
      List<Grant> ofLeaf = matching(leaf);
      return !ofLeaf.isEmpty()
          && ofLeaf.stream().noneMatch(Grant::hasLiteralName)
          && matching(node).stream().allMatch(Grant::hasLiteralName);
    }

    @Override
    public boolean isRestricted(String node) {
      return hasRestricted() && matching(node).stream().anyMatch(grant -> grant.words != null);
    }

    @Override
    public boolean hasRestricted() {
      return Rights.this != ALL && index().restricts;
    }

    @Override
    public List<String> grantsOf(String node) {
      return matching(node).stream()
          .filter(grant -> grant.words != null)
          .flatMap(grant -> Objects.requireNonNull(grant.words).stream())
          .distinct()
          .toList();
    }

    @Override
    public Rights appliedBy(String node) {
      Rights own = Rights.this;
      // A restricted leaf chooses its bases by their addresses, and nobody connects to it.
      Unlisted applied =
          unlisted == Unlisted.UNSAID && isRestricted(node) ? Unlisted.ALLOW : unlisted;
      if (isSuspended(node) || applied != unlisted) {
        own = new Rights(last, applied, isSuspended(node) ? node : spared);
        own.index = index();
      }
      return isRestricted(node) && onlyRestricts() ? own.grant("*@*", Right.values()) : own;
    }

    @Override
    public boolean onlyRestricts() {
      return hasRestricted() && !index().givesRights;
    }

    @Override
    public boolean refusesUnlisted() {
      return unlisted == Unlisted.REFUSE || (unlisted == Unlisted.UNSAID && hasRestricted());
    }

    @Override
    public boolean saysUnlistedAllow() {
      return unlisted == Unlisted.ALLOW;
    }

    @Override
    public boolean hasRules() {
      return !index().grants.isEmpty();
    }

    @Override
    public List<String> allGrants() {
      return index().grants.stream()
          .filter(grant -> grant.words != null)
          .flatMap(grant -> Objects.requireNonNull(grant.words).stream())
          .toList();
    }

    @Override
    public boolean refuses(String node) {
      return isSuspended(node) || (refusesUnlisted() && matching(node).isEmpty());
    }

    @Override
    public boolean suspends(String node) {
      return isSuspended(node);
    }

    @Override
    public List<String> suspensions() {
      return Collections.unmodifiableList(index().refusals);
    }
  }

  /** The rights of the nodes with matching names. Only a restricting one has words. */
  private record Grant(
      String nodes,
      Set<Right> rights,
      boolean relays,
      @Nullable List<String> words,
      boolean refuses) {
    static Grant restricting(String nodes, List<String> words) {
      Grant names = of(nodes, Set.of(), false);
      if (nodes.lastIndexOf('*') > nodes.indexOf('@')
          && words.stream().anyMatch(word -> word.contains(Grants.NAME))) {
        throw new IllegalArgumentException(
            "{name} needs a pattern with one literal host, such as truck*@fleet; with \""
                + nodes
                + "\", nodes on different hosts would share a name");
      }
      return new Grant(names.nodes, Set.of(), false, Grants.of("", words).words(), false);
    }

    static Grant refusing(String nodes) {
      return new Grant(of(nodes, Set.of(), false).nodes, Set.of(), false, null, true);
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
      return new Grant(nodes, Collections.unmodifiableSet(rights), relays, null, false);
    }

    boolean hasLiteralName() {
      return nodes.lastIndexOf('*', nodes.indexOf('@')) < 0;
    }

    boolean isOfBase() {
      return relays || rights.contains(Right.WRITE) || rights.contains(Right.LEAD);
    }
  }
}
