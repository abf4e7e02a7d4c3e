package dev.starling.benchmarks.runner;

import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/** A line of the table, with its unit. */
enum Metric {
  TUPLE_ENCODE("small tuple, encode", "ns", "ns_per_op", 1, false),
  TUPLE_DECODE("small tuple, decode", "ns", "ns_per_op", 1, false),
  LIST_ENCODE("10k maps of 5 fields, encode", "ms", "ns_per_op", 1e6, false),
  LIST_DECODE("10k maps of 5 fields, decode", "ms", "ns_per_op", 1e6, false),
  ONE_WAY("messages of 100 B, one way", "k/s", "per_second", 1e3, true),
  PING_PONG_P50("ping-pong, p50", "µs", "p50_us", 1, false),
  PING_PONG_P99("ping-pong, p99", "µs", "p99_us", 1, false),
  ONE_WAY_TLS("messages of 100 B over TLS, one way", "k/s", "per_second", 1e3, true),
  PING_PONG_TLS_P50("ping-pong over TLS, p50", "µs", "p50_us", 1, false),
  PING_PONG_TLS_P99("ping-pong over TLS, p99", "µs", "p99_us", 1, false),
  ONE_WAY_CRITICAL("critical messages of 100 B, one way", "k/s", "per_second", 1e3, true),
  PING_PONG_CRITICAL("critical ping-pong, p50", "µs", "p50_us", 1, false),
  PING_PONG_POLLING("critical ping-pong with `busyPolling`, p50", "µs", "p50_us", 1, false),
  SET_MERGE_1K("OR-set of 1k, merge, 1 % differ", "µs", 1_000),
  SET_MERGE_10K("OR-set of 10k, merge, 1 % differ", "µs", 10_000),
  SET_MERGE_100K("OR-set of 100k, merge, 1 % differ", "µs", 100_000),
  SET_EQUAL("OR-set of 100k, merge with an equal one", "µs", 100_000),
  SET_DELTA_1K("OR-set of 1k, delta of one element", "µs", 1_000),
  SET_DELTA_10K("OR-set of 10k, delta of one element", "µs", 10_000),
  SET_DELTA_100K("OR-set of 100k, delta of one element", "µs", 100_000),
  SET_ADD("OR-set of 100k, add one", "µs", 100_000),
  HEAP_LOCAL("heap for each of 100k strings, written here", "B", "local_bytes", 1, false),
  HEAP_TRANSFERRED("heap for each, after a transfer", "B", "transferred_bytes", 1, false),
  HEAP_BARE("heap for each in a bare HashSet", "B", "bare_bytes", 1, false),
  MAP_MERGE("map of 10k registers, merge, 1 % differ", "µs", 10_000),
  MAP_DELTA("map of 10k registers, delta of one key", "µs", 10_000),
  UPDATE_P50("update, until visible at another node, p50", "ms"),
  UPDATE_P99("update, until visible at another node, p99", "ms"),
  FILL("10k entities written, until another node has all", "s", "filled_ms", 1e3, false),
  IDLE("traffic of 3 idle nodes, 10k entities", "kB/s"),
  UPDATES_TRAFFIC("traffic of 100 updates/s, 10k entities", "kB/s"),
  UPDATES_PROCESSOR("processor for 100 updates/s, 3 processes", "% of a core"),
  IDLE_MANY("traffic of 3 idle nodes, 100k entities", "kB/s"),
  MAP_WRITES("map on 3 nodes, writes by 8 threads", "k/s", "writes_per_second", 1e3, true),
  MAP_WRITE_P50("map on 3 nodes, one write at a time, p50", "µs", "write_p50_us", 1, false),
  MAP_READS("map on 3 nodes, reads by one thread", "k/s", "reads_per_second", 1e3, true),
  MAP_READS_BARE(
      "the same reads of a `ConcurrentHashMap`", "k/s", "bare_reads_per_second", 1e3, true),
  MAJORITY_WRITES(
      "writes that 2 of 3 nodes have, 8 threads", "k/s", "writes_per_second", 1e3, true),
  MAJORITY_WRITE_P50("one such write at a time, p50", "µs", "write_p50_us", 1, false),
  TOPIC("topic with 3 subscribing nodes, messages of 100 B", "k/s", "per_second", 1e3, true),
  TOPIC_CRITICAL("the same, critical", "k/s", "per_second", 1e3, true),
  SIZE("`size()` of 200k entries", "ns"),
  SIZE_GROWTH("`size()`, 200k against 20k entries", "times"),
  PAGE("page of 100 of 200k entries", "µs"),
  PAGE_GROWTH("page, 200k against 20k entries", "times"),
  RESTORE("restore of 200k entries, processor time", "s"),
  RESTORE_SHARE("restore against writing them, processor time", "times"),
  STORE_WRITE("1M entries written, with a data directory", "s"),
  RESTART_SHARE("restart with them, against writing them", "times"),
  LATE_JOIN_SHARE("a new node gets them, against writing them", "times"),
  WRITE_HEAP("smallest heap to write 100k entries", "MB"),
  RESTART_HEAP_SHARE("smallest heap to restart with them, against that", "times"),
  ENTRY_HEAP_FIRST(
      "heap for each of the first 100k numbers in a map", "B", "first_bytes", 1, false),
  ENTRY_HEAP_FURTHER("heap for each of 100k more", "B", "further_bytes", 1, false),
  JOIN("third member joins, with the start of its JVM", "s", "", 1e3, false),
  MEMBER_MEMORY("resident memory of a member after its start", "MB"),
  FORMATION("3 members start at once, until all agree on a leader", "s", "", 1e3, false),
  FAILOVER("leader of 3 is killed, until the others agree", "ms"),
  FAILOVER_OF_9("leader of 9 is killed, until the others agree", "ms"),
  NODE_START("`./starling node`, until HTTP answers", "s", "", 1e3, false),
  NODE_MEMORY("resident memory of `./starling node` after its start", "MB"),
  NODE_FORMATION("3 of them at once, until all agree on a leader", "s", "", 1e3, false),
  FORMATION_OF_100("100 nodes in one JVM, until all see all and agree", "s", "", 1e3, false),
  IDLE_AMONG_10("traffic of an idle node among 10", "kB/s"),
  IDLE_AMONG_100("traffic of an idle node among 100", "kB/s"),
  FORMATION_OF_300("300 nodes in one JVM, until all see all and agree", "s", "", 1e3, false),
  SIMULATION("1,000 simulated nodes, one virtual minute", "s"),
  SIMULATION_BYTES("all messages of that simulation", "MB"),
  LOAD_AMONG_100("traffic of a simulated node among 100", "kB/s"),
  LOAD_AMONG_1000("traffic of a simulated node among 1,000", "kB/s"),
  WRITES_MEMORY("writes, 64 at a time, in memory", "k/s", "memory_per_second", 1e3, true),
  WRITES_OS("writes, 64 at a time, `--fsync os`", "k/s", "os_per_second", 1e3, true),
  WRITES_ALWAYS("writes, 64 at a time, `--fsync always`", "k/s", "always_per_second", 1e3, true),
  WRITE_MEMORY_P50("one write at a time, in memory, p50", "µs", "memory_p50_us", 1, false),
  WRITE_OS_P50("one write at a time, `--fsync os`, p50", "µs", "os_p50_us", 1, false),
  WRITE_ALWAYS_P50("one write at a time, `--fsync always`, p50", "µs", "always_p50_us", 1, false),
  WRITE_MEMORY_P99("one write at a time, in memory, p99", "µs", "memory_p99_us", 1, false),
  WRITE_OS_P99("one write at a time, `--fsync os`, p99", "µs", "os_p99_us", 1, false),
  WRITE_ALWAYS_P99("one write at a time, `--fsync always`, p99", "µs", "always_p99_us", 1, false);

