package dev.starling.core.api;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A lasting problem of this node, which stays in the list of problems until its cause is removed.
 *
 * <p>The kinds are a closed set. A cause that has no kind of its own takes the nearest one, and is
 * told apart by its {@link #code}.
 *
 * @param sinceMillis when it began, in milliseconds since the epoch
 * @param kind the part of the node that has the problem
 * @param subject the node, discovery strategy or directory that it is about, followed by the code
 *     in brackets if the cause has one of its own; unique together with the kind
 * @param text the cause, and how to fix it, in one line
 */
public record Problem(long sinceMillis, Kind kind, String subject, String text) {
  private static final Pattern CODED = Pattern.compile("(?s)(.*) \\[([a-z][a-z0-9-]*)]");

  /**
   * Returns the cause as a word for programs, of lower-case letters, digits and hyphens. For a
   * cause without a code of its own, this is the name of the kind, such as {@code disk}. Later
   * releases add codes, so expect unknown ones.
   */
  public String code() {
    Matcher coded = CODED.matcher(subject);
    return subject.endsWith("]") && coded.matches()
        ? coded.group(2)
        : kind.name().toLowerCase(Locale.ROOT);
  }

  /** Returns the subject without the code, such as the name of a node. */
  public String about() {
    Matcher coded = CODED.matcher(subject);
    return coded.matches() ? coded.group(1) : subject;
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
    SHARDS
  }
}
