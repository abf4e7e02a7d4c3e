package dev.starling.benchmarks.fleet;

import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/** The size of a run. */
record Options(int bases, int vehicles, int keys, int samples, int seconds, boolean tls) {
  /** Returns these options with those of a command line. */
  Options with(List<String> words) {
    Map<String, Integer> numbers = new HashMap<>();
    boolean useTls = tls;
    for (Iterator<String> each = words.iterator(); each.hasNext(); ) {
      String word = each.next();
      if (word.equals("--tls")) {
        useTls = true;
      } else if (word.matches("--(bases|vehicles|keys|samples|seconds)")) {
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
        numbers.getOrDefault("--keys", keys),
        numbers.getOrDefault("--samples", samples),
        numbers.getOrDefault("--seconds", seconds),
        useTls);
  }

  Options withoutKeys() {
    return new Options(bases, vehicles, 0, samples, seconds, tls);
  }
}
