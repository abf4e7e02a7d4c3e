package dev.starling.testkit.outbox;

import static dev.starling.testkit.support.OutboxFleet.BASE;
import static dev.starling.testkit.support.OutboxFleet.TRUCK;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.OutboxMessage;
import dev.starling.testkit.disk.PowerCut;
import dev.starling.testkit.disk.VirtualDisk;
import dev.starling.testkit.support.OutboxFleet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Bad sectors in the files of an outbox. */
class OutboxDamageTest {
  private static final int SECTOR = 512;

  /** A record of a message has more than 64 bytes, as have the bodies here. */
  private static final int MOST_IN_SECTOR = SECTOR / 64 + 1;

  private final List<String> wanted = new ArrayList<>();
  private final Map<String, byte[]> stored = store();

  /** Three processes leave orders and cancels in the snapshot and in the log. */
  private Map<String, byte[]> store() {
    OutboxFleet fleet = new OutboxFleet();
    fleet.swarm.start(BASE);
    List<String> ids = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      if (i == 1 || i == 30) {
        fleet.restartBase();
      }
      wanted.add(body(i));
      ids.add(fleet.send(body(i)));
      if (i % 10 == 9) {
        fleet.result(fleet.outbox().cancel(ids.get(i - 7)));
        wanted.remove(body(i - 7));
      }
    }
    fleet.swarm.kill(BASE);
    Map<String, byte[]> files = folder(fleet).files();
    files.put("reserve", new byte[SECTOR]);
    return files;
  }

  private static String body(int number) {
    return number + ".".repeat(64);
  }

  private static VirtualDisk folder(OutboxFleet fleet) {
    return fleet.world.disks().outboxFolder(BASE);
  }

  private byte[] file(String name) {
    return Objects.requireNonNull(stored.get(name), stored.keySet().toString()).clone();
  }

  private byte[] filled(String name, int offset, byte filler) {
    byte[] file = file(name);
    Arrays.fill(file, offset, Math.min(offset + SECTOR, file.length), filler);
    return file;
  }

  private OutboxFleet with(String name, byte[] content) {
    OutboxFleet fleet = new OutboxFleet();
    fleet.pass(60);
    Map<String, byte[]> files = new TreeMap<>(stored);
    files.put(name, content);
    folder(fleet).restore(files);
    return fleet;
  }

  /** Returns how many orders are missing. */
  private int deliver(OutboxFleet fleet, String what) {
    fleet.swarm.start(BASE);
    fleet.listen(TRUCK);
    List<String> handled = fleet.drain();
    boolean mayBeAPowerCut = problems(fleet).contains("power cut");
    assertEquals(wanted.stream().filter(handled::contains).toList(), handled, what);
    int missing = wanted.size() - handled.size();
    assertTrue(missing <= MOST_IN_SECTOR, what + " costs " + missing);
    if (mayBeAPowerCut) {
      int offset = Integer.parseInt(what.replace("log-3 at ", ""));
      assertTrue(offset + 2 * SECTOR > file("log-3").length, what);
    } else {
      fleet.pass(150);
    }
    assertTrue(missing == 0 || fleet.hasProblem("outbox-damaged"), what);
    return missing;
  }

  private static String problems(OutboxFleet fleet) {
    return fleet.swarm.node(BASE).problems().toString();
  }

  /** Restarts the base with zeros in place of the second half of its last record. */
  private static void tearLastRecord(OutboxFleet fleet) {
    fleet.swarm.kill(BASE);
    Map<String, byte[]> files = folder(fleet).files();
    files.forEach((name, file) -> {
      if (name.matches("log-\\d+")) {
        Arrays.fill(file, file.length - 18, file.length, (byte) 0);
      }
    });
    folder(fleet).restore(files);
    fleet.swarm.start(BASE);
    fleet.pass(1);
  }

  @Test
  void halfWrittenRecordsAreAPassingProblemAndTheirFilesDoNotPileUp() {
    OutboxFleet fleet = new OutboxFleet();
    fleet.swarm.start(BASE);
    for (int cut = 1; cut <= 5; cut++) {
      String id = fleet.send("stored");
      fleet.send("half written");
      tearLastRecord(fleet);
      assertTrue(fleet.hasProblem("outbox-damaged"));
      fleet.result(fleet.outbox().cancel(id));
      fleet.assertOutcome(id, OutboxMessage.State.CANCELED, true); // It may be a bad sector.
      fleet.pass(150);
      assertFalse(fleet.hasProblem("outbox-damaged"));
      assertEquals(
          List.of("bodies-" + cut + ".cut", "log-" + cut + ".cut-1", "snapshot-" + cut + ".cut-1"),
          namesWith(fleet, "."));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"log-\\d+", "snapshot-\\d+", "(log|snapshot)-\\d+"})
  void missingFilesOfTheJournalAreALastingProblemAndTheBodiesStay(String missing) {
    OutboxFleet fleet = new OutboxFleet();
    fleet.swarm.start(BASE);
    for (int round = 0; round < 2; round++) {
      fleet.send("in the snapshot");
      fleet.restartBase();
      fleet.send("in the log");
      startWithout(fleet, missing);
      assertTrue(problems(fleet).contains("which ends this problem"), problems(fleet));
      assertTrue(namesWith(fleet, ".damaged").toString().contains("bodies"));
      startWithout(fleet, ".*\\.damaged.*");
      assertFalse(fleet.hasProblem("outbox-damaged"), problems(fleet));
    }
  }

  @Test
  void theFilesOfAnEarlierPowerCutDoNotReplaceAMissingSnapshot() {
    OutboxFleet fleet = new OutboxFleet();
    fleet.swarm.start(BASE);
    fleet.send("stored");
    fleet.send("half written");
    tearLastRecord(fleet);
    String id = fleet.send("in the log");
    startWithout(fleet, "snapshot-\\d+");
    assertTrue(fleet.hasProblem("outbox-damaged"));
    assertTrue(fleet.outbox().outcome(id).isPresent());
  }

  /** Restarts the base without some files, and waits until passing problems have ended. */
  private static void startWithout(OutboxFleet fleet, String pattern) {
    fleet.swarm.kill(BASE);
    Map<String, byte[]> files = new TreeMap<>(folder(fleet).files());
    files.keySet().removeIf(name -> name.matches(pattern));
    folder(fleet).restore(files);
    fleet.swarm.start(BASE);
    fleet.pass(150);
  }

  private static List<String> namesWith(OutboxFleet fleet, String part) {
    return folder(fleet).list().stream().filter(name -> name.contains(part)).toList();
  }

  @Test
  void aHalfWrittenRecordLeavesEarlierDamageAsItIs() {
    OutboxFleet fleet = with("log-3", filled("log-3", SECTOR, (byte) 0));
    deliver(fleet, "a bad sector");
    List<String> kept = namesWith(fleet, ".damaged");
    tearLastRecord(fleet);
    fleet.pass(150);
    assertTrue(fleet.hasProblem("outbox-damaged"));
    assertEquals(kept, namesWith(fleet, ".damaged"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nobodyIsToldToMoveTheOnlyJournalAway(boolean atTheEnd) {
    int offset = atTheEnd ? file("log-3").length - 18 : SECTOR;
    OutboxFleet fleet = with("log-3", filled("log-3", offset, (byte) 0));
    folder(fleet).resize(0);
    fleet.swarm.start(BASE);
    for (int start = 0; start < 2; start++) {
      fleet.restartBase();
      fleet.pass(5);
      assertTrue(fleet.hasProblem("outbox-damaged"));
      assertFalse(problems(fleet).contains("move the files"), problems(fleet));
    }
    folder(fleet).resize(Long.MAX_VALUE);
    fleet.pass(5);
    assertEquals(!atTheEnd, problems(fleet).contains("move the files"), problems(fleet));
    deliver(fleet, "log-3 at " + offset);
  }

  @ParameterizedTest
  @ValueSource(bytes = {0, -1})
  @Tag("full")
  void eachSectorCostsOnlyItsOwnOrdersAndNoCancel(byte filler) {
    for (String name : stored.keySet()) {
      for (int offset = 0; offset < file(name).length; offset += SECTOR) {
        byte[] damaged = filled(name, offset, filler);
        OutboxFleet fleet = with(name, damaged);
        String what = name + " at " + offset;
        if (deliver(fleet, what) > 0) {
          assertTrue(
              folder(fleet).files().values().stream()
                  .anyMatch(kept -> Arrays.equals(kept, damaged)),
              what);
        }
      }
    }
  }

  @Test
  void anUnreadableSectorDoesNotKeepTheNodeFromStarting() {
    OutboxFleet fleet = with("log-3", file("log-3"));
    int[] reads = {0};
    folder(fleet).failReads(position -> position == 0 && reads[0]++ < 2);
    assertTrue(deliver(fleet, "a read error") > 0);
  }

  @Test
  @Tag("slow")
  void aPowerCutDuringTheRepairChangesNothing() {
    byte[] damaged = filled("snapshot-3", 2 * SECTOR, (byte) 0);
    int missing = deliver(with("snapshot-3", damaged), "no cut");
    for (int step = 0; step < 22; step++) {
      OutboxFleet fleet = with("snapshot-3", damaged);
      VirtualDisk folder = folder(fleet);
      folder.cutAt(folder.operations() + step);
      try {
        fleet.swarm.start(BASE);
        fleet.pass(1);
        fleet.swarm.cutPower(BASE);
      } catch (PowerCut e) {
        Map<String, byte[]> left = afterCrash(folder);
        fleet = with("log-3", damaged);
        folder(fleet).restore(left);
      }
      assertEquals(missing, deliver(fleet, "a cut at step " + step));
      assertTrue(fleet.handled.get(0).redelivered());
    }
  }

  private static Map<String, byte[]> afterCrash(VirtualDisk folder) {
    folder.crash();
    return folder.files();
  }

  @Test
  void cancelsOfAnEarlierReleaseGetTheirCopiesAtTheFirstStart() {
    OutboxFleet fleet = with("canceled", new byte[0]);
    fleet.swarm.start(BASE);
    assertArrayEquals(file("canceled"), folder(fleet).files().get("canceled"));
  }

  @Test
  void aLogThatHasLostItsEndKeepsItsCancels() {
    byte[] log = file("log-3");
    OutboxFleet fleet = with("log-3", Arrays.copyOf(log, log.length - 10));
    assertEquals(0, deliver(fleet, "a shorter log"));
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 150})
  void aWriteThatAPowerCutHasLeftBlankIsNoDamage(int bytes) {
    byte[] log = file("log-3");
    OutboxFleet fleet = with("log-3", Arrays.copyOf(log, log.length + bytes));
    assertEquals(0, deliver(fleet, "a blank end"));
    assertFalse(fleet.hasProblem("outbox-damaged"));
    assertFalse(fleet.handled.get(0).redelivered());
  }
}
