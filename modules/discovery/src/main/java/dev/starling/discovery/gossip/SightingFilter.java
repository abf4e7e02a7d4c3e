package dev.starling.discovery.gossip;

import dev.starling.erldist.bytes.BoundedMap;
import dev.starling.erldist.internal.Throttle;
import java.time.Duration;
import java.util.Map;

/**
 * Decides which received node names to report: each name at most once per second.
 *
 * <p>Anyone on the network can send invented names. Therefore at most {@value
 * #NEW_NAMES_PER_SECOND} new names per second are reported immediately. Other new names are
 * reported when they are received again, which takes at most 5 s for a real node. A flood of names
 * that are sent only once therefore does not suppress real nodes. The filter remembers the {@value
 * #MAX_NAMES} names that were received most recently.
 */
final class SightingFilter {
  static final int MAX_NAMES = 8_192;
  static final int NEW_NAMES_PER_SECOND = 64;
  static final int REPORTS_PER_SECOND = 512;

  /** How long a reported name stays valid. */
  static final Duration VALIDITY = Duration.ofSeconds(30);

  private static final long REPORT_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

  /** What to do with a received name. */
  enum Verdict {
    REPORT,
    TOO_SOON,
    /** There are too many names. Report this one when it is received again. */
    POSTPONED
  }

  private static final class Sighting {
    private boolean reported;
    private long reportedNanos;
  }

  private final Throttle newNames;
  private final Throttle reports;

  private final Map<String, Sighting> names = new BoundedMap<>(MAX_NAMES, true);

  private long receivedNanos;

  SightingFilter(long nowNanos) {
    receivedNanos = nowNanos;
    newNames = Throttle.perSecond(NEW_NAMES_PER_SECOND, () -> receivedNanos);
    reports = Throttle.perSecond(REPORTS_PER_SECOND, () -> receivedNanos);
  }

  Verdict receive(String name, long nowNanos) {
    receivedNanos = nowNanos;
    Sighting sighting = names.get(name);
    boolean isNew = sighting == null;
    if (sighting == null) {
      sighting = new Sighting();
      names.put(name, sighting);
    } else if (sighting.reported && nowNanos - sighting.reportedNanos < REPORT_INTERVAL_NANOS) {
      return Verdict.TOO_SOON;
    }
    if ((isNew && !newNames.take()) || !reports.take()) {
      return Verdict.POSTPONED;
    }
    sighting.reported = true;
    sighting.reportedNanos = nowNanos;
    return Verdict.REPORT;
  }
}
