package dev.starling.benchmarks.runner;

import java.time.Duration;

/**
 * The amount of work for each measurement.
 *
 * @param pairs number of processes, or pairs of processes, for each contender in a row
 * @param warmUp time before the first measurement of messages
 * @param rounds number of one-way rounds in each pair; the result is their median
 * @param messages number of messages in each round
 * @param pings number of round trips in each pair
 * @param iterations number of measured codec iterations, after the same number for the warm-up; the
 *     result is their mean
 * @param iteration duration of an iteration
 * @param updates number of updates of shared state whose age is measured, after a quarter as many
 *     for the warm-up
 * @param movingEntities number of entities that these updates write in turn, so that even the
 *     slowest contender shows a write before the next one to the same entity
 * @param entities number of entities for all other measurements
 * @param manyEntities number of entities that shows whether the size of the state matters
 * @param steady time that a new cluster runs before the next step
 * @param settle time after many writes until their traffic has ended
 * @param idle duration of the measurement of idle traffic; long enough for work that runs once a
 *     minute
 * @param busy duration of the warm-up with ten times the measured update rate
 * @param updating duration of the measurement with 100 updates a second
 * @param longWarmUp duration of the updates before {@link Contender#STARLING_WARM} is measured
 * @param swarmPercent size of large swarms, in percent of the size that the table names
 */
record Effort(
    int pairs,
    Duration warmUp,
    int rounds,
    int messages,
    int pings,
    int iterations,
    Duration iteration,
    int updates,
    int movingEntities,
    int entities,
    int manyEntities,
    Duration steady,
    Duration settle,
    Duration idle,
    Duration busy,
    Duration updating,
    Duration longWarmUp,
    int swarmPercent) {

  static Effort full(int pairs) {
    return new Effort(
        pairs,
        Duration.ofSeconds(3),
        5,
        200_000,
        20_000,
        3,
        Duration.ofMillis(700),
        800,
        1_000,
        10_000,
        100_000,
        Duration.ofSeconds(5),
        Duration.ofSeconds(20),
        Duration.ofSeconds(60),
        Duration.ofSeconds(10),
        Duration.ofSeconds(30),
        Duration.ofMinutes(10),
        100);
  }

  /** Returns an effort for daily use. */
  static Effort brief() {
    return new Effort(
        1,
        Duration.ofSeconds(2),
        3,
        100_000,
        10_000,
        2,
        Duration.ofMillis(500),
        300,
        1_000,
        10_000,
        100_000,
        Duration.ofSeconds(3),
        Duration.ofSeconds(5),
        Duration.ofSeconds(30),
        Duration.ofSeconds(5),
        Duration.ofSeconds(10),
        Duration.ofMinutes(10),
        100);
  }

  /** Returns the smallest effort that runs everything. The results are meaningless. */
  static Effort quick() {
    return new Effort(
        1,
        Duration.ofMillis(100),
        1,
        5_000,
        500,
        1,
        Duration.ofMillis(100),
        40,
        1_000,
        500,
        1_000,
        Duration.ofSeconds(1),
        Duration.ofSeconds(1),
        Duration.ofSeconds(2),
        Duration.ofSeconds(1),
        Duration.ofSeconds(2),
        Duration.ofSeconds(1),
        10);
  }

  /** Returns the number of nodes to start for a swarm that has this size in the table. */
  int nodes(int size) {
    return size * swarmPercent / 100;
  }

  /** Returns the number of round trips of critical messages. */
  int criticalPings() {
    return messages / 20;
  }

  /** Returns the number of samples. What takes minutes and is not published gets one. */
  int pairs(Row row, Contender contender) {
    boolean variant = contender == Contender.STARLING_C1 || contender == Contender.STARLING_WARM;
    return variant || row == Row.SIMULATION || row == Row.REPLICATION_MANY ? 1 : pairs;
  }
}
