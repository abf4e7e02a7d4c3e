package dev.starling.swarm.internal;

import dev.starling.core.message.SessionMessage;
import dev.starling.core.port.SwarmSize;
import dev.starling.swarm.internal.host.Build;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The commits that other nodes have named in their hellos. Thread-safe. */
final class PeerCommits {
  static final int MAX_NODES = SwarmSize.NODES;

  private record Announced(long incarnation, @Nullable String commit) {}

  /** The node that has greeted or was asked for longest ago comes first. */
  private final Map<String, Announced> nodes = new LinkedHashMap<>(16, 0.75f, true);

  synchronized void handleHello(String node, SessionMessage.Hello hello) {
    nodes.put(node, new Announced(hello.incarnation(), Build.parse(hello.release()).commit()));
    if (nodes.size() > MAX_NODES) {
      nodes.remove(nodes.keySet().iterator().next());
    }
  }

  /** Returns null unless this very process has named a commit: a restart may be an upgrade. */
  synchronized @Nullable String of(String node, long incarnation) {
    Announced known = nodes.get(node);
    return known != null && known.incarnation() == incarnation ? known.commit() : null;
  }
}
