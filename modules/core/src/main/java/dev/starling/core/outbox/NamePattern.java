package dev.starling.core.outbox;

import dev.starling.core.grant.Glob;
import dev.starling.core.grant.Grants;

/**
 * Patterns for node names, as in the rights: each {@code *} stands for any characters of one part.
 */
final class NamePattern {
  private NamePattern() {}

  /** Returns whether the receiver of a message is a pattern. */
  static boolean isPattern(String receiver) {
    return receiver.indexOf('*') >= 0;
  }

  /** Ignores the case of the host. Simulated nodes may have none. */
  static boolean matches(String pattern, String node) {
    return Glob.ofNodes(pattern).matches(Grants.canonical(node));
  }
}
