package dev.starling.core.problem;

import dev.starling.core.api.Problem;
import dev.starling.core.api.Problem.Kind;

/**
 * The catalogue of all that a node can report as a problem. {@code docs/reference/problems.md} has
 * a section for each code, with an entry for each constant.
 *
 * <p>A constant has the nearest kind and its {@linkplain Problem#code code}. If the node gives a
 * fixed advice, that follows, and the manual quotes it. Advice that depends on the case is worded
 * where it is reported.
 *
 * <p>Leaves send the {@link Kind} to their bases, so it gets no new constants. Give a new cause a
 * new code. Only the codes that equal their kind have several constants, for different subjects.
 */
public enum ProblemCause {
  DISK(Kind.DISK, "disk", "Check the disk, or the network to its volume"),
  DISK_SET_ASIDE(Kind.DISK, "disk"),
  ACKS_NOT_DURABLE(
      Kind.DISK,
      "acks-not-durable",
      "start it with durableAcks (--durable-acks), too. If it has no data directory,"
          + " make it a leaf, or an observer in a swarm with voters"),
  STATE_MEMORY(
      Kind.STATE,
      "state",
      "remove entries, or start the nodes with more store-memory; \"starling inspect\""
          + " lists the largest maps"),
  STATE_WRITES(Kind.STATE, "state"),
  STATE_COLLECTION(Kind.STATE, "state", "replace or remove it, or update this program"),
  STATE_WATCH(Kind.STATE, "state", "find the exception in the log, and remove its cause"),
  STATE_NODE(Kind.STATE, "state"),
  STATE_WRITERS(
      Kind.STATE,
      "state",
      "reuse names, or move the data to a new swarm with \"starling restore --values-only\", after"
          + " all writers have stopped and the outboxes are empty"),
  UNRETIRED_STARTS(
      Kind.STATE,
      "unretired-starts",
      "connect all listed members to this node for half an hour, and again after"
          + " replica-retention"),
  SWARM_CHANGED(Kind.SWARM, "swarm-changed"),
  QUORUM(Kind.QUORUM, "quorum"),
  QUORUM_SETTINGS(
      Kind.QUORUM,
      "quorum",
      "unless a deployment is changing that setting, give all nodes the same"),
  TOO_FEW_VOTERS(Kind.QUORUM, "too-few-voters"),
  COMMANDER_UNREACHABLE(
      Kind.QUORUM,
      "commander-unreachable",
      "check that discovery finds it, that its name resolves, and the cookie"),
  COMMANDER_RELAYED(Kind.QUORUM, "commander-relayed"),
  JOBS_NEED_QUORUM(Kind.QUORUM, "jobs-need-quorum"),
  COMMANDER_LACKS_JOB(
      Kind.QUORUM,
      "commander-lacks-job",
      "Start it with swarm.singleton, or give nodes without it the role observer"),
  TASK_FAILING(Kind.PROCESS, "task-failing"),
  TASK_STUCK(
      Kind.PROCESS,
      "task-stuck",
      "the log shows where it is. Give its blocking calls a time limit, or pass their"
          + " sockets to closeAtEnd"),
  SHARDS(Kind.SHARDS, "shards"),
  LEASE_LOST(Kind.STATE, "lease-lost"),
  WRITES_NOT_HANDED_OVER(
      Kind.STATE,
      "writes-not-handed-over",
      "Check whether this node was paused, its disk, and its links to the voters"),
  OLD_LEADER_AWAITED(Kind.STATE, "old-leader-awaited"),
  GRANT_WAITS_FOR_DATA(Kind.STATE, "grant-waits-for-data"),
  VOTERS_WAIT_FOR_DATA(
      Kind.STATE,
      "voters-wait-for-data",
      "Check its disk, its memory for shared data and its links, or start a further node as"
          + " a spare"),
  LOCK_TABLE_NEARLY_FULL(
      Kind.STATE,
      "lock-table-nearly-full",
      "take fewer at once, or shorten their minimum holding times"),
  DISCOVERY(Kind.DISCOVERY, "discovery"),
  PEER(Kind.PEER, "peer"),
  PEER_MEMBERS(Kind.PEER, "peer", "divide the nodes into several swarms"),
  PEER_TWIN(Kind.PEER, "peer", "stop one of them, or give it another --name"),
  CANDIDATE(Kind.CANDIDATE, "candidate"),
  SILENT(Kind.CANDIDATE, "silent", "it may be suspended, or lack processor time"),
  SWARM(Kind.SWARM, "swarm", "if they should be one swarm, give both the same swarm name"),
  TOO_OLD(
      Kind.PEER,
      "too-old",
      "upgrade the swarm to 0.12 first, or stop all nodes and start them with the new release"),
  STALLS(Kind.PEER, "stalls", "lower the MTU of the network interface on both hosts to that size"),
  LINK_OVERLOADED(
      Kind.PEER,
      "link-overloaded",
      "unless this is a transfer that will end, send less, or give messages a lifetime"),
  CHANNEL_CROWDED(
      Kind.PEER,
      "channel-crowded",
      "start the vehicles with --leaf, or raise ping-interval, suspect-after and" + " down-after"),
  CERTIFICATE(Kind.CERTIFICATE, "certificate"),
  UNUSABLE_CERTIFICATE(
      Kind.CERTIFICATE, "unusable-certificate", "correct that before this node restarts"),
  LOCKED_OUT(Kind.CERTIFICATE, "locked-out"),
  /**
   * Its kind fires no alert. A connection outlasts new files, so after a correct change of the
   * authority all nodes that have not connected since look like one that was missed.
   */
  AUTHORITY_WITHDRAWN(
      Kind.CANDIDATE, "authority-withdrawn", "Replace them, or trust that authority again"),
  REVOKED(Kind.CANDIDATE, "revoked"),
  PLAIN(Kind.PLAIN, "plain", "give it a certificate, or see the log of both nodes"),
  UNUSABLE_FILE(Kind.RIGHTS, "unusable-file", "correct that before this node restarts"),
  RIGHTS(Kind.RIGHTS, "rights", "grant it, or stop what needs it there"),
  REFUSED(Kind.RIGHTS, "refused"),
  /** An operator wants this refusal, so its kind is one that fires no alert. */
  SUSPENDED(Kind.CANDIDATE, "suspended"),
  CRITICAL_LOST(Kind.PEER, "critical-lost"),
  CRITICAL_ABANDONED(Kind.PEER, "critical-abandoned"),
  HANDLER_FAILED(
      Kind.PROCESS,
      "handler-failed",
      "A message comes again only if it is sent through the outbox, and this node has"
          + " redeliverOnFailure (redeliver-on-failure)"),
  HANDLER_STALLED(Kind.PROCESS, "handler-stalled"),
  SENDER_FLOODS(Kind.PROCESS, "sender-floods", "check that sender, or make the program faster"),
  INBOX_STALLED(Kind.PROCESS, "inbox-stalled"),
  LISTENER_MISSING(Kind.PEER, "listener-missing", "start that process"),
  INCARNATION_OUTDATED(
      Kind.PEER,
      "incarnation-outdated",
      "upgrade it, and grant \"write\" there to this node and the relay, or restart it with"
          + " the right time"),
  OUTBOX_FULL(Kind.DISK, "outbox-full"),
  OUTBOX_DISK(Kind.DISK, "outbox-disk"),
  OUTBOX_DAMAGED(Kind.DISK, "outbox-damaged"),
  OUTBOX_EXPIRED(
      Kind.PEER,
      "outbox-expired",
      "list the outbox by the outcome \"expired\", and send again what is still needed,"
          + " with a new idempotency key if it had one"),
  OUTBOX_NAME(Kind.PEER, "outbox-name", "if you meant that node, send them again"),
  OUTBOX_NO_MATCH(
      Kind.PEER,
      "outbox-no-match",
      "start an ordinary node that matches, or send them to another receiver"),
  OUTBOX_BASE_ABSENT(
      Kind.PEER,
      "outbox-base-absent",
      "bring it back under this name, or send them to another node, or to a pattern such as"
          + " base@*"),
  OUTBOX_STALLED(Kind.PEER, "outbox-stalled"),
  OUTBOX_BLOCKED(Kind.PEER, "outbox-blocked"),
  HANDLER_RETRYING(
      Kind.PROCESS,
      "handler-retrying",
      "remove the cause, or cancel the message on its sender, which erases it"),
  OUTBOX_CLOCK(
      Kind.CLOCK,
      "outbox-clock",
      "set the clock, let a node with the right time connect, or cancel them, which erases"
          + " them"),
  OUTBOX_AGE_UNKNOWN(Kind.CLOCK, "outbox-age-unknown", "check the clocks of both nodes"),
  TIMERS_LATE(
      Kind.PROCESS, "timers-late", "give the process more CPU or heap, or raise suspect-after"),
  BUSY(Kind.PROCESS, "busy", "This ends when all are connected; more CPU shortens it"),
  PROCESS_LOOP(Kind.PROCESS, "process", "the log has the error; restart the node if this goes on"),
  PROCESS_ERLANG(Kind.PROCESS, "process", "find the node that ends it, or the error, in the log"),
  CLOCK(Kind.CLOCK, "clock", "set the clock that is wrong, or run NTP there"),
  CLOCKS_DIFFER(Kind.CLOCK, "clocks-differ", "compare these clocks, and set the wrong one"),
  NO_ROOM(Kind.PEER, "no-room"),
  IDLE_LIMIT(Kind.PEER, "idle-limit"),
  LEAF_CERTIFICATE(
      Kind.CERTIFICATE,
      "leaf-certificate",
      "renew it before, or this leaf cannot connect any more. A new one is seen here when"
          + " the leaf connects again"),
  CERTIFICATE_BINDS_NO_NAME(Kind.RIGHTS, "certificate-binds-no-name"),
  RESTRICTED_WITHOUT_TLS(
      Kind.RIGHTS,
      "restricted-without-tls",
      "require TLS once each leaf, also a parked one, has its own certificate"),
  UNLISTED_READ(
      Kind.RIGHTS, "unlisted-read", "give each node a line, and remove \"unlisted allow\""),
  SERVED_ELSEWHERE(Kind.RIGHTS, "served-elsewhere", "give all ordinary nodes the same rights"),
  GRANTS_DIFFER(Kind.RIGHTS, "grants-differ", "give all bases the same rights"),
  NOT_GRANTED(Kind.RIGHTS, "not-granted"),
  BETWEEN_LEAVES(
      Kind.RIGHTS, "between-leaves", "let a program on a base pass them on, or use shared data"),
  RESTART_TO_CONVERT(Kind.RIGHTS, "restart-to-convert", "restart it to apply that"),
  WRITE_FORBIDDEN(Kind.RIGHTS, "write-forbidden"),
  WRITES_DELAYED(
      Kind.STATE,
      "writes-delayed",
      "remove entries, or raise \"quota:\" in the rights of the bases"),
  FEED_STALLED(Kind.STATE, "feed-stalled"),
  HISTORY_AWAITED(
      Kind.STATE,
      "history-awaited",
      "Start a node that still has the data, run \"starling restore FILE\", or run"
          + " \"starling restore --none\" if there is no backup. A restore brings back keys that"
          + " were removed after the backup, and after \"starling restore --none\" the leaves set"
          + " aside what they may only read"),
  HISTORY_LOST(Kind.STATE, "history-lost"),
  REMOVALS_LOST(
      Kind.STATE,
      "removals-lost",
      "repeat them. If its rights are wrong and no base has accepted it since, correct them"
          + " and restart it instead"),
  MESSAGES_OF_OLD_NAME(
      Kind.STATE,
      "messages-of-old-name",
      "\"starling outbox list\" shows them, and \"starling outbox cancel\" stops those that"
          + " must not arrive"),
  SWARM_MOVED(Kind.SWARM, "swarm-moved"),
  REGISTER_FOREIGN_VALUE(
      Kind.STATE, "register-foreign-value", "remove them, or give the register another map"),
  REGISTER_UNWRITTEN(Kind.STATE, "register-unwritten");

  private final Kind kind;
  private final String code;
  private final String advice;

  ProblemCause(Kind kind, String code) {
    this(kind, code, "");
  }

  ProblemCause(Kind kind, String code, String advice) {
    this.kind = kind;
    this.code = code;
    this.advice = advice;
  }

  public Kind kind() {
    return kind;
  }

  public String code() {
    return code;
  }

  /** Returns the fixed advice for the text of a problem; empty if there is none. */
  public String advice() {
    return advice;
  }
}
