package dev.starling.swarm.internal.wire;

import java.lang.System.Logger;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether an operator has asked for the trace of a peer. A level that is only inherited from
 * the root or from {@code dev.starling} does not count, or each program that runs at the level
 * debug would log all of its messages.
 *
 * <p>Logging libraries never forget the name of a logger, and peers can have new names without end.
 * So a logger is not simply created for each peer.
 */
interface TraceSwitch {
  String ALL_PEERS = "dev.starling.trace";

  /** Spring Boot drops these characters, such as the "@", from a property without brackets. */
  Pattern DROPPED_BY_SPRING = Pattern.compile("[^A-Za-z0-9._-]");

  /** Returns the name of the logger that takes the trace now; null if the trace is off. */
  @Nullable String enabledLogger();

  static TraceSwitch of(String peer) {
    String name = ALL_PEERS + "." + peer;
    String springName = DROPPED_BY_SPRING.matcher(name).replaceAll("");
    return OfJdk.IS_USED ? new OfJdk(name, springName) : OfLibrary.of(name, springName);
  }

  /** Looks into {@code java.util.logging}, to which Spring Boot copies its levels, too. */
  final class OfJdk implements TraceSwitch {
    /** The managers of some libraries create each logger that they are asked for. */
    private static final boolean IS_USED =
        System.getLogger(ALL_PEERS).getClass().getModule().equals(LogManager.class.getModule())
            && LogManager.getLogManager().getLogger(ALL_PEERS + ".@") == null;

    private final LogManager manager = LogManager.getLogManager();
    private final java.util.logging.Logger all = java.util.logging.Logger.getLogger(ALL_PEERS);
    private final String own;
    private final String ofSpring;

    /** A logger that a file configures exists only while something refers to it. */
    private final List<java.util.logging.Logger> configured = new ArrayList<>();

    private OfJdk(String own, String ofSpring) {
      this.own = own;
      this.ofSpring = ofSpring;
      for (String name : List.of(own, ofSpring)) {
        if (manager.getProperty(name + ".level") != null) {
          configured.add(java.util.logging.Logger.getLogger(name));
        }
      }
    }

    @Override
    public @Nullable String enabledLogger() {
      if (all.getLevel() == null
          && manager.getLogger(own) == null
          && manager.getLogger(ofSpring) == null) {
        return null; // Every ping of every program comes this way.
      }
      for (String name : List.of(own, ofSpring, ALL_PEERS)) {
        java.util.logging.Logger logger = manager.getLogger(name);
        if (logger != null && logger.getLevel() != null) {
          return logger.isLoggable(Level.FINE) ? name : null;
        }
      }
      return null;
    }
  }

  /** Asks any other library, which shows a level only by creating the logger. */
  record OfLibrary(Logger starling, List<Logger> candidates) implements TraceSwitch {
    static final int MAX_PEERS = 1_024;

    private static final Set<String> CREATED = ConcurrentHashMap.newKeySet();

    static OfLibrary of(String name, String springName) {
      if (CREATED.size() < MAX_PEERS) {
        CREATED.add(name);
      }
      Stream<String> names =
          CREATED.contains(name) ? Stream.of(name, springName) : Stream.of(ALL_PEERS);
      return new OfLibrary(System.getLogger("dev.starling"), names.map(System::getLogger).toList());
    }

    @Override
    public @Nullable String enabledLogger() {
      Logger.Level finer =
          starling.isLoggable(Logger.Level.DEBUG) ? Logger.Level.TRACE : Logger.Level.DEBUG;
      for (Logger logger : candidates) {
        if (logger.isLoggable(finer) && !starling.isLoggable(finer)) {
          return logger.getName();
        }
      }
      return null;
    }
  }
}
