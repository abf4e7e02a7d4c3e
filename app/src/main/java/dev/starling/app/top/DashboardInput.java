package dev.starling.app.top;

import dev.starling.app.top.model.LogLine;
import dev.starling.app.top.model.NodeStatusReport;
import dev.starling.app.top.model.Place;
import dev.starling.app.top.model.PlaceChange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An input of the dashboard. */
sealed interface DashboardInput {
  /** The node answered. */
  record Answered(NodeStatusReport report) implements DashboardInput {}

  /** The node did not answer. {@code nextTryAt} is in milliseconds since the epoch. */
  record Lost(String reason, long nextTryAt) implements DashboardInput {}

  /** The complete shared state. */
  record Places(List<Place> places, boolean isPartial) implements DashboardInput {}

  /** An event. {@code change} is null if it does not change shared state. */
  record Happened(LogLine line, @Nullable PlaceChange change) implements DashboardInput {}

  /** A key, named as in {@code Controls}. */
  record Key(String key) implements DashboardInput {}

  /** The size of the terminal changed, or its content must be redrawn. */
  record Redraw() implements DashboardInput {}

  /** The user suspends the process. */
  record Suspend() implements DashboardInput {}

  record Quit() implements DashboardInput {}

  /** A thread of the feed failed. */
  record Failed(Throwable cause) implements DashboardInput {}
}
