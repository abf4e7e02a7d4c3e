package dev.starling.spring.internal.support;

import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.core.SpringProperties;

/**
 * Tells whether this process is a step of a build, and so will never serve.
 *
 * <p>A checkpoint, or a JVM option that records a class archive, is no sign of that: such a process
 * goes on to serve.
 */
public final class BuildPhase {
  private BuildPhase() {}

  public static boolean isActive() {
    return isTrainingRun() || isAotProcessing();
  }

  /** Spring halts the JVM when all beans exist. It reads no application properties for that. */
  private static boolean isTrainingRun() {
    return "onRefresh".equalsIgnoreCase(SpringProperties.getProperty("spring.context.exit"));
  }

  public static boolean isAotProcessing() {
    return SpringProperties.getFlag(AbstractAotProcessor.AOT_PROCESSING);
  }
}
