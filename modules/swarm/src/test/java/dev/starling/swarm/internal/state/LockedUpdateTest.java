package dev.starling.swarm.internal.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.SharedKind;
import dev.starling.core.message.LockEntry;
import dev.starling.core.value.SharedKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class LockedUpdateTest {
  private static SharedKey key(String map, String key) {
    return new SharedKey(SharedKind.MAP, map, key);
  }

  /** The hashes are those of {@code printf 'stock\0bolts' | sha256sum}. They must never change. */
  @Test
  void theNameIsAFixedFormat() throws IOException {
    assertEquals(
        "update:1f4c390372d80a85f7d8b1fd98761d45", LockedUpdate.nameOf(key("stock", "bolts")));
    assertEquals(
        "update:0ec3398beee68e4d716c34663c48a982", LockedUpdate.nameOf(key("stockb", "olts")));
    assertEquals(
        "update:8f389499cf12f086c841c91b73155344",
        LockedUpdate.nameOf(key("gr\u00f6\u00dfe", "17")));
    assertEquals("update:fa011a993532d90d1ea7a9c07390975a", LockedUpdate.nameOf(key("stock", "")));
    assertEquals(
        "update:a425ef12d6f74ed5873b61f959889d17",
        LockedUpdate.nameOf(key("gr\u00f6\u00dfe", "tenant/17 \ud83d\ude9a")));
    assertTrue(
        Files.readString(Path.of("../../docs/internals/protocols/atomic.md"))
            .contains(LockedUpdate.nameOf(key("stock", "bolts"))));
  }

  @Test
  void eachKeyHasAUsableDescription() {
    assertEquals("maps/stock/bolts", KeyCall.describe(key("stock", "bolts")));
    assertEquals("maps/m/a?b?c?", KeyCall.describe(key("m", "a\tb\nc\u0085")));
    assertEquals("maps/m/" + "k".repeat(121), KeyCall.describe(key("m", "k".repeat(121))));
    for (int shift = 1; shift <= 4; shift++) {
      String whole = "maps/" + "m".repeat(shift) + "/" + "\ud83d\udd29".repeat(47);
      String cut = KeyCall.describe(key("m".repeat(shift), "\ud83d\udd29".repeat(47)));
      LockEntry.checkOwner(cut);
      assertTrue(cut.endsWith("...") && whole.startsWith(cut.replace("...", "")), cut);
    }
  }
}
