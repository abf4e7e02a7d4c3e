package dev.starling.swarm;

import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Selects one {@link Page} of a collection. Keys are compared as text, by {@link String#compareTo}
 * and with regard to case. Immutable.
 *
 * <pre>{@code
 * Page<Map.Entry<String, Price>> page = prices.page(PageQuery.first(100).startingWith("AC"));
 * page.next().ifPresent(query -> show(prices.page(query)));
 * }</pre>
 */
public final class PageQuery {
  /** Maximum number of items of a page, and of keys that one call examines. */
  public static final int MAX_LIMIT = 10_000;

  private final int limit;
  private final @Nullable String after;
  private final String prefix;
  private final String substring;

  private PageQuery(int limit, @Nullable String after, String prefix, String substring) {
    this.limit = limit;
    this.after = after;
    this.prefix = Objects.requireNonNull(prefix, "prefix");
    this.substring = Objects.requireNonNull(substring, "substring");
  }

  /**
   * Selects the first {@code limit} items.
   *
   * @throws IllegalArgumentException if {@code limit} is not between 1 and {@link #MAX_LIMIT}
   */
  public static PageQuery first(int limit) {
    if (limit < 1 || limit > MAX_LIMIT) {
      throw new IllegalArgumentException(
          "limit: " + limit + " is not usable; accepted: 1 to " + MAX_LIMIT);
    }
    return new PageQuery(limit, null, "", "");
  }

  /** Selects only keys that are greater than {@code key}, which need not exist. */
  public PageQuery after(String key) {
    return new PageQuery(limit, Objects.requireNonNull(key, "key"), prefix, substring);
  }

  /** Returns the key after which the page starts; empty for the first page. */
  public Optional<String> after() {
    return Optional.ofNullable(after);
  }

  /** Selects only keys that start with {@code prefix}. Other keys are not examined. */
  public PageQuery startingWith(String prefix) {
    return new PageQuery(limit, after, prefix, substring);
  }

  /**
   * Selects only keys that contain {@code substring}. One call examines at most {@link #MAX_LIMIT}
   * keys, so a page can be short or empty although it has a {@linkplain Page#next next} one.
   */
  public PageQuery containing(String substring) {
    return new PageQuery(limit, after, prefix, substring);
  }

  /** Returns the maximum number of items. */
  public int limit() {
    return limit;
  }

  /** Returns the text that keys start with; empty if any key is accepted. */
  public String prefix() {
    return prefix;
  }

  /** Returns the text that keys contain; empty if any key is accepted. */
  public String substring() {
    return substring;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof PageQuery that
        && limit == that.limit
        && Objects.equals(after, that.after)
        && prefix.equals(that.prefix)
        && substring.equals(that.substring);
  }

  @Override
  public int hashCode() {
    return Objects.hash(limit, after, prefix, substring);
  }

  @Override
  public String toString() {
    return "PageQuery[limit=%s, after=%s, prefix=%s, substring=%s]"
        .formatted(limit, after, prefix, substring);
  }
}
