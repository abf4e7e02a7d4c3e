package dev.starling.core.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SimilarNamesTest {
  private static Optional<String> meantBy(String unknown, String members) {
    return new SimilarNames("base@depot", List.of(members.split(" "))).meantBy(unknown);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Truck7@fleet",
        "trUck7@FLEET",
        "truck-07@fleet",
        "trcuk7@fleet",
        "truk7@fleet",
        "truckk7@fleet",
        "truch7@fleet",
        "ruck7@fleet",
        "truck7@flet",
        "truck7@fleet.example.com",
        "Truck7@10.0.0.7"
      })
  void findsTheMemberOfAFleet(String typed) {
    assertEquals(
        Optional.of("truck7@fleet"), meantBy(typed, "truck6@fleet truck7@fleet truck9@fleet"));
  }

  @ParameterizedTest
  @CsvSource({
    "truck7@10.0.0.8, truck7@10.0.0.7",
    "crane@localhost, crane@127.0.0.1",
    "app@trukc7, app@truck7",
    "fork-lift@yard, forklift@yard"
  })
  void findsOtherMistakes(String typed, String member) {
    assertEquals(Optional.of(member), meantBy(typed, member));
  }

  @ParameterizedTest
  @CsvSource({
    "truck8@fleet, truck7@fleet",
    "truck77@fleet, truck7@fleet",
    "truck12@fleet, truck21@fleet",
    "truck1-11@fleet, truck11-1@fleet",
    "truck7b@fleet, truck7@fleet truck7a@fleet",
    "truck8@10.0.0.8, truck7@10.0.0.7",
    "truck@10.0.0.8, truck@10.0.0.7",
    "app@truck8, app@truck7",
    "app@carol, app@alice app@bob",
    "base@hill, truck7@fleet",
    "truck-b@fleet, truck-a@fleet",
    "nodeb@fleet, nodea@fleet",
    "dockB1@fleet, dockA1@fleet",
    "b@fleet, a@fleet",
    "crane7@fleet, truck7@fleet"
  })
  void anotherNodeOfAFleetIsNoMistake(String absent, String members) {
    assertEquals(Optional.empty(), meantBy(absent, members));
  }
}
