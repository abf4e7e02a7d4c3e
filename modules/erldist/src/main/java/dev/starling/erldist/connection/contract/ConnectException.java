package dev.starling.erldist.connection.contract;

import java.util.List;

/**
 * Thrown when no connection to a node could be made; {@link #failure()} says why. The message
 * consists of the name of the node and the {@link #reason()}.
 */
public final class ConnectException extends Exception {
  private static final long serialVersionUID = 1L;

  private final ConnectFailure failure;
  private final String reason;
  private final List<String> nodesFound;

  public ConnectException(String node, ConnectFailure failure, String reason) {
    this(node, failure, reason, List.of());
  }

  /**
   * @param nodesFound the full names of the nodes that were found in place of {@code node}
   */
  public ConnectException(
      String node, ConnectFailure failure, String reason, List<String> nodesFound) {
    super(node + ": " + reason);
    this.failure = failure;
    this.reason = reason;
    this.nodesFound = List.copyOf(nodesFound);
  }

  public ConnectFailure failure() {
    return failure;
  }

  /** Returns the message without the node name at its start. */
  public String reason() {
    return reason;
  }

  /**
   * Returns the nodes that were found at the address of the dialed one, one of which may be the
   * intended one: the node that answered the dial, or the nodes of the form {@code
   * alive-anything@host} in the host's EPMD. These names come from the remote host and are not
   * verified.
   */
  public List<String> nodesFound() {
    return nodesFound;
  }
}
