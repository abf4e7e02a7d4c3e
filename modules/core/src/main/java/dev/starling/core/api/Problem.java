package dev.starling.core.api;

import java.util.Locale;

/**
 * A lasting problem of this node, which stays in the list of problems until its cause is removed.
 *
 * @param sinceMillis when it began, in milliseconds since the epoch
 * @param kind the part of the node that has the problem
 * @param code the cause as a word for programs, of lower-case letters, digits and hyphens. For a
 *     cause without a code of its own, this is {@link Kind#code}. Later releases add codes, so
 *     expect unknown ones
 * @param about the node, discovery strategy or directory that it is about; unique together with the
 *     kind and the code
 * @param text the cause, and how to fix it, in one line
 */
public record Problem(long sinceMillis, Kind kind, String code, String about, String text) {
  /** Returns {@link #about}, followed by the code in brackets if the cause has one of its own. */
  public String subject() {
    return code.equals(kind.code()) ? about : about + " [" + code + "]";
  }

  /** The part of a node that has a problem. */
  public enum Kind {
    /** The wall clock of this node differs from those of the other members. */
    CLOCK,
    /** A discovery strategy cannot look for nodes. */
    DISCOVERY,
    /** The data directory cannot be written, or contains data that cannot be read. */
    DISK,
    /**
     * With the code {@code peer}, this node cannot connect to a member, or to a node named in the
     * settings. Other codes, such as {@code link-overloaded}, can be about a connected node.
     */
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
    SHARDS;

    private final String code = name().toLowerCase(Locale.ROOT);

    /** Returns the code of its problems that have none of their own, such as {@code disk}. */
    public String code() {
      return code;
    }
  }
}
