package dev.starling.erldist.epmd;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/** The source of an {@link EpmdServer}'s responses: a table of nodes, or another EPMD. */
interface EpmdDirectory {
  /**
   * Registers a node. The default implementation refuses, for directories that only serve lookups.
   *
   * @param longCreation whether the node supports 32-bit creations; otherwise the creation is 1 to
   *     3
   * @return the creation, never 0; empty if the registration is refused
   */
  default OptionalLong register(NodeEntry entry, boolean longCreation) {
    return OptionalLong.empty();
  }

  /** Ends a successful registration. */
  default void unregister(String name) {}

  CompletionStage<Optional<NodeEntry>> find(String name);

  CompletionStage<List<RegisteredName>> names();
}
