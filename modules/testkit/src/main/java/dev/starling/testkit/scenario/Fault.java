package dev.starling.testkit.scenario;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** Kinds of faults that the simulator injects. */
public enum Fault {
  /** Datagrams are lost, duplicated and reordered. */
  LOSS("datagrams lost, doubled, reordered"),
  /**
   * Links are cut in one or both directions: single links, isolated hosts, two halves, or two
   * halves with one node that reaches both.
   */
  PARTITION("links cut one way and both, isolation, halves, a bridge"),
  /** A link fails and recovers repeatedly. */
  FLAPPING("a link that fails and recovers repeatedly"),
  /** Connections stall, are half-closed, or are reset. */
  CONNECTION("connections that stall, half-close and reset"),
  /** Processes are killed and restart without their earlier state. */
  CRASH("crash, and restart without memory"),
  /** Processes are killed and restart from an old copy of their disk. */
  DISK("crash, and restart with an old disk"),
  /**
   * Nodes store their state on disks. These lose unsynced data, fill up, fail, become slow or
   * read-only, and are replaced. One node or all nodes are off for days to a year.
   */
  STORAGE("disks torn, full, slow, read-only, failing, old, lost; nodes off for up to a year"),
  /** Nodes shut down cleanly. */
  LEAVE("clean departure"),
  /** Processes are suspended for a while. */
  PAUSE("processes stopped for a while"),
  /** Processes handle each input late. */
  SLOW("processes that handle everything late"),
  /** Wall clocks are wrong, drift, jump or stop. */
  CLOCK("wall clocks off, drifting, jumping, standing still");

  private final String words;

  Fault(String words) {
    this.words = words;
  }

  /** Returns a description in one line. */
  public String words() {
    return words;
  }

  /** Returns the name that the command line uses. */
  public String option() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * Parses a comma-separated list of names; {@code all} and {@code none} are accepted, too.
   *
   * @throws IllegalArgumentException for an unknown name
   */
  public static Set<Fault> parse(String names) {
    Set<Fault> faults = EnumSet.noneOf(Fault.class);
    for (String name : names.split(",", -1)) {
      String word = name.strip().toLowerCase(Locale.ROOT);
      if (word.equals("all")) {
        faults.addAll(EnumSet.allOf(Fault.class));
      } else if (!word.equals("none")) {
        faults.add(
            Arrays.stream(values())
                .filter(fault -> fault.option().equals(word))
                .findAny()
                .orElseThrow(() ->
                    new IllegalArgumentException(
                        "there is no fault \"" + word + "\"; there are all, none, " + list())));
      }
    }
    return faults;
  }

  /** Returns all names that the command line accepts, separated by commas. */
  public static String list() {
    return Arrays.stream(values()).map(Fault::option).collect(Collectors.joining(", "));
  }
}
