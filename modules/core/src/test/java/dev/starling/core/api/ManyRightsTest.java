package dev.starling.core.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.core.grant.RightsAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ManyRightsTest {
  private final Random random = new Random(1);

  private String word(String letters) {
    StringBuilder word = new StringBuilder();
    for (int i = random.nextInt(5); i >= 0; i--) {
      word.append(letters.charAt(random.nextInt(letters.length())));
    }
    return word.toString();
  }

  @Test
  void findsTheSameLinesAsRegularExpressionsInTheSameOrder() {
    List<String> names = new ArrayList<>();
    List<String> hosts = new ArrayList<>();
    Rights rights = Rights.NONE;
    for (int i = 0; i < 200; i++) {
      names.add(word("abA**"));
      hosts.add(word("abA**"));
      rights = rights.restrict(names.get(i) + "@" + hosts.get(i), "tag:" + i);
    }
    for (int round = 0; round < 500; round++) {
      String name = word("aaabbbAA*\n");
      String host = round % 10 == 0 ? "" : word("aabbAB@");
      List<String> expected = new ArrayList<>();
      for (int i = 0; i < names.size(); i++) {
        if (name.matches(names.get(i).replace("*", ".*"))
            && host.matches("(?i)" + hosts.get(i).replace("*", ".*"))) {
          expected.add("tag:" + i);
        }
      }
      String node = host.isEmpty() ? name : name + "@" + host;
      assertEquals(expected, RightsAccess.of(rights).grantsOf(node), node);
    }
  }

  @Test
  @Tag("slow")
  void aTextHasAtMostAHundredThousandLines() {
    Exception refusal =
        assertThrows(IllegalArgumentException.class, () -> Rights.parse("a@b\n".repeat(100_001)));
    assertTrue(refusal.toString().contains("line 100001: too much text"));
  }
}
