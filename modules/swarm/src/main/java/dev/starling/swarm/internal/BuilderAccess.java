package dev.starling.swarm.internal;

import dev.starling.swarm.SwarmBuilder;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Lets the test kit read a {@link SwarmBuilder}, which has no public method for that. */
public final class BuilderAccess {
  private static volatile @Nullable Function<SwarmBuilder, SwarmSettings> reader;

  private BuilderAccess() {}

  /** Called when the builder's class is initialized, and so before any builder exists. */
  public static void grant(Function<SwarmBuilder, SwarmSettings> settings) {
    reader = settings;
  }

  /**
   * Returns the settings with which a node would start.
   *
   * @throws IllegalArgumentException if they contradict each other
   */
  public static SwarmSettings settingsOf(SwarmBuilder builder) {
    return Objects.requireNonNull(reader).apply(builder);
  }
}
