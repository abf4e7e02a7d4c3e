package dev.starling.swarm.internal.host;

import java.util.Optional;

/**
 * A running strategy of discovery that knows why nodes do not meet, as of its last search. Each
 * answer names a cause and its cure. Thread-safe.
 */
public interface NetworkDiagnosis {
  /** Returns why this machine may reach no other. */
  Optional<String> whyIsolated();

  /** Returns why no connection to a node can be made, whatever its settings are. */
  Optional<String> whyUnreachable(String node);

  /** Returns why the strategy does not find a node. */
  Optional<String> whyNotFound(String node);
}
