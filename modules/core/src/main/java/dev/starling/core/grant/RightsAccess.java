package dev.starling.core.grant;

import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What Starling itself asks of {@code Rights}, which has no public methods for that.
 *
 * @param <R> always {@code Rights}, on whose package this one must not depend
 */
public abstract class RightsAccess<R> {
  private static volatile @Nullable Function<Object, RightsAccess<?>> reader;

  protected RightsAccess() {}

  /** Called when the class {@code Rights} is initialized. */
  public static void grant(Function<Object, RightsAccess<?>> access) {
    reader = access;
  }

  @SuppressWarnings("unchecked") // The reader accepts only one type.
  public static <R> RightsAccess<R> of(R rights) {
    return (RightsAccess<R>) Objects.requireNonNull(reader).apply(rights);
  }

  /**
   * Returns whether a leaf with these rights counts a node as a base. It does not if the node lacks
   * the rights to write, lead and relay, while a pattern that does not match the leaf grants one of
   * them. A node that may send counts nevertheless if the rights name it apart from the vehicles.
   */
  public abstract boolean mayBeBaseOf(String node, String leaf);

  /** Returns whether a node is restricted. */
  public abstract boolean isRestricted(String node);

  /** Returns whether any pattern is restricted. */
  public abstract boolean hasRestricted();

  /** Returns the grants of a restricted leaf as they were written; empty for other nodes. */
  public abstract List<String> grantsOf(String node);

  /**
   * Returns the rights that a node applies to others: these, except that no line refuses the node
   * itself. A restricted leaf refuses unlisted names only if the rights say so, and trusts its
   * bases with everything if no pattern has any right.
   */
  public abstract R appliedBy(String node);

  /** Returns whether there are restricted patterns, and none with a right. */
  public abstract boolean onlyRestricts();

  /** Returns whether {@code unlisted refuse} applies, which a restricted pattern implies. */
  public abstract boolean refusesUnlisted();

  /** Returns whether the rights have the line {@code unlisted allow}. */
  public abstract boolean saysUnlistedAllow();

  /** Returns whether the rights have any pattern for nodes, apart from {@link #suspensions}. */
  public abstract boolean hasRules();

  /** Returns the grants of all restricted patterns as they were written. */
  public abstract List<String> allGrants();

  /** Returns whether a node is refused, because it is suspended or no pattern matches it. */
  public abstract boolean refuses(String node);

  /** Returns whether a line {@code NAME refuse} matches a node. */
  public abstract boolean suspends(String node);

  /** Returns the patterns of the lines {@code NAME refuse}. */
  public abstract List<String> suspensions();
}
