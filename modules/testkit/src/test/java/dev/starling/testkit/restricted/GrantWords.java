package dev.starling.testkit.restricted;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** Reads the grants of a line in a rights file, without the code of the product. */
final class GrantWords {
  private final String line;
  private final Map<String, Pattern> byLeaf = new HashMap<>();

  GrantWords(String line) {
    this.line = line;
  }

  /** Returns whether a leaf may do something, such as {@code write:maps/jobs/a}. */
  boolean allow(String leaf, String action) {
    return byLeaf.computeIfAbsent(leaf, this::compile).matcher(action).matches();
  }

  private Pattern compile(String leaf) {
    return Pattern.compile(
        line.replace("{name}", leaf.substring(0, leaf.indexOf('@')))
            .replace("*", ".*")
            .replace("write:", "(read|write):")
            .replace(' ', '|'));
  }
}
