package dev.starling.swarm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Rights;
import dev.starling.erldist.support.Ports;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node is named by an address that its host does not have. */
@Tag("slow")
class ForeignAddressTest {
  private static SwarmBuilder node(String name) {
    return Swarm.builder().name(name).cookie("foreign-address").epmdPort(Ports.free());
  }

  private static void assertStarts(String name, SwarmBuilder builder) {
    try (Swarm node = builder.start()) {
      assertEquals(name, node.self().name());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a@203.0.113.7", "a@2001:db8::7"})
  void itStartsOnlyIfItIsToldWhereToListen(String name) {
    String error =
        assertThrows(SwarmException.class, () -> node(name).start().close()).getMessage();
    assertTrue(error.contains("no network interface") && error.contains("--listen"), error);

    assertStarts(name, node(name).listen("127.0.0.1"));
  }

  @Test
  void aRestrictedLeafOpensNoPortAndSoStartsWithoutItsNetwork() {
    String name = "truck@203.0.113.7";
    Rights rights = Rights.parse("base@* all\ntruck@* restricted");
    assertStarts(name, node(name).leaf(true).rights(rights));
  }
}
