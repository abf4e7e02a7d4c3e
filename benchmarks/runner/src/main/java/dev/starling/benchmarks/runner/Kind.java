package dev.starling.benchmarks.runner;

import static dev.starling.benchmarks.runner.Contender.BEAM;
import static dev.starling.benchmarks.runner.Contender.HAZELCAST;
import static dev.starling.benchmarks.runner.Contender.JGROUPS;
import static dev.starling.benchmarks.runner.Contender.JINTERFACE;
import static dev.starling.benchmarks.runner.Contender.PEKKO;
import static dev.starling.benchmarks.runner.Contender.PEKKO_MAP;
import static dev.starling.benchmarks.runner.Contender.SCALECUBE;
import static dev.starling.benchmarks.runner.Contender.STARLING;

/** The kinds of measurements, and the contenders that support each. */
enum Kind {
  /** Encodes and decodes terms created by OTP. Uses JMH on the JVM and a loop on Erlang. */
  CODEC,
  /** Sends messages between two processes. */
  MESSAGES,
  /** Merges replicated sets and maps in one process, with JMH. */
  STATE,
  /** Measures the heap of a set in one process. */
  HEAP,
  /** Measures the heap of the entries of a map on one node. */
  MAP_HEAP,
  /** Replicates shared state between three processes. */
  REPLICATION,
  /** Writes and reads a map that three processes share. */
  MAP,
  /** Writes to such a map, and waits for a second process to have each write. */
  MAJORITY,
  /** Publishes to three subscribing processes. */
  TOPIC,
  /** Lists, restores, reopens and copies a large store. */
  STORE,
  /** Starts members of a cluster, and kills their leader. */
  CLUSTER,
  /** Starts nodes with the command line. */
  NODE,
  /** Starts or simulates swarms of many nodes. */
  LARGE,
  /** Writes to a single node: in memory, to the operating system, and to the disk. */
  WRITES;

  boolean suits(Contender contender) {
    return switch (this) {
      case CODEC -> contender == STARLING || contender == BEAM || contender == JINTERFACE;
      case MESSAGES -> contender != PEKKO_MAP && contender != HAZELCAST;
      case STATE, HEAP -> contender == STARLING || contender == PEKKO;
      case MAP, MAP_HEAP -> contender == STARLING || contender == HAZELCAST;
      case MAJORITY -> contender == STARLING || contender == HAZELCAST || contender == PEKKO;
      case TOPIC -> contender == STARLING || contender == HAZELCAST || contender == JGROUPS;
      case WRITES, NODE, LARGE, STORE -> contender == STARLING;
      case CLUSTER ->
          contender == STARLING
              || contender == PEKKO
              || contender == JGROUPS
              || contender == SCALECUBE
              || contender == HAZELCAST;
      case REPLICATION -> contender == STARLING || contender == PEKKO || contender == PEKKO_MAP;
    };
  }
}
