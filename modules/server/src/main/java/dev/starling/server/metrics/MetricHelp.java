package dev.starling.server.metrics;

/** Describes the counters and gauges that a node lists by name. */
final class MetricHelp {
  /** Begins the help of a name that is missing here. Prometheus needs a help for each metric. */
  static final String UNKNOWN = "The value of ";

  private MetricHelp() {}

  static String of(String name) {
    return switch (name) {
      case "callers_turned_away" -> "Number of callers that this node was too busy to answer";
      case "candidates" ->
          "Number of nodes that are connected, being dialed, or known to discovery";
      case "candidates_refused" ->
          "Number of node names that were ignored because there were too many";
      case "critical_lost" ->
          "Number of own critical messages and copies of publications that were given up";
      case "dials" -> "Number of attempts to connect to a node";
      case "dials_failed" -> "Number of attempts to connect to a node that failed";
      case "discovery_failures" ->
          "Number of failures of discovery strategies, partial ones included";
      case "entries_unreadable" ->
          "Number of reads of entries that do not fit the type of the program";
      case "events_dropped" -> "Number of events that slow listeners have missed";
      case "handlers_failed" -> "Number of exceptions from handlers and listeners of the program";
      case "journal_failures" -> "Number of failed writes to the data directory";
      case "journal_sync_millis" -> "Time that syncs of the journal have taken, in milliseconds";
      case "journal_syncs" -> "Number of syncs of the journal that have ended";
      case "locks_acquired" -> "Number of locks that were granted to this node";
      case "locks_failed" ->
          "Number of requests about locks that failed, unless the lock was taken";
      case "lock_table_used_percent" ->
          "Share of the room for locks that is taken; 0 except on the leader";
      case "lock_wait_millis" -> "Time that ended requests for locks have waited, in milliseconds";
      case "lock_waits" -> "Number of requests for locks that were granted, refused or withdrawn";
      case "locks_waiting" -> "Number of requests of this node that wait for a lock";
      case "locks_held" -> "Number of locks that this node holds, also for HTTP and BEAM clients";
      case "leaf_faults" -> "Number of problems of leaves, except that they cannot reach some node";
      case "leaf_certificates_due" ->
          "Number of leaves in the register whose certificate needs a renewal";
      case "leaf_problems" -> "Number of current problems that leaves have reported to this node";
      case "nodes_missing" -> "Number of Starling nodes that are down and not replaced";
      case "locks_lost" -> "Number of locks of this node that ended before they were released";
      case "loop_overrun_millis" ->
          "Duration of the steps of the event loop above 1 ms, in milliseconds";
      case "loop_overruns" -> "Number of steps of the event loop above 1 ms";
      case "messages_expired" ->
          "Number of own, relayed and received messages dropped after their lifetime or deadline";
      case "messages_lost" -> "Number of received messages that could not be decoded";
      case "messages_malformed" -> "Number of messages between nodes that were not valid";
      case "messages_outlived" ->
          "Number of own messages of high or normal priority that ended by their chosen lifetime";
      case "messages_too_large" -> "Number of received messages that were too large";
      case "messages_undeliverable" -> "Number of messages to a process that does not exist";
      case "messages_unhandled" ->
          "Number of received messages that were lost to slow or absent handlers";
      case "messages_unknown" -> "Number of messages between nodes that this version does not know";
      case "operations_malformed" -> "Number of requests of Erlang nodes that were not valid";
      case "operations_unknown" -> "Number of requests of Erlang nodes that were not known";
      case "outbox_bytes" -> "Size of the bodies of all pending messages in the outbox";
      case "outbox_damaged" ->
          "Number of bodies and records of the outbox that the disk has damaged";
      case "outbox_delivered" -> "Number of stored messages that their receivers have handled";
      case "outbox_expired" -> "Number of stored messages whose lifetime has ended unconfirmed";
      case "outbox_messages" -> "Number of pending messages in the outbox";
      case "outbox_oldest_seconds" -> "Time for which the oldest message in the outbox has waited";
      case "outbox_used_percent" -> "Share of the outbox that is taken, by messages or by bytes";
      case "overlay_contradictions" ->
          "Number of inconsistent messages about shared data that were dropped";
      case "overlay_crowded_writes" ->
          "Number of writes refused because too many ids have the same hash code";
      case "overlay_divergences" -> "Number of repaired differences in the shared data";
      case "overlay_nacks" -> "Number of times that changes were requested again after a gap";
      case "overlay_stamps_ahead" -> "Number of timestamps that were ignored as too far ahead";
      case "overlay_unsettled_members" ->
          "Number of members with which changes are being exchanged";
      case "overlay_writes_refused" -> "Number of writes of other nodes that were not valid";
      case "own_writes_failed" ->
          "Number of writes of this node that were refused or whose outcome is unknown";
      case "processes_restarted" -> "Number of restarts of internal processes";
      case "ready" -> "1 if this node is ready, so that another one may be stopped, otherwise 0";
      case "refused_at_limit" ->
          "Number of requests that were refused because a table or queue was full";
      case "refused_by_rights" -> "Number of actions that nodes tried without the right to them";
      case "relay_dropped" -> "Number of messages that this node should have forwarded and dropped";
      case "shards_owned" -> "Number of shards and singletons that this node owns, in all groups";
      case "steps_failed" -> "Number of internal errors in the event loop";
      case "store_bytes" -> "Estimated memory of all shared data";
      case "store_limit_bytes" -> "Memory above which this node refuses writes that need more";
      case "store_memory_refusals" ->
          "Number of changes of other nodes that did not fit into the memory";
      case "topic_missed_lost" ->
          "Number of messages that subscribers missed, because they were lost on the way";
      case "topic_missed_slow" ->
          "Number of messages that subscribers missed, because their queue was full";
      case "topic_missed_unreadable" -> "Number of messages that did not fit a subscriber's type";
      case "topic_published" -> "Number of messages that this node has published to topics";
      case "topic_received" -> "Number of messages of topics that this node has received";
      case "topic_subscriptions" -> "Number of subscriptions to topics on this node";
      case "topic_undelivered" ->
          "Number of copies of published messages that were dropped, refused or not confirmed";
      case "unsent_writes" -> "Number of keys whose last write or removal no base has confirmed";
      case "voters" -> "Number of voters, present or missing; 0 without a set of voters";
      case "voters_present" -> "Number of voters that this node reaches, itself included";
      case "voters_wanted" -> "Number of voters that the swarm tries to keep";
      default -> UNKNOWN + name;
    };
  }
}
