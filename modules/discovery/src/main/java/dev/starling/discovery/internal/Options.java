package dev.starling.discovery.internal;

import java.time.Duration;

/** The names and rules that a strategy and its provider share. */
public final class Options {
  public static final String DNS = "dns";
  public static final String EPMD = "epmd";
  public static final String GOSSIP = "gossip";
  public static final String KUBERNETES = "kubernetes";
  public static final String LOCAL_EPMD = "local-epmd";
  public static final String TAILSCALE = "tailscale";

  public static final String HOSTS = "hosts";
  public static final String QUERY = "query";
  public static final String RESOLVER = "resolver";

  public static final String ACCEPTED_INTERVALS = "a duration from 100ms to 24h, such as 5s,";

  private static final Duration SHORTEST_INTERVAL = Duration.ofMillis(100);
  private static final Duration LONGEST_INTERVAL = Duration.ofHours(24);

  private Options() {}

  /** Returns the exception for an invalid value. */
  public static IllegalArgumentException invalidValue(
      String option, Object value, String accepted) {
    return new IllegalArgumentException(
        option + " is \"" + value + "\"; " + accepted + " is accepted");
  }

  /** Returns whether a strategy may poll at that interval. */
  public static boolean isAccepted(Duration interval) {
    return interval.compareTo(SHORTEST_INTERVAL) >= 0 && interval.compareTo(LONGEST_INTERVAL) <= 0;
  }
}
