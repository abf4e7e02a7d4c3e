package dev.starling.server.http.transport;

import java.util.UUID;
import java.util.regex.Pattern;

/** Recognizes input that asks for a guarantee. A change that ignored it would break a promise. */
public final class Guarantees {
  /** Matches names in the form of {@link Parameters#plain}. */
  private static final Pattern NAME =
      Pattern.compile(
          """
          # An expiry, an acknowledgement or a wait.
          (ttl|expir).* | (ack|ack.?timeout|wait|at.?least)(.?ms)?
          # A condition, also as other stores name it.
          | (x|only|put|set|add|insert|write|create|update|replace|remove|delete|fail|skip)?
            (if(?!ace|rame)|unless).* | (only)?when | where | (assert|require).*
          | (pre)?cond(itions?|itional)? | (none)?match(es)? | etag.* | expect.* | compare.*
          | (must|not|mustnot)?(be)?(absent|present|exists?) | (no)?overwrite | createonly
          | keeplocal | cas | [nx]x | version | rev(ision)?
          | (prev|previous|old)(value|exists?|index|version|revision|etag)?
          # An owner.
          | (owne[dr]|lease|guard|fenc).* | lock(id|name|token)? | holder | session | ephemeral
          """,
          Pattern.COMMENTS);

  private static final String LEASE_MARK = "1ea5e";
  private static final Pattern LEASE_ID =
      Pattern.compile(LEASE_MARK + "\\p{XDigit}{3}-\\p{XDigit}{4}-8[-\\p{XDigit}]{21}");

  /** The place of the version in a UUID. Version 8 is for a layout of one's own (RFC 9562). */
  private static final int VERSION_INDEX = 14;

  private Guarantees() {}

  /**
   * Returns a UUID with 102 random bits. Its form tells it from the id of a request, also after its
   * lease has ended and on other nodes.
   */
  public static String newLeaseId() {
    StringBuilder id = new StringBuilder(UUID.randomUUID().toString());
    id.replace(0, LEASE_MARK.length(), LEASE_MARK).setCharAt(VERSION_INDEX, '8');
    return id.toString();
  }

  static boolean isAskedBy(String name, String value) {
    return NAME.matcher(Parameters.plain(name)).matches() || LEASE_ID.matcher(value).find();
  }
}
