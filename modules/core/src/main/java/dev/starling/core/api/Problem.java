package dev.starling.core.api;

/**
 * A lasting problem of this node, which stays in the list of problems until its cause is removed.
 *
 * @param sinceMillis when it began, in milliseconds since the epoch
 * @param kind the part of the node that has the problem
 * @param subject the node, discovery strategy or directory that it is about; unique together with
 *     the kind
 * @param text the cause, and how to fix it, in one line
 */
public record Problem(long sinceMillis, Kind kind, String subject, String text) {
  /** The part of a node that has a problem. */
  public enum Kind {
    /** The wall clock of this node differs from those of the other members. */
    CLOCK,
    /** A discovery strategy cannot look for nodes. */
    DISCOVERY,
    /** The data directory cannot be written, or contains data that cannot be read. */
    DISK,
    /** This node cannot connect to a member, or to a node named in the settings. */
    PEER,
    /** This node cannot connect to a node that discovery reported. The node may not exist. */
    CANDIDATE,
    /** A node is connected without TLS, which {@code TlsMode.PREFER} allows. */
    PLAIN,
    /** The certificate of this node expires soon. */
    CERTIFICATE,
    /** A node was refused something that it has no right to, see {@link Rights}. */
    RIGHTS,
    /**
     * Shared state from another node was refused or does not converge, or there is hardly any
     * memory left for it.
     */
    STATE,
    /** A component of this process has failed. */
    PROCESS,
    /** Nobody can command, or the nodes are configured to elect in different ways. */
    QUORUM,
    /** A node was refused because it belongs to a swarm with another name. */
    SWARM,
    /** This node takes part in a group of shards, and is refused. */
    SHARDS
  }
}
