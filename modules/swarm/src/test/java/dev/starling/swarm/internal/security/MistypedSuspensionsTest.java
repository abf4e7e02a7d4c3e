package dev.starling.swarm.internal.security;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.core.api.Rights;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MistypedSuspensionsTest {
  private final List<String> members =
      new ArrayList<>(List.of("truck1@fleet", "van-a@fleet", "Bus@fleet", "base@10.0.1.11"));
  private final MistypedSuspensions check =
      new MistypedSuspensions(
          "base@10.0.1.2", () -> members, () -> List.of("parked7@fleet", "bus@fleet"));

  private List<String> named(Rights rights) {
    return check.warnings(rights).stream()
        .map(text -> text.replaceFirst(".* suspend (\\S+);.*", "$1"))
        .toList();
  }

  @ParameterizedTest
  @CsvSource({
    "Truck1@fleet, truck1@fleet",
    "TRUCK*@fleet, truck1@fleet",
    "truck-001@fleet, truck1@fleet",
    "truk1@fleet, truck1@fleet",
    "truck1@flete, truck1@fleet",
    "truck1@depot, truck1@fleet",
    "Parked7@fleet, parked7@fleet",
    "truck1@FLEET,",
    "truck2@fleet,",
    "truck10@fleet,",
    "van-b@fleet,",
    "bus@fleet,",
    "base@10.0.11.1,",
    "base@10.0.1.1,",
  })
  void namesASimilarNodeButNoOtherOfTheFleet(String line, @Nullable String similar) {
    assertEquals(similar == null ? List.of() : List.of(similar), named(Rights.ALL.refuse(line)));
  }

  @Test
  void tellsOnceOfANodeThatComesLaterAndNotIfAnotherLineSuspendsIt() {
    for (int round = 0; round < 2; round++) {
      Rights rights = Rights.ALL.refuse("Late@fleet");
      assertEquals(List.of(), named(rights));
      members.add("late@fleet");
      assertEquals(List.of("late@fleet"), named(rights));
      assertEquals(List.of(), named(rights));
      assertEquals(List.of(), named(rights.refuse("late@fleet")));
      members.remove("late@fleet");
    }
  }
}
