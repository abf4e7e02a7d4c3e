package dev.starling.testkit.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.starling.core.api.ValueException;
import dev.starling.swarm.SharedMap;
import dev.starling.testkit.VirtualSwarm;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The steps with which {@code shared-state.md} renames and removes a component. */
class RecordVersionsTest {
  record Before(String town) {}

  record Both(Optional<String> town, Optional<String> city) {}

  record After(String city) {}

  private final VirtualSwarm swarm = new VirtualSwarm(1);

  @Test
  void neighboringVersionsReadEachOther() {
    swarm.add("a");
    swarm.start("a");
    map(Before.class).put("k", new Before("Ulm"));
    assertEquals(new Both(Optional.of("Ulm"), Optional.empty()), read(Both.class));
    assertThrows(ValueException.class, () -> read(After.class));

    map(Both.class).put("k", new Both(Optional.of("Ulm"), Optional.of("Ulm")));
    assertEquals(new Before("Ulm"), read(Before.class));
    assertEquals(new After("Ulm"), read(After.class));

    map(After.class).put("k", new After("Bern"));
    assertEquals(new Both(Optional.of("Ulm"), Optional.of("Bern")), read(Both.class));

    map(After.class).remove("k");
    map(After.class).put("k", new After("Bern"));
    assertEquals(new Both(Optional.empty(), Optional.of("Bern")), read(Both.class));
    assertThrows(ValueException.class, () -> read(Before.class));
  }

  private <T> T read(Class<T> version) {
    return map(version).get("k").orElseThrow();
  }

  private <T> SharedMap<String, T> map(Class<T> version) {
    return swarm.node("a").map("places", String.class, version);
  }
}
