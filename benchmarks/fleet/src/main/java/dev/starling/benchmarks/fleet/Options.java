package dev.starling.benchmarks.fleet;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The size of a run.
 *
 * @param cpuPercent the share of one core that a restarted server gets
 * @param switches the options without a value
 */
record Options(
    int bases,
    int vehicles,
    int keys,
    int samples,
    int seconds,
    int cpuPercent,
    Set<String> switches) {
  static Options of(int bases, int vehicles, List<String> words) {
    Map<String, Integer> numbers = new HashMap<>();
    Set<String> switches = new HashSet<>();
    for (Iterator<String> each = words.iterator(); each.hasNext(); ) {
      String word = each.next();
      if (word.matches("--(tls|no-tls|jdk|register)")) {
        switches.add(word);
      } else if (word.matches("--(bases|vehicles|keys|samples|seconds|cpu-percent)")) {
        String number = each.hasNext() ? each.next() : "";
        if (!number.matches("[1-9]\\d{0,4}")) {
          throw new IllegalArgumentException(word + " needs a number from 1 to 99999");
        }
        numbers.put(word, Integer.valueOf(number));
      } else {
        throw new IllegalArgumentException("there is no option " + word);
      }
    }
    return new Options(
        numbers.getOrDefault("--bases", bases),
        numbers.getOrDefault("--vehicles", vehicles),
        numbers.getOrDefault("--keys", 10_000),
        numbers.getOrDefault("--samples", 5),
        numbers.getOrDefault("--seconds", 20),
        numbers.getOrDefault("--cpu-percent", 100),
        switches);
  }

  boolean tls() {
    return !switches.contains("--no-tls");
  }

  boolean alsoJdkCrypto() {
    return switches.contains("--jdk");
  }

  boolean register() {
    return switches.contains("--register");
  }

  void requireBases(int count) {
    if (bases != count) {
      throw new IllegalArgumentException("this scenario needs --bases " + count);
    }
  }
}
