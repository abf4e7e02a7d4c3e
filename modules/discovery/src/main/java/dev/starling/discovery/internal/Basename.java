package dev.starling.discovery.internal;

import dev.starling.erldist.connection.NodeName;
import org.jspecify.annotations.Nullable;

/** The part before the {@code @} in the names of the nodes that a strategy finds. */
public final class Basename {
  public static final String OPTION = "node-basename";

  private Basename() {}

  /**
   * Returns {@code basename} if it is valid.
   *
   * @throws IllegalArgumentException if it is not valid
   */
  public static String requireValid(String basename) {
    if (!NodeName.isValid(basename + "@host")) {
      throw Options.invalidValue(OPTION, basename, "the part of a node name before the @");
    }
    return basename;
  }

  /** Returns {@code given}, or the basename of the local node if it is null. */
  public static String orDefault(@Nullable String given, String localNode) {
    return given == null ? localNode.substring(0, localNode.indexOf('@')) : given;
  }
}
