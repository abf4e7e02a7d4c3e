package dev.starling.benchmarks.runner;

import java.util.List;
import java.util.Locale;

/** The libraries to compare, in the order of the table's columns. */
enum Contender {
  STARLING("Starling", "Starling"),
  /** Without the optimizing compiler, as our guide suggests for two cores. */
  STARLING_C1("Starling, first compiler only", "Starling"),
  /**
   * With default options, after ten minutes of updates. Shows the speed of a node that has been
   * running for a while.
   */
  STARLING_WARM("Starling, after 10 minutes", "Starling"),
  BEAM("Erlang", ""),
  JINTERFACE("jinterface", "Jinterface"),
  PEKKO("Pekko", "Pekko"),
  /** Stores all entities in one map. {@link #PEKKO} uses a key for each entity. */
  PEKKO_MAP("Pekko, one map", "Pekko"),
  JGROUPS("JGroups", "Jgroups"),
  SCALECUBE("ScaleCube", "Scalecube"),
  HAZELCAST("Hazelcast", "Hazelcast"),
  /** Not a library but what the machine allows: the same bytes without a protocol. */
  BARE("bare sockets", "Bare");

  private final String title;
  private final String classPrefix;

  Contender(String title, String classPrefix) {
    this.title = title;
    this.classPrefix = classPrefix;
  }

  String title() {
    return title;
  }

  /** Returns whether this is a library that can be used instead of Starling. */
  boolean isPeer() {
    return switch (this) {
      case STARLING, STARLING_C1, STARLING_WARM, BARE -> false;
      default -> true;
    };
  }

  /** Returns the additional JVM options of this contender. */
  List<String> jvmOptions() {
    return switch (this) {
      case STARLING_C1 -> List.of("-XX:TieredStopAtLevel=1");
      // Its transport does not start without this.
      case PEKKO, PEKKO_MAP -> List.of("--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED");
      default -> List.of();
    };
  }

  /** Returns the name on the command line. */
  String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns the name of the folder in {@code benchmarks}. */
  String folder() {
    return switch (this) {
      case PEKKO_MAP -> PEKKO.folder();
      case STARLING_C1, STARLING_WARM, BARE -> STARLING.folder();
      default -> id();
    };
  }

  /** Returns the class that does this work, such as {@code Codec}. */
  String className(String work) {
    return "dev.starling.benchmarks." + folder() + "." + classPrefix + work;
  }

  @Override
  public String toString() {
    return id();
  }
}
