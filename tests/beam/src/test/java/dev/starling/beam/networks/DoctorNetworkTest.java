package dev.starling.beam.networks;

import dev.starling.beam.support.Lan;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The doctor finds a path that drops large packets, and blames no other. */
@Tag("full")
class DoctorNetworkTest {
  @BeforeAll
  static void assumeNamespaces() throws Exception {
    Lan.assumePossible();
  }

  @Test
  void namesANarrowPathAndAnMtuThatCuresIt() throws Exception {
    Lan.runScenario(DoctorScenario.class, "narrow");
  }

  @Test
  @Tag("long")
  void findsThatOnlyTheWayBackIsNarrowAndAcceptsProbingAsTheCure() throws Exception {
    Lan.runScenario(DoctorScenario.class, "narrow-back");
  }

  @ParameterizedTest
  @ValueSource(strings = {"slow", "no-rights", "erlang", "tls", "no-epmd"})
  @Tag("long")
  void raisesNoFalseAlarm(String story) throws Exception {
    Lan.runScenario(DoctorScenario.class, story);
  }

  @Test
  @Tag("upgrade")
  @EnabledIfSystemProperty(named = "starling.previous", matches = ".+")
  void examinesTheLastRelease() throws Exception {
    Lan.runScenario(DoctorScenario.class, "release", System.getProperty("starling.previous"));
  }
}
