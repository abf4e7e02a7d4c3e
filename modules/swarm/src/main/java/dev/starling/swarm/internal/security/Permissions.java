package dev.starling.swarm.internal.security;

import dev.starling.core.api.Right;
import dev.starling.core.api.Rights;
import dev.starling.core.grant.RightsAccess;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides what nodes may do here through Erlang's processes and functions. The core decides about
 * the messages between Starling nodes.
 */
public final class Permissions {
  private final BiConsumer<String, Right> refusals;
  private final List<Runnable> watchers = new CopyOnWriteArrayList<>();
  private volatile Rights rights;

  /**
   * @param refusals counts and reports that a node lacks a right
   */
  public Permissions(Rights rights, BiConsumer<String, Right> refusals) {
    this.rights = rights;
    this.refusals = refusals;
  }

  public Rights rights() {
    return rights;
  }

  /** Returns whether a name is restricted or refused, and so reaches no Erlang process here. */
  public boolean screens(String node) {
    RightsAccess<Rights> access = RightsAccess.of(rights);
    return access.isRestricted(node) || access.refuses(node);
  }

  public void change(Rights changed) {
    rights = changed;
    watchers.forEach(Runnable::run);
  }

  /** Runs an action after each change, on the thread that makes it. */
  public void whenChanged(Runnable action) {
    watchers.add(action);
  }

  /** Returns whether a node may speak in the names of others. */
  public boolean mayRelay(String node) {
    return rights.mayRelay(node);
  }

  /** Returns why a node that may send must not take the messages for this node; otherwise null. */
  public @Nullable String inboxRefusal(String node) {
    return !mayRelay(node)
        ? "not allowed: "
            + node
            + " has only the right send-own, so this node does not give it the messages"
            + " of others. To get its own, register a process as swarm_comms; to get all, it needs the right send"
        : null;
  }

  /** Returns whether a node has a right. */
  public boolean allow(String node, Right right) {
    return rights.allows(node, right);
  }

  /**
   * Same as {@link #allow}, for something that a user of the node does. A refusal is reported.
   *
   * @return null if it is allowed; otherwise the reason
   */
  public @Nullable String refusal(String node, Right right) {
    String refusal = silentRefusal(node, right);
    if (refusal != null) {
      refusals.accept(node, right);
    }
    return refusal;
  }

  /** Same as {@link #refusal}, for what a node does by itself. Nothing is reported. */
  public @Nullable String silentRefusal(String node, Right right) {
    return allow(node, right)
        ? null
        : "not allowed: " + node + " has no right to " + right.text() + " on this node";
  }
}
