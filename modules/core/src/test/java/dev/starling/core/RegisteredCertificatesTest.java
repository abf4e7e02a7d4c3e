package dev.starling.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.Depot.Base;
import dev.starling.core.Depot.Vehicle;
import dev.starling.core.api.Problem;
import dev.starling.core.register.LeafCertificate;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The warning that bases derive from the certificates in their register. */
class RegisteredCertificatesTest {
  private final Depot depot = new Depot();
  private Base first;
  private Base second;

  @BeforeEach
  void startBases() {
    depot.register = "vehicles";
    first = depot.start("a");
    second = depot.start("b");
    depot.run(10);
  }

  private LeafCertificate issue(String name, int lifetimeDays, double leftDays) {
    long endMillis = depot.now().epochMillis() + (long) (leftDays * Duration.ofDays(1).toMillis());
    long startMillis = endMillis - Duration.ofDays(lifetimeDays).toMillis();
    LeafCertificate certificate = new LeafCertificate(name, "CN=ca", "1", startMillis, endMillis);
    depot.certificates.put(name, certificate);
    return certificate;
  }

  private Vehicle add(int lifetimeDays, double leftDays) {
    issue("truck" + depot.vehicles.size() + "@fleet", lifetimeDays, leftDays);
    return depot.addVehicle(first);
  }

  private static List<String> due(Base base) {
    return base.core.problems().all().stream()
        .filter(problem -> problem.code().equals("leaf-certificate"))
        .map(Problem::about)
        .toList();
  }

  @Test
  void beginsSixtyDaysOrAFifthAheadAndEndsTwoWeeksAfterTheExpiry() {
    List<Vehicle> named = List.of(add(1_825, 59.9), add(100, 19.9), add(365, -13.9));
    add(1_825, 60.1);
    add(100, 20.1);
    add(365, -14.1);
    depot.run(2);
    depot.vehicles.forEach(vehicle -> first.lose(vehicle.name));
    depot.run(10);
    Base late = depot.start("c");
    depot.run(10);
    for (Base base : List.of(first, second, late)) {
      assertEquals(named.stream().map(vehicle -> vehicle.name).toList(), due(base));
    }
  }

  private Vehicle addBelow(int lifetimeDays, double leftDays) {
    LeafCertificate dates = issue("middle", lifetimeDays, leftDays);
    String name = "truck" + depot.vehicles.size() + "@fleet";
    var middle = new LeafCertificate.Intermediate(dates.issuedMillis(), dates.expiresMillis());
    depot.certificates.put(name, issue(name, 365, 364.9).below(middle));
    return depot.addVehicle(first);
  }

  @Test
  @Tag("slow")
  void countsFromTheEndOfTheChainWithTheNoticeOfItsAuthority() {
    List<Vehicle> named = List.of(addBelow(1_825, 59.9), addBelow(1, 0.1));
    addBelow(1_825, 60.1);
    addBelow(1, 0.3);
    depot.run(20);
    assertEquals(named.stream().map(vehicle -> vehicle.name).toList(), due(second));
    assertTrue(second.core.problems().all().get(0).text().startsWith("an intermediate authority"));
  }

  @Test
  void namesTheMostUrgentAndCountsAll() {
    for (int i = 0; i < 200; i++) {
      add(365, 50 - i / 10.0);
    }
    depot.run(20);
    assertEquals(64, due(second).size());
    assertTrue(due(second).containsAll(List.of("truck199@fleet", "truck137@fleet")));
    assertTrue(second.core.problems().all().toString().contains("certificates of 200 leaves"));
    assertEquals(200, Objects.requireNonNull(second.core.register()).certificatesDue());

    depot.vehicles.stream()
        .skip(2)
        .forEach(it -> depot.revoked.add(depot.certificates.get(it.name)));
    depot.run(6);
    assertEquals(List.of("truck0@fleet", "truck1@fleet"), due(second));
  }

  @Test
  void aRenewalEndsItAtOnceAlthoughTheEntryWaitsForItsMinute() {
    Vehicle truck = add(365, 10);
    for (int round = 0; round < 2; round++) {
      issue(truck.name, 365, 10);
      truck.restart();
      depot.run(70);
      assertEquals(List.of(truck.name), due(second));
      truck.restart();
      depot.run(1);
      issue(truck.name, 365, 365);
      truck.restart();
      depot.run(6);
      assertEquals(List.of(), due(first));
      assertEquals(List.of(truck.name), due(second));
      depot.run(70);
      assertEquals(List.of(), due(second));
    }
  }

  @Test
  @Tag("slow")
  void anOlderConnectionToAnotherBaseDoesNotBringTheOldCertificateBack() {
    Vehicle old = add(365, 10);
    depot.run(10);
    assertFalse(due(second).isEmpty());
    depot.vehicles.clear();
    issue(old.name, 365, 365);
    Vehicle same = depot.addVehicle(second);
    same.creation = old.creation;
    second.lose(same.name);
    same.call(second);
    depot.run(70);
    second.lose(same.name);
    for (int minutes = 0; minutes < 70; minutes += 5) {
      depot.run(300);
      assertEquals(List.of(), due(first));
      assertEquals(List.of(), due(second));
    }
    assertTrue(first.core.peers().isConnected(old.name));
  }
}
