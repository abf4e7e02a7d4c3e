package dev.starling.swarm.internal.security;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FleetRoomTest {
  @ParameterizedTest
  @CsvSource({
    "1024, 20000, 13107, heap",
    "512, 20000, 6553, heap",
    "64, 20000, 4096, heap",
    "1024, 10000, 7952, open files",
    "1024, 5000, 4096, open files",
    "1024, 1000, 4096, open files"
  })
  void theScarcerResourceSetsTheLimit(long heapMebibytes, long files, int leaves, String named) {
    FleetRoom room = new FleetRoom(heapMebibytes << 20, () -> files);
    assertNull(room.lack(leaves - 1));
    assertTrue(String.valueOf(room.lack(leaves)).contains(named));
    assertTrue(room.maxListed() >= leaves);
    assertTrue(room.maxSockets() < files);
    assertTrue(room.maxSockets() > leaves || files < leaves);
  }
}
