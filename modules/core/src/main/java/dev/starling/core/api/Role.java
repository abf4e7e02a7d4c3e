package dev.starling.core.api;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** The role of a node in the swarm. */
public enum Role {
  /**
   * The node commands the swarm. A node that is assigned this role comes first among the
   * candidates.
   */
  COMMANDER,
  /**
   * The node votes and can become commander. A node that is assigned this role comes last among the
   * candidates.
   */
  WINGMATE,
  /** The node neither votes nor commands. */
  OBSERVER,
  /**
   * The node votes, can become commander, and is preferred for relaying messages between nodes that
   * have no connection.
   */
  RELAY,
  /** No particular role. Assigning it removes the role that was assigned before. */
  AUTO;

  /** Returns the role as it is written on the command line, in JSON and on the wire. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * Returns the role that {@link #text} writes like this.
   *
   * @throws IllegalArgumentException if there is no such role
   */
  public static Role of(String text) {
    return Arrays.stream(values())
        .filter(role -> role.text().equals(text))
        .findAny()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "role: \""
                    + text
                    + "\" is none; one of "
                    + Arrays.stream(values()).map(Role::text).collect(Collectors.joining(", "))));
  }
}
