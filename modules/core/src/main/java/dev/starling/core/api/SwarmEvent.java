package dev.starling.core.api;

import dev.starling.core.mapping.PlainText;
import org.jspecify.annotations.Nullable;

/** An event in the swarm, as seen by this node. Immutable. */
public sealed interface SwarmEvent {
  /** When it happened, in milliseconds since the epoch, by the wall clock of this node. */
  long atMillis();

  /** A node became a member, or a member that was down is alive again. */
  record NodeUp(long atMillis, String node, PeerKind kind) implements SwarmEvent {}

  /** A member is down, or has left. */
  record NodeDown(long atMillis, String node, DownReason reason) implements SwarmEvent {}

  /**
   * A node was removed from the list of members, because it was down for {@code forget-after} or
   * has left, or to make room.
   */
  record NodeForgotten(long atMillis, String node) implements SwarmEvent {}

  /** The status of a member changed. {@code from} is null for a node that has just joined. */
  record StatusChange(long atMillis, String node, @Nullable NodeStatus from, NodeStatus to)
      implements SwarmEvent {}

  /**
   * A discovery strategy failed, or a node that it found could not be connected.
   *
   * @param strategy the name of the strategy
   * @param node the node that could not be connected; null if the strategy itself failed
   * @param detail the cause, in one line
   */
  record DiscoveryFailed(long atMillis, String strategy, @Nullable String node, String detail)
      implements SwarmEvent {}

  /**
   * This node refused a connection: the other node has another cookie, lacks a feature, or there
   * are too many connections. At most one event per second.
   *
   * @param node the name that the other node gave itself; anybody can use any name
   * @param detail the cause, in one line
   */
  record ConnectionRefused(long atMillis, String node, String detail) implements SwarmEvent {}

  /**
   * An entity, a waypoint or an annotation was added, replaced or removed, by this node or another.
   *
   * @param before the previous value; null if there was none
   * @param after the new value; null after a removal
   */
  record OverlayChanged(
      long atMillis,
      OverlayKind kind,
      String id,
      Value.@Nullable Dictionary before,
      Value.@Nullable Dictionary after)
      implements SwarmEvent {
    /** Returns whether the entry was removed. */
    public boolean isRemoval() {
      return after == null;
    }

    @Override
    public String toString() {
      return "OverlayChanged[atMillis=%s, kind=%s, id=%s, before=%s, after=%s]"
          .formatted(atMillis, kind, PlainText.of(id), before, after);
    }
  }

  /**
   * An entry of a named map, set or counter was added, replaced or removed, by this node or
   * another.
   *
   * @param collection the name of the map, set or counter
   * @param key the key in a map, the element of a set as text, or the node that counted
   * @param before the previous value; null if there was none. {@code true} for an element of a set;
   *     for a counter the share of that node. The share of a node that leaves passes to another one
   * @param after the new value; null after a removal
   */
  record SharedChanged(
      long atMillis,
      SharedKind kind,
      String collection,
      String key,
      @Nullable Value before,
      @Nullable Value after)
      implements SwarmEvent {
    @Override
    public String toString() {
      return "SharedChanged[atMillis=%s, kind=%s, collection=%s, key=%s, before=%s, after=%s]"
          .formatted(
              atMillis,
              kind,
              PlainText.of(collection),
              PlainText.of(key),
              ValueText.readable(before),
              ValueText.readable(after));
    }
  }

  /** The quality of a link changed. {@code from} is null for a node that has just joined. */
  record LinkChanged(long atMillis, String node, @Nullable LinkQuality from, LinkQuality to)
      implements SwarmEvent {}

  /**
   * A message was received.
   *
   * @param number counts the messages that this process has received, from 1
   * @param from the full name of the sender. If the message was relayed, that is what the neighbor
   *     {@code via} claims
   * @param priority its priority; null if the sender is a plain BEAM node
   * @param redelivered whether the message may have been received before, by this process or an
   *     earlier one with the same node name. Always true for a stored message that was sent to a
   *     pattern
   * @param via the neighbor that has relayed it; null if its sender has handed it over itself
   * @param storedId the id that the sender's outbox gave it; null if it is not from an outbox
   */
  record MessageReceived(
      long atMillis,
      long number,
      String from,
      @Nullable Priority priority,
      boolean redelivered,
      Value body,
      @Nullable String via,
      @Nullable String storedId)
      implements SwarmEvent {
    @Override
    public String toString() {
      return "MessageReceived[atMillis=%s, number=%s, from=%s, priority=%s, redelivered=%s, body=%s, via=%s, storedId=%s]"
          .formatted(
              atMillis,
              number,
              from,
              priority,
              redelivered,
              ValueText.readable(body),
              via,
              storedId);
    }
  }

  /**
   * This node sees another commander, or the same one with another token.
   *
   * @param from the previous commander; null if there was none
   * @param to the current commander; null if there is none
   */
  record CommanderChanged(long atMillis, @Nullable Commander from, @Nullable Commander to)
      implements SwarmEvent {}

  /**
   * This node commanded, and found that another node commands, too.
   *
   * @param node this node
   * @param other the other commander
   * @param kept which of the two remains commander
   */
  record CommanderConflict(long atMillis, String node, String other, String kept)
      implements SwarmEvent {}

  /**
   * This listener was too slow, and missed the events between the previous one and this one.
   * Snapshots that are read from now on include the changes that those events reported.
   *
   * @param atMillis when the first missed event happened
   * @param count number of missed events; 0 if it is unknown, as after a lost connection
   */
  record EventsMissed(long atMillis, long count) implements SwarmEvent {}

  /** The role of a node changed. {@code from} is null for a node whose role was not known. */
  record RoleChanged(long atMillis, String node, @Nullable Role from, Role to)
      implements SwarmEvent {}
}
