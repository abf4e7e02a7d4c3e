package dev.starling.core.api;

/**
 * A process of a BEAM node: its pid, or its name in a registry. A name is looked up at each use, so
 * it follows a process that restarts or moves to another node.
 */
public sealed interface BeamAddress permits BeamPid, BeamAddress.Via {
  /** Returns the node of a pid, or the node that looks up a name. */
  String node();

  /**
   * Returns Elixir's {@code {:global, name}}.
   *
   * @param node any BEAM node of the cluster
   */
  static BeamAddress global(String node, Value name) {
    return new Via(node, "global", name);
  }

  /**
   * Returns Elixir's {@code {:via, module, name}}.
   *
   * @param node a BEAM node that runs the registry
   * @param module such as {@code Elixir.Registry} or {@code Elixir.Horde.Registry}
   */
  static BeamAddress via(String node, String module, Value name) {
    return new Via(node, module, name);
  }

  /** A name that {@code module.whereis_name(name)} resolves on {@code node}. */
  record Via(String node, String module, Value name) implements BeamAddress {
    @Override
    public String toString() {
      return "Via[node=%s, module=%s, name=%s]".formatted(node, module, ValueText.readable(name));
    }
  }
}