  private final String title;
  private final String unit;
  private final String resultName;
  private final double resultUnits;
  private final boolean moreIsBetter;
  private final int size;

  /** Creates a metric for a set or map with {@code size} elements. */
  Metric(String title, String unit, int size) {
    this(title, unit, "ns_per_op", 1e3, false, size);
  }

  /** Creates a metric whose results already have the unit of the table. */
  Metric(String title, String unit) {
    this(title, unit, "", 1, false, 0);
  }

  Metric(String title, String unit, String resultName, double resultUnits, boolean moreIsBetter) {
    this(title, unit, resultName, resultUnits, moreIsBetter, 0);
  }

  private Metric(
      String title,
      String unit,
      String resultName,
      double resultUnits,
      boolean moreIsBetter,
      int size) {
    this.title = title;
    this.unit = unit;
    this.resultName = resultName;
    this.resultUnits = resultUnits;
    this.moreIsBetter = moreIsBetter;
    this.size = size;
  }

  String title() {
    return title;
  }

  String unit() {
    return unit;
  }

  /** Returns the name of this result in the output of a contender's process. */
  String resultName() {
    return resultName;
  }

  /** Converts a printed result to the unit of the table. */
  double inUnit(double result) {
    return result / resultUnits;
  }

  /** Returns the number of elements in the set or map; 0 for other kinds. */
  int size() {
    return size;
  }

  boolean moreIsBetter() {
    return moreIsBetter;
  }

  /** Returns the best other library; empty if none was measured. */
  Optional<Contender> bestPeer(Map<Contender, Double> medians) {
    Comparator<Contender> byFigure =
        Comparator.comparing(contender -> medians.getOrDefault(contender, 0.0));
    return medians.keySet().stream()
        .filter(Contender::isPeer)
        .max(moreIsBetter ? byFigure : byFigure.reversed());
  }

  /** Returns by which factor {@code ours} is better than {@code theirs}. */
  double timesBetter(double ours, double theirs) {
    return moreIsBetter ? ours / theirs : theirs / ours;
  }
}
