package dev.starling.swarm.internal.security;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Rights;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RegisterGrantsTest {
  private static @Nullable String warning(String grants) {
    return RegisterGrants.warning(
        Rights.parse("base@* all\ntruck*@fleet restricted " + grants), "vehicles");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "read:maps/vehicles/*",
        "read:maps/*/*",
        "write:maps/veh*/{name}",
        "WRITE:MAPS/vehicles/{name}@fleet"
      })
  void namesEachGrantThatReachesTheMap(String grant) {
    String warning = warning("to:base@* " + grant);
    assertTrue(warning != null && warning.contains(": " + grant + ". "), warning);
  }

  @Test
  void isSilentAboutOtherData() {
    assertNull(
        warning(
            "read:sets/vehicles/* write:maps/vehicles2/* write:maps/{name}/* read:entities/* tag:*"));
  }
}
