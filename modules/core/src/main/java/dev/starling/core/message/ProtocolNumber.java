package dev.starling.core.message;

import java.util.List;

/**
 * The number by which a hello says which messages its sender speaks. A release works with the one
 * before it. See {@code docs/internals/protocols/starling.md}.
 */
public final class ProtocolNumber {
  /** Of a hello without a number. */
  public static final int FIRST = 1;

  /** Of this node. */
  public static final int CURRENT = 2;

  /**
   * A node of protocol 1 sends most types of messages only to a peer that has these among its
   * features. They go together with the support for that protocol.
   */
  static final List<String> NAMES_FOR_FIRST =
      List.of(
          ("expiry packed summaries wills twins packed_ranges checksums follows outlines gaps comms"
                  + " batches topics dated topology forced_release early_release large_tables"
                  + " renewals labels relabel leaves grants problems pace bundles compact surveys"
                  + " fleets")
              .split(" "));

  private ProtocolNumber() {}

  /** Returns whether the sender of a hello cannot read what this node sends. */
  public static boolean isTooOld(SessionMessage.Hello hello) {
    return hello.protocol() == FIRST && !hello.features().contains("compact");
  }
}
