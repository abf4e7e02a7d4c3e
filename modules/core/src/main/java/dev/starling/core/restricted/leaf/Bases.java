package dev.starling.core.restricted.leaf;

import dev.starling.core.grant.Grants;
import dev.starling.core.message.FeedMessage.Standing;
import dev.starling.core.port.ConnectedPeer;
import dev.starling.core.restricted.Scope;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The connected bases of a leaf, and which of them should feed it. */
final class Bases {
  /** A connected base, with its last offer. */
  static final class Base {
    final ConnectedPeer peer;
    Scope scope = new Scope(Grants.UNKNOWN);
    String refusal = "";
    long offers;
    boolean hasDisk;

    /** Assumed to be the best until the base has answered. */
    Standing standing = Standing.COVERS;

    private Base(ConnectedPeer peer) {
      this.peer = peer;
    }

    void handleOffer(Grants grants, String why, boolean durable) {
      offers++;
      scope = new Scope(grants);
      refusal = why;
      hasDisk = durable;
      standing = Standing.COVERS;
    }
  }

  private final Map<String, Base> byNode = new LinkedHashMap<>();
  private final Predicate<String> isUnanswered;

  Bases(Predicate<String> isUnanswered) {
    this.isUnanswered = isUnanswered;
  }

  void add(ConnectedPeer peer) {
    byNode.put(peer.node(), new Base(peer));
  }

  @Nullable Base remove(String node) {
    return byNode.remove(node);
  }

  @Nullable Base get(String node) {
    return byNode.get(node);
  }

  boolean isEmpty() {
    return byNode.isEmpty();
  }

  boolean anyMatch(Predicate<Base> which) {
    return byNode.values().stream().anyMatch(which);
  }

  /** Returns null if no base has offered. Among equals, the leaf stays with the present one. */
  @Nullable Base best(@Nullable Base present) {
    return byNode.values().stream()
        .filter(base -> base.offers > 0)
        .min(
            Comparator.comparing((Base base) -> !base.refusal.isEmpty())
                .thenComparing(base -> isUnanswered.test(base.peer.node()))
                .thenComparing(base -> base.standing)
                .thenComparing(base -> !base.equals(present)))
        .orElse(null);
  }

  Map<String, Grants> grantsInReach() {
    Map<String, Grants> offered = new LinkedHashMap<>();
    byNode.forEach((node, base) -> {
      if (base.offers > 0 && !isUnanswered.test(node)) {
        offered.put(node, base.scope.grants);
      }
    });
    return offered;
  }
}
