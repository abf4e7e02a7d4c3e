package dev.starling.benchmarks.runner;

import dev.starling.benchmarks.workload.Work;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A unit of measurement that can be run separately. It produces one or more metrics. */
enum Row {
  TUPLE_ENCODE(Kind.CODEC),
  TUPLE_DECODE(Kind.CODEC),
  LIST_ENCODE(Kind.CODEC),
  LIST_DECODE(Kind.CODEC),
  ONE_WAY(Kind.MESSAGES),
  PING_PONG(Kind.MESSAGES),
  ONE_WAY_TLS(Kind.MESSAGES),
  PING_PONG_TLS(Kind.MESSAGES),
  ONE_WAY_CRITICAL(Kind.MESSAGES),
  PING_PONG_CRITICAL(Kind.MESSAGES),
  PING_PONG_POLLING(Kind.MESSAGES),
  SET_MERGE(Kind.STATE),
  SET_EQUAL(Kind.STATE),
  SET_DELTA(Kind.STATE),
  SET_ADD(Kind.STATE),
  SET_HEAP(Kind.HEAP),
  MAP_MERGE(Kind.STATE),
  MAP_DELTA(Kind.STATE),
  REPLICATION(Kind.REPLICATION),
  REPLICATION_MANY(Kind.REPLICATION),
  MAP_ACCESS(Kind.MAP),
  MAJORITY_WRITE(Kind.MAJORITY),
  TOPIC(Kind.TOPIC),
  TOPIC_CRITICAL(Kind.TOPIC),
  LISTING(Kind.STORE),
  RESTORE(Kind.STORE),
  RESTART_AND_JOIN(Kind.STORE),
  RESTART_HEAP(Kind.STORE),
  ENTRY_HEAP(Kind.MAP_HEAP),
  CLUSTER(Kind.CLUSTER),
  CLUSTER_OF_9(Kind.CLUSTER),
  NODE(Kind.NODE),
  SWARM_OF_100(Kind.LARGE),
  SWARM_OF_300(Kind.LARGE),
  SIMULATION(Kind.LARGE),
  WRITES(Kind.WRITES);

  private final Kind kind;

  Row(Kind kind) {
    this.kind = kind;
  }

  Kind kind() {
    return kind;
  }

