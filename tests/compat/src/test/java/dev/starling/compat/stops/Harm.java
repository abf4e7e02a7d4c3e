package dev.starling.compat.stops;

import java.util.List;

/**
 * What an ending has cost one kind of work.
 *
 * @param done how many pieces the program's record has
 * @param lost those that were confirmed, and are not done
 * @param repeated those that were done again
 * @param misreported failures that Starling has reported, although there were none
 */
record Harm(String work, long done, long lost, long repeated, long misreported) {
  static long repeatsIn(List<String> lines) {
    return lines.size() - lines.stream().distinct().count();
  }

  static long missing(List<String> confirmed, List<String> done) {
    return confirmed.stream().filter(each -> !done.contains(each)).count();
  }
}
