package dev.starling.erldist.node;

/** Thrown when the node is not connected, or the connection ended before the reply arrived. */
public final class NodeDownException extends CallException {
  private static final long serialVersionUID = 1L;

  NodeDownException(String node) {
    super("not connected to " + node);
  }
}