  List<Metric> metrics() {
    return switch (this) {
      case TUPLE_ENCODE -> List.of(Metric.TUPLE_ENCODE);
      case TUPLE_DECODE -> List.of(Metric.TUPLE_DECODE);
      case LIST_ENCODE -> List.of(Metric.LIST_ENCODE);
      case LIST_DECODE -> List.of(Metric.LIST_DECODE);
      case ONE_WAY -> List.of(Metric.ONE_WAY);
      case PING_PONG -> List.of(Metric.PING_PONG_P50, Metric.PING_PONG_P99);
      case ONE_WAY_TLS -> List.of(Metric.ONE_WAY_TLS);
      case PING_PONG_TLS -> List.of(Metric.PING_PONG_TLS_P50, Metric.PING_PONG_TLS_P99);
      case ONE_WAY_CRITICAL -> List.of(Metric.ONE_WAY_CRITICAL);
      case PING_PONG_CRITICAL -> List.of(Metric.PING_PONG_CRITICAL);
      case PING_PONG_POLLING -> List.of(Metric.PING_PONG_POLLING);
      case SET_MERGE -> List.of(Metric.SET_MERGE_1K, Metric.SET_MERGE_10K, Metric.SET_MERGE_100K);
      case SET_EQUAL -> List.of(Metric.SET_EQUAL);
      case SET_DELTA -> List.of(Metric.SET_DELTA_1K, Metric.SET_DELTA_10K, Metric.SET_DELTA_100K);
      case SET_ADD -> List.of(Metric.SET_ADD);
      case SET_HEAP -> List.of(Metric.HEAP_LOCAL, Metric.HEAP_TRANSFERRED, Metric.HEAP_BARE);
      case MAP_MERGE -> List.of(Metric.MAP_MERGE);
      case MAP_DELTA -> List.of(Metric.MAP_DELTA);
      case REPLICATION ->
          List.of(
              Metric.UPDATE_P50,
              Metric.UPDATE_P99,
              Metric.FILL,
              Metric.IDLE,
              Metric.UPDATES_TRAFFIC,
              Metric.UPDATES_PROCESSOR);
      case REPLICATION_MANY -> List.of(Metric.IDLE_MANY);
      case MAP_ACCESS ->
          List.of(Metric.MAP_WRITES, Metric.MAP_WRITE_P50, Metric.MAP_READS, Metric.MAP_READS_BARE);
      case MAJORITY_WRITE -> List.of(Metric.MAJORITY_WRITES, Metric.MAJORITY_WRITE_P50);
      case TOPIC -> List.of(Metric.TOPIC);
      case TOPIC_CRITICAL -> List.of(Metric.TOPIC_CRITICAL);
      case LISTING -> List.of(Metric.SIZE, Metric.SIZE_GROWTH, Metric.PAGE, Metric.PAGE_GROWTH);
      case RESTORE -> List.of(Metric.RESTORE, Metric.RESTORE_SHARE);
      case RESTART_AND_JOIN ->
          List.of(Metric.STORE_WRITE, Metric.RESTART_SHARE, Metric.LATE_JOIN_SHARE);
      case RESTART_HEAP -> List.of(Metric.WRITE_HEAP, Metric.RESTART_HEAP_SHARE);
      case ENTRY_HEAP -> List.of(Metric.ENTRY_HEAP_FIRST, Metric.ENTRY_HEAP_FURTHER);
      case CLUSTER -> List.of(Metric.JOIN, Metric.MEMBER_MEMORY, Metric.FORMATION, Metric.FAILOVER);
      case CLUSTER_OF_9 -> List.of(Metric.FAILOVER_OF_9);
      case NODE -> List.of(Metric.NODE_START, Metric.NODE_MEMORY, Metric.NODE_FORMATION);
      case SWARM_OF_100 ->
          List.of(Metric.FORMATION_OF_100, Metric.IDLE_AMONG_10, Metric.IDLE_AMONG_100);
      case SWARM_OF_300 -> List.of(Metric.FORMATION_OF_300);
      case SIMULATION ->
          List.of(
              Metric.SIMULATION,
              Metric.SIMULATION_BYTES,
              Metric.LOAD_AMONG_100,
              Metric.LOAD_AMONG_1000);
      case WRITES ->
          List.of(
              Metric.WRITES_MEMORY,
              Metric.WRITES_OS,
              Metric.WRITES_ALWAYS,
              Metric.WRITE_MEMORY_P50,
              Metric.WRITE_OS_P50,
              Metric.WRITE_ALWAYS_P50,
              Metric.WRITE_MEMORY_P99,
              Metric.WRITE_OS_P99,
              Metric.WRITE_ALWAYS_P99);
    };
  }

  /** Returns the exchange between two processes; null for other kinds. */
  @Nullable Work messages() {
    return switch (this) {
      case ONE_WAY, ONE_WAY_TLS, ONE_WAY_CRITICAL -> Work.ONE_WAY;
      case PING_PONG, PING_PONG_TLS, PING_PONG_CRITICAL, PING_PONG_POLLING -> Work.PING_PONG;
      default -> null;
    };
  }

  /**
   * Returns the name of the term for {@link Kind#CODEC}, and {@code set} or {@code map} for {@link
   * Kind#STATE}.
   */
  String subject() {
    return words()[0];
  }

  /** Returns the measured operation, such as {@code encode} or {@code merge}. */
  String action() {
    return words()[1];
  }

  private String[] words() {
    return name().toLowerCase(Locale.ROOT).split("_", 2);
  }

  boolean isOverTls() {
    return this == ONE_WAY_TLS || this == PING_PONG_TLS;
  }

  /** Returns whether messages have to be sent again until they are acknowledged. */
  boolean isCritical() {
    return this == ONE_WAY_CRITICAL || this == PING_PONG_CRITICAL || this == PING_PONG_POLLING;
  }

  boolean suits(Contender contender) {
    if (contender == Contender.STARLING_C1) {
      // These rows measure JVMs that have just started, while the JIT compilers are busy.
      return this == REPLICATION || this == SWARM_OF_100 || kind == Kind.CLUSTER;
    }
    if (contender == Contender.STARLING_WARM) {
      return this == REPLICATION;
    }
    boolean ours = contender == Contender.STARLING;
    return kind.suits(contender)
        && switch (this) {
          case REPLICATION_MANY, PING_PONG_POLLING -> ours;
          case ONE_WAY_TLS, PING_PONG_TLS -> ours || contender == Contender.BEAM;
          // JGroups acknowledges all messages.
          case ONE_WAY_CRITICAL, PING_PONG_CRITICAL, TOPIC_CRITICAL ->
              ours || contender == Contender.JGROUPS;
          default -> true;
        };
  }

  /** Returns the name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
