package dev.starling.swarm.internal.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("changes the level of all of Starling's loggers")
class TraceSwitchTest {
  private static final String NAME = "dev.starling.trace.b@host.example";

  @Test
  void onlyALevelForTheTraceTurnsItOn() {
    Logger starling = Logger.getLogger("dev.starling");
    Logger own = Logger.getLogger(NAME);
    Level before = starling.getLevel();
    try {
      for (TraceSwitch each :
          List.of(
              TraceSwitch.of("b@host.example"),
              new TraceSwitch.OfLibrary(
                  System.getLogger("dev.starling"), List.of(System.getLogger(NAME))))) {
        own.setLevel(null);
        for (Level level : List.of(Level.ALL, Level.INFO, Level.FINE)) {
          starling.setLevel(level);
          assertNull(each.enabledLogger());
        }
        own.setLevel(Level.FINER);
        assertEquals(NAME, each.enabledLogger());
      }
      assertNull(TraceSwitch.of("b@host.example.org").enabledLogger());
    } finally {
      starling.setLevel(before);
      own.setLevel(null);
    }
  }

  @Test
  void anotherLibraryGetsABoundedNumberOfLoggers() {
    Set<String> names = new HashSet<>();
    for (int i = 0; i < 2 * TraceSwitch.OfLibrary.MAX_PEERS; i++) {
      TraceSwitch.OfLibrary.of(NAME + i, NAME + i)
          .candidates()
          .forEach(logger -> names.add(logger.getName()));
    }
    assertTrue(names.remove(TraceSwitch.ALL_PEERS));
    assertEquals(TraceSwitch.OfLibrary.MAX_PEERS, names.size());
  }
}
