package dev.starling.core.register;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.api.Value;
import dev.starling.core.register.RegisterEntry.Connection;
import dev.starling.core.register.RegisterEntry.Contact;
import dev.starling.core.value.OverlayLimits;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class RegisterEntryTest {
  /** Data directories and backups have this form, and programs read it. */
  private static final Map<String, Object> STORED =
      Map.of(
          "lastContactAt",
          2_000,
          "base",
          "base@a",
          "tags",
          Map.of("zone", "north"),
          "moreTags",
          3,
          "problems",
          List.of("disk"),
          "connectedAt",
          1_000,
          "version",
          "1.2.3",
          "commit",
          "0123abcd",
          "certificate",
          Map.of("name", "t@f", "issuer", "CN=ca", "serial", "1f", "issuedAt", 5, "expiresAt", 9));

  private static Value with(String field, Object value) {
    Map<String, Object> fields = new HashMap<>(STORED);
    fields.put(field, value);
    return Value.from(fields);
  }

  @Test
  void theStoredFormStaysAndLaterFieldsAreIgnored() {
    RegisterEntry entry =
        new RegisterEntry(
            new Contact(2_000, "base@a", Map.of("zone", "north"), 3, List.of("disk")),
            new Connection(
                1_000, "1.2.3", "0123abcd", new LeafCertificate("t@f", "CN=ca", "1f", 5, 9)));
    assertEquals(Value.from(STORED), entry.toStored().get("value"));
    assertEquals(entry, RegisterEntry.read(with("later", true)));
  }

  @Test
  void otherValuesAreNoEntries() {
    for (Value value :
        List.of(
            Value.of(1),
            Value.of("text"),
            Value.list(),
            Value.from(Map.of("base", "depot")),
            with("tags", List.of(1)),
            with("lastContactAt", "Monday"),
            with("certificate", 7))) {
      assertNull(RegisterEntry.read(value), value::toString);
    }
  }

  @Test
  void theLargestEntryHasOneKibibyteAndCountsTheTagsThatAreLeftOut() {
    String text = "\u00e4".repeat(500);
    Map<String, String> tags = new HashMap<>(Map.of("a", text, "zone", "n"));
    for (int i = 0; i < 60; i++) {
      tags.put("zz" + i, "some value");
    }
    for (boolean isLargest : List.of(false, true)) {
      String name = isLargest ? text : "short";
      Value.Dictionary stored =
          new RegisterEntry(
                  new Contact(
                      Long.MAX_VALUE,
                      "b".repeat(isLargest ? 255 : 9),
                      tags,
                      0,
                      Collections.nCopies(8, "c".repeat(isLargest ? 150 : 9))),
                  new Connection(
                      Long.MAX_VALUE,
                      "v".repeat(48),
                      "0123abcd",
                      LeafCertificate.of(name, name, name, Long.MAX_VALUE, Long.MAX_VALUE)))
              .toStored();
      assertTrue(OverlayLimits.size(stored) <= 1_024, OverlayLimits.size(stored) + " bytes");
      Contact kept = Objects.requireNonNull(RegisterEntry.ofStored(stored)).contact();
      assertEquals(tags.size(), kept.tags().size() + kept.moreTags());
      assertTrue(isLargest || kept.tags().containsKey("zone"));
    }
  }
}
