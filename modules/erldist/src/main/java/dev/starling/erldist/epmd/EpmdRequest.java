package dev.starling.erldist.epmd;

/** A request to an EPMD. */
sealed interface EpmdRequest {
  /** ALIVE2_REQ: register a node while the socket is open. */
  record Register(NodeEntry entry) implements EpmdRequest {}

  /** PORT_PLEASE2_REQ: look up one node. */
  record Lookup(String name) implements EpmdRequest {}

  /** NAMES_REQ: list the names and ports of all nodes. */
  record Names() implements EpmdRequest {}

  /** KILL_REQ: terminate the EPMD. */
  record Kill() implements EpmdRequest {}

  /** DUMP_REQ: list all nodes for debugging. */
  record Dump() implements EpmdRequest {}

  /** STOP_REQ: unregister another node. */
  record Stop() implements EpmdRequest {}
}
