package dev.starling.server.metrics;

/**
 * Describes the counters and gauges that a node lists by name. {@code docs/reference/routes.md} is
 * generated from the help of all metrics.
 */
final class MetricHelp {
  /** Begins the help of a name that is missing here. Prometheus needs a help for each metric. */
  static final String UNKNOWN = "The value of ";

  private MetricHelp() {}

  static String of(String name) {
    return switch (name) {
      case "callers_turned_away" ->
          "Number of callers that had to try again, because this node was busy with TLS handshakes";
      case "candidates" ->
          "Number of nodes that are connected, being connected, or known to discovery";
      case "candidates_refused" ->
          "Number of node names that were ignored because there were too many";
      case "critical_lost" ->
          "Number of own critical messages and copies of publications that were given up";
      case "dials" -> "Number of attempts to connect to a node";
      case "dials_failed" -> "Number of attempts to connect to a node that failed";
      case "discovery_failures" ->
          "Number of failures of discovery strategies, partial ones included";
      case "journal_sync_millis" ->
          "Time of all fsyncs of the data directory, including a running one, in milliseconds";
      case "journal_syncs" -> "Number of fsyncs of the data directory that have ended";
      case "locks_acquired" -> "Number of locks that were granted to this node";
      case "locks_failed" ->
          "Number of requests about locks that failed although the lock was not taken";
      case "lock_table_used_percent" ->
          "Share of the room for locks that is taken; 0 except on the leader";
      case "lock_wait_millis" -> "Time that ended requests for locks have waited, in milliseconds";
      case "lock_waits" -> "Number of requests for locks that were granted, refused or withdrawn";
      case "locks_waiting" -> "Number of requests of this node that wait for a lock";
      case "locks_held" -> "Number of locks that this node holds, also for HTTP and BEAM clients";
      case "leaf_faults" -> "Number of problems of leaves that fire the alert StarlingLeafProblem";
      case "leaf_certificates_due" ->
          "Number of leaves whose certificate needs a renewal; only with a register";
      case "leaf_problems" -> "Number of current problems that leaves have reported to this node";
      case "nodes_missing" ->
          "Number of Starling nodes that are down, unless as many have joined since; no leaves";
      case "locks_lost" -> "Number of locks of this node that ended before they were released";
      case "messages_expired" ->
          "Number of own, published, relayed and received messages past their lifetime or deadline";
      case "messages_outlived" ->
          "Number of own messages of high or normal priority that ended by their chosen lifetime";
      case "outbox_bytes" -> "Size of the bodies of all pending messages in the outbox";
      case "outbox_damaged" ->
          "Number of stored messages and records of the outbox that were lost to damage";
      case "outbox_delivered" ->
          "Number of stored messages whose first outcome is that their receiver has handled them";
      case "outbox_expired" -> "Number of stored messages whose lifetime has ended unconfirmed";
      case "outbox_messages" -> "Number of pending messages in the outbox";
      case "outbox_oldest_seconds" -> "Time for which the oldest message in the outbox has waited";
      case "outbox_used_percent" -> "Share of the outbox that is taken, by messages or by bytes";
      case "overlay_unsettled_members" ->
          "Number of connected members that, as far as this node knows, still have other data";
      case "ready" -> "1 if this node is ready, so that another one may be stopped, otherwise 0";
      case "shards_owned" ->
          "Number of shards and singletons that this node owns in all groups, also for BEAM clients";
      case "store_bytes" -> "Estimated memory of all shared data";
      case "store_limit_bytes" -> "Memory above which this node refuses writes that need more";
      case "topic_published" -> "Number of messages that this node has published to topics";
      case "topic_received" -> "Number of messages of topics that this node has received";
      case "topic_subscriptions" -> "Number of subscriptions to topics on this node";
      case "unsent_writes" ->
          "Number of keys whose last change no base has confirmed; only on a restricted leaf";
      case "voters" -> "Number of voters, present or missing; 0 without a set of voters";
      case "voters_present" ->
          "Number of voters that this node reaches, itself included; 0 without a set of voters";
      case "voters_wanted" ->
          "Number of voters that the swarm tries to keep; 0 without a set of voters";
      case "entries_unreadable" ->
          fault("Number of reads of entries that do not fit the type of the program");
      case "events_dropped" -> fault("Number of events that slow listeners have missed");
      case "handlers_failed" ->
          fault("Number of exceptions from handlers and listeners of the program");
      case "journal_failures" -> fault("Number of failed writes to the data directory");
      case "loop_overrun_millis" ->
          fault("Duration of the steps of the event loop above 1 ms, in milliseconds");
      case "loop_overruns" ->
          fault(
              "Number of steps of the event loop above 1 ms; some are normal in the first seconds");
      case "messages_lost" -> fault("Number of received messages that could not be decoded");
      case "messages_malformed" -> fault("Number of messages between nodes that were not valid");
      case "messages_too_large" -> fault("Number of received messages that were too large");
      case "messages_undeliverable" -> fault("Number of messages to a process that does not exist");
      case "messages_unhandled" ->
          fault("Number of received messages that were lost to slow or absent handlers");
      case "messages_unknown" ->
          fault("Number of messages between nodes that this version does not know");
      case "operations_malformed" ->
          fault("Number of requests of Erlang nodes that were not valid");
      case "operations_unknown" -> fault("Number of requests of Erlang nodes that were not known");
      case "overlay_contradictions" ->
          fault("Number of inconsistent messages about shared data that were dropped");
      case "overlay_crowded_writes" ->
          fault("Number of writes refused because too many ids have the same hash code");
      case "overlay_divergences" -> fault("Number of repaired differences in the shared data");
      case "overlay_nacks" ->
          fault("Number of times that changes were requested again after a gap");
      case "overlay_stamps_ahead" ->
          fault("Number of received timestamps that were more than 60 s ahead");
      case "overlay_writes_refused" -> fault("Number of writes of other nodes that were not valid");
      case "own_writes_failed" ->
          fault("Number of writes of this node that were refused or whose outcome is unknown");
      case "processes_restarted" -> fault("Number of restarts of internal processes");
      case "refused_at_limit" ->
          fault("Number of requests that were refused because a table or queue was full");
      case "refused_by_rights" ->
          fault("Number of actions that nodes tried without the right to them");
      case "relay_dropped" ->
          fault("Number of messages that this node should have forwarded and dropped");
      case "steps_failed" -> fault("Number of internal errors in the event loop");
      case "store_memory_refusals" ->
          fault(
              "Number of changes of other nodes that did not fit into memory; the node shows old data");
      case "topic_missed_lost" ->
          fault("Number of messages that subscribers missed, because they were lost on the way");
      case "topic_missed_slow" ->
          fault("Number of messages that subscribers missed, because their queue was full");
      case "topic_missed_unreadable" ->
          fault("Number of messages that did not fit a subscriber's type");
      case "topic_undelivered" ->
          fault(
              "Number of copies of published messages that were dropped, refused or not confirmed");
      default -> UNKNOWN + name;
    };
  }

  private static String fault(String help) {
    return help + ". Stays near 0 on a healthy node";
  }
}
