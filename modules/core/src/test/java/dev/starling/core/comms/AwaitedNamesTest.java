package dev.starling.core.comms;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.config.WaitForAbsent;
import dev.starling.core.port.FakePeers;
import org.junit.jupiter.api.Test;

class AwaitedNamesTest {
  @Test
  void dropsTheNameThatCameOrWentLongestAgo() {
    AwaitedNames names = new AwaitedNames(new FakePeers());
    names.configure(WaitForAbsent.ALWAYS, node -> false);
    for (int i = 0; i < AwaitedNames.MAX; i++) {
      names.handleMet("n" + i);
    }
    names.handleForgotten("n0");
    names.handleMet("new");

    assertTrue(names.contains("n0") && names.contains("n2") && names.contains("new"));
    assertFalse(names.contains("n1"));
  }
}
