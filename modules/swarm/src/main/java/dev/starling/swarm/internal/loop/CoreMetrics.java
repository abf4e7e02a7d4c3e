package dev.starling.swarm.internal.loop;

import dev.starling.core.SwarmCore;
import dev.starling.core.api.Readiness;
import dev.starling.core.api.Voters;
import dev.starling.core.overlay.StoreMemory;
import dev.starling.core.overlay.TacticalOverlay;
import dev.starling.core.register.Register;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The counters and gauges of the core at one moment. Immutable. They are copied far more often than
 * read, so the reader builds the maps.
 */
final class CoreMetrics {
  private enum Counter {
    CANDIDATES_REFUSED,
    CRITICAL_LOST,
    DIALS,
    DIALS_FAILED,
    DISCOVERY_FAILURES,
    JOURNAL_FAILURES,
    JOURNAL_SYNC_MILLIS,
    JOURNAL_SYNCS,
    MESSAGES_EXPIRED,
    MESSAGES_OUTLIVED,
    OVERLAY_DIVERGENCES,
    OVERLAY_CONTRADICTIONS,
    OVERLAY_CROWDED_WRITES,
    OVERLAY_STAMPS_AHEAD,
    OVERLAY_NACKS,
    REFUSED_BY_RIGHTS,
    STORE_MEMORY_REFUSALS,
    RELAY_DROPPED
  }

  private static final Counter[] COUNTERS = Counter.values();

  private final long[] counts = new long[COUNTERS.length];
  private final long candidates;
  private final long missingNodes;
  private final long unsettledMembers;
  private final long lockTablePercent;
  private final long shardsOwned;
  private final long outboxOldestMillis;
  private final long certificatesDue;
  private final StoreMemory memory;
  private final Voters voters;
  private final boolean ready;

  CoreMetrics(SwarmCore core, Readiness readiness) {
    voters = core.topology().voters();
    ready = readiness.isReady();
    missingNodes = core.monitor().members().missing();
    candidates = core.connector().candidates();
    outboxOldestMillis = core.outbox().oldestMillis();
    shardsOwned = core.locks().ownedShards();
    unsettledMembers = core.overlay().unsettledMembers();
    lockTablePercent = core.locks().usedPercent();
    Register register = core.register();
    certificatesDue = register == null ? 0 : register.certificatesDue();
    memory = core.overlay().memory();
    for (int i = 0; i < counts.length; i++) {
      counts[i] = read(core, COUNTERS[i]);
    }
  }

  private static long read(SwarmCore core, Counter counter) {
    TacticalOverlay overlay = core.overlay();
    return switch (counter) {
      case CANDIDATES_REFUSED -> core.connector().refusedCandidates();
      case CRITICAL_LOST -> core.comms().ledger().lost();
      case DIALS -> core.connector().startedDials();
      case DIALS_FAILED -> core.connector().failedDials();
      case DISCOVERY_FAILURES -> core.discovery().failures();
      case JOURNAL_FAILURES -> core.storage().failures();
      case JOURNAL_SYNC_MILLIS -> core.storage().syncMillis();
      case JOURNAL_SYNCS -> core.storage().syncs();
      case MESSAGES_EXPIRED -> core.comms().expiredMessages();
      case MESSAGES_OUTLIVED -> core.comms().outlivedMessages();
      case OVERLAY_DIVERGENCES -> overlay.divergences();
      case OVERLAY_CONTRADICTIONS -> overlay.contradictions();
      case OVERLAY_CROWDED_WRITES -> overlay.crowdedWrites();
      case OVERLAY_STAMPS_AHEAD -> overlay.stampsAhead();
      case OVERLAY_NACKS -> overlay.nacks();
      case REFUSED_BY_RIGHTS -> core.sessions().refusals();
      case STORE_MEMORY_REFUSALS -> overlay.memory().refusals();
      case RELAY_DROPPED -> core.comms().relayDrops();
    };
  }

  /** Returns values that rise and fall. */
  Map<String, Long> gauges() {
    long seats = voters.seats().size();
    return Map.ofEntries(
        Map.entry("ready", ready ? 1L : 0L),
        Map.entry("voters", seats),
        Map.entry("voters_present", seats - voters.missing().size()),
        Map.entry("voters_wanted", (long) voters.wanted()),
        Map.entry("nodes_missing", missingNodes),
        Map.entry("candidates", candidates),
        Map.entry("leaf_certificates_due", certificatesDue),
        Map.entry("overlay_unsettled_members", unsettledMembers),
        Map.entry("lock_table_used_percent", lockTablePercent),
        Map.entry("outbox_oldest_seconds", outboxOldestMillis / 1_000),
        Map.entry("shards_owned", shardsOwned),
        Map.entry("store_bytes", memory.usedBytes()),
        Map.entry("store_limit_bytes", memory.limits().limitBytes()));
  }

  /** Returns how often something has happened since the start. */
  Map<String, Long> counters() {
    Map<String, Long> byName = new HashMap<>();
    for (int i = 0; i < counts.length; i++) {
      byName.put(COUNTERS[i].name().toLowerCase(Locale.ROOT), counts[i]);
    }
    return byName;
  }
}
