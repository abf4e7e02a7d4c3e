package dev.starling.beam.networks;

import dev.starling.beam.support.Lan;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that no node is considered down because one link of a full mesh breaks. */
class BrokenLinkTest {
  @BeforeAll
  static void assumeNamespaces() throws Exception {
    Lan.assumePossible();
  }

  @Test
  @Tag("long")
  void brokenLinkMarksNoNodeAsDown() throws Exception {
    Lan.runScenario(BrokenLinkScenario.class, "500ms", "3s", "8s");
  }
}
