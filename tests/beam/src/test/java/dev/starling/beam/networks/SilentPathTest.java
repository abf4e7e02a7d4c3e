package dev.starling.beam.networks;

import dev.starling.beam.support.Lan;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests connections that TCP would never resume. */
@Tag("long")
class SilentPathTest {
  @BeforeAll
  static void assumeNamespaces() throws Exception {
    Lan.assumePossible();
  }

  @Test
  void messagesPassAfterAChangeOfAddressAndOnAPathThatDropsLargePackets() throws Exception {
    Lan.runScenario(SilentPathScenario.class, "starling");
  }

  @Test
  void erlangAcceptsAConnectionInPlaceOfASilentOne() throws Exception {
    Lan.runScenario(SilentPathScenario.class, "erlang");
  }
}
