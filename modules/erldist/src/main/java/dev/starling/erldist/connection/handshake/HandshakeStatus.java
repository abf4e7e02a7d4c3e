package dev.starling.erldist.connection.handshake;

/** The status that the accepting side sends to a peer that it does not refuse. */
public enum HandshakeStatus {
  OK("ok"),
  OK_SIMULTANEOUS("ok_simultaneous"),
  NOK("nok"),
  ALIVE("alive");

  private final String text;

  HandshakeStatus(String text) {
    this.text = text;
  }

  /** Returns the status as it is written on the wire. */
  String text() {
    return text;
  }
}
