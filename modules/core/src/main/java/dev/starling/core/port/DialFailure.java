package dev.starling.core.port;

/** Why a node could not be connected. */
public enum DialFailure {
  /** EPMD on its host does not know the name. */
  NAME_GONE(true),
  /** Its host refused the connection, or another program answers at the port. */
  REFUSED(true),
  /** There is no route to the host, the host name has no address, or EPMD did not return a port. */
  UNREACHABLE(false),
  /** It did not answer in time. */
  TIMEOUT(false),
  /** It rejected the handshake, for example because of the cookie or the flags. */
  REJECTED(false),
  /** The other side is connecting to this node, or has done so. */
  SUPERSEDED(false),
  /** Its host has answered, but the handshake did not end in time. */
  STALLED(false),
  /** Its host has answered, and has no EPMD. A node that has lost its EPMD can keep running. */
  NO_EPMD(false);

  private final boolean confirmsDeath;

  DialFailure(boolean confirmsDeath) {
    this.confirmsDeath = confirmsDeath;
  }

  /** Returns whether the end of an outage may cure it. */
  public boolean mayBeOutage() {
    return this == TIMEOUT || this == STALLED || this == UNREACHABLE || this == NO_EPMD;
  }

  /** Returns whether the node may be serving others, for example behind a partition. */
  public boolean mayHideNode() {
    return !confirmsDeath && this != NO_EPMD && this != SUPERSEDED;
  }

  /** Returns whether the previous process with that node name has certainly ended. */
  public boolean confirmsDeath() {
    return confirmsDeath;
  }
}
