package dev.starling.deployment;

import dev.starling.deployment.BookingApi.Answer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads who has the seats of each show, after the job has closed it and before it expires. Records
 * {@code closed SHOW REQUEST...} in the order of the seats, or {@code vanished SHOW}.
 */
final class BoxOffice {
  private static final Pattern REQUEST = Pattern.compile("\"([\\w-]+/[\\w-]+)\"");

  private final Fleet fleet;
  private final History history;
  private final Set<String> expected = ConcurrentHashMap.newKeySet();
  private final Set<String> pending = ConcurrentHashMap.newKeySet();

  BoxOffice(Fleet fleet, History history) {
    this.fleet = fleet;
    this.history = history;
  }

  void expect(String show) {
    if (expected.add(show)) {
      pending.add(show);
    }
  }

  boolean isDone() {
    return pending.isEmpty();
  }

  /** A single copy may show a write that does not count, so all must give the same answer. */
  void audit() {
    for (String show : List.copyOf(pending)) {
      List<Answer> answers =
          fleet.serving().stream().map(one -> BookingApi.get(one, "/shows/" + show)).toList();
      if (answers.stream().allMatch(answer -> answer.status() == BookingApi.NOT_FOUND)) {
        history.add("vanished", show);
        pending.remove(show);
      } else if (answers.stream().distinct().count() == 1 && isClosed(answers.get(0))) {
        history.add("closed", show, holders(answers.get(0)));
        pending.remove(show);
      }
    }
  }

  private static boolean isClosed(Answer answer) {
    return answer.body().contains("\"closed\":true");
  }

  private static String holders(Answer answer) {
    return REQUEST
        .matcher(answer.body())
        .results()
        .map(match -> match.group(1))
        .collect(Collectors.joining(" "));
  }
}
