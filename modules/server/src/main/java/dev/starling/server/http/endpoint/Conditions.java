package dev.starling.server.http.endpoint;

import dev.starling.core.api.Value;
import dev.starling.server.http.transport.ApiError;
import dev.starling.server.http.transport.Exchange;
import dev.starling.server.http.transport.HttpStatus;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The conditions of a request for an entry of a map (RFC 9110, section 13).
 *
 * @param match the tags of {@code If-Match}; empty without that header
 * @param noneMatch those of {@code If-None-Match}
 */
record Conditions(Set<String> match, Set<String> noneMatch) {
  private static final Set<String> ANY = Set.of("*");

  /** The next element of a list of tags. A list may have empty elements. */
  private static final Pattern TAG =
      Pattern.compile("\\G[ \\t,]*+((?:W/)?\"[^\"\\s]*+\")[ \\t]*+(?:,[ \\t,]*+|$)");

  /** What compressing proxies make of a tag: a weak one, or one with a suffix such as -gzip. */
  private static final Pattern CHANGED_TAG =
      Pattern.compile("W/.*|\"\\p{XDigit}{32}[^\\p{XDigit}\"].*");

  /**
   * Reads the conditions.
   *
   * @throws ApiError if they are malformed, or could never do what the client expects
   */
  static Conditions of(Exchange exchange) {
    Set<String> match = tags(exchange, "If-Match");
    if (!match.isEmpty() && match.stream().allMatch(CHANGED_TAG.asMatchPredicate())) {
      // With 412, the client would read again for ever.
      throw unusable(
          "A proxy has weakened or changed this ETag, so it can never match. Turn off the proxy's"
              + " compression, read with Accept-Encoding: identity, or send only the tag's 32"
              + " digits, in quotes.");
    }
    if (match.isEmpty()
        && !exchange.onlyReads()
        && exchange.header("If-Unmodified-Since") != null) {
      // To ignore it would replace what the client wants to keep.
      throw unusable("An entry has no date for If-Unmodified-Since; send its ETag in If-Match.");
    }
    return new Conditions(match, tags(exchange, "If-None-Match"));
  }

  private static Set<String> tags(Exchange exchange, String header) {
    String list = exchange.headerList(header);
    if (list == null) {
      return Set.of();
    } else if (list.equals("*")) {
      return ANY;
    }
    Set<String> tags = new HashSet<>();
    int end = 0;
    for (Matcher tag = TAG.matcher(list); tag.find(); end = tag.end()) {
      tags.add(tag.group(1));
    }
    if (tags.isEmpty() || end < list.length()) {
      throw unusable(header + " takes *, or tags as the header ETag has them, with their quotes.");
    }
    return tags;
  }

  private static ApiError unusable(String why) {
    return new ApiError(HttpStatus.UNPROCESSABLE_CONTENT, why + AtomicEntry.NOTHING_WRITTEN);
  }

  boolean matchesAny() {
    return match.equals(ANY);
  }

  /** Returns why {@code If-Match} does not hold; null if it does, or is absent. */
  @Nullable String mismatch(@Nullable Value present) {
    if (match.isEmpty()) {
      return null;
    } else if (present == null) {
      return "The entry does not exist; create it with If-None-Match: *.";
    }
    return matchesAny() || match.contains(EntityTag.of(present))
        ? null
        : "The entry has another ETag; read it again.";
  }

  /** Returns whether {@code If-None-Match} names this value. Weak tags count there. */
  boolean excludes(@Nullable Value present) {
    if (present == null || noneMatch.isEmpty()) {
      return false;
    } else if (noneMatch.equals(ANY)) {
      return true;
    }
    String tag = EntityTag.of(present);
    return noneMatch.contains(tag) || noneMatch.contains("W/" + tag);
  }

  /** Returns why this value must not be changed; null if it may be. */
  @Nullable String objection(@Nullable Value present) {
    String mismatch = mismatch(present);
    return mismatch == null && excludes(present) ? "The entry exists." : mismatch;
  }
}
