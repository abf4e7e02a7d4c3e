package dev.starling.app.top.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node of the swarm, as the queried node sees it. Times are in milliseconds. Unknown values are
 * null.
 *
 * @param status {@code healthy}, {@code suspect}, {@code down}, or {@link #HERE}
 * @param rttsMs recent round-trip times, oldest first
 * @param loss share of recent pings without an answer, 0 to 1
 * @param silentMs time since its last answer
 * @param hasProblems whether it is a leaf that has told the queried node of problems
 */
public record MemberRow(
    String name,
    String kind,
    String status,
    @Nullable String role,
    @Nullable Double lastRttMs,
    @Nullable Double p50RttMs,
    @Nullable Double p99RttMs,
    List<Double> rttsMs,
    double loss,
    @Nullable Long silentMs,
    @Nullable String via,
    @Nullable ProcessRow process,
    boolean hasProblems) {
  /** Status of the queried node itself. */
  public static final String HERE = "here";

  public boolean isSelf() {
    return status.equals(HERE);
  }
}
