package dev.starling.testkit.world;

import java.util.HashMap;
import java.util.Map;

/** The routers that let a host dial others, but let no dial in. */
final class Routers {
  /** What becomes of a dial. */
  enum Verdict {
    PASSES,
    DROPPED,
    REJECTED,
    /** The private address is the dialer's own, whose port mapper does not know the name. */
    REACHES_OWN_HOST
  }

  private final Map<String, Verdict> incoming = new HashMap<>();

  void set(String host, Verdict verdict) {
    incoming.put(host, verdict);
  }

  boolean hasNat(String host) {
    return incoming.get(host) == Verdict.DROPPED;
  }

  Verdict judge(String from, String to) {
    Verdict verdict = incoming.getOrDefault(to, Verdict.PASSES);
    int at = to.indexOf('@');
    return hasNat(to) && hasNat(from) && at >= 0 && from.endsWith(to.substring(at))
        ? Verdict.REACHES_OWN_HOST
        : verdict;
  }
}
