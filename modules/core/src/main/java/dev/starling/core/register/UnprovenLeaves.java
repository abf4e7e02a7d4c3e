package dev.starling.core.register;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The registered leaves whose latest connection has not proven their name. A base that begins to
 * require TLS can lock them out, and those that are parked would otherwise be overlooked. Not
 * thread-safe.
 */
public final class UnprovenLeaves {
  private final SortedSet<String> plain = new TreeSet<>();
  private final SortedSet<String> unbound = new TreeSet<>();

  UnprovenLeaves() {}

  /** Returns a view of those that have shown no certificate. */
  public SortedSet<String> plain() {
    return Collections.unmodifiableSortedSet(plain);
  }

  /** Returns a view of those whose certificate is valid for every name on its host. */
  public SortedSet<String> unbound() {
    return Collections.unmodifiableSortedSet(unbound);
  }

  void put(String node, @Nullable LeafCertificate certificate) {
    remove(node);
    if (certificate == null) {
      plain.add(node);
    } else if (!certificate.name().equals(LeafCertificate.shortened(node))) {
      unbound.add(node);
    }
  }

  void remove(String node) {
    plain.remove(node);
    unbound.remove(node);
  }

  int size() {
    return plain.size() + unbound.size();
  }
}
