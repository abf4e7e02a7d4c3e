package dev.starling.beam.recipes;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.beam.recipes.Ledger.Line;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Checks the guarantees of the recipes against the ledgers and the final maps. */
record Judge(Path folder, Map<String, Map<String, String>> maps) {
  void check() {
    String counted =
        "transfer paid refused unknown balances submitted claimed finished slot full configured settings heard failed";
    for (String what : counted.split(" ", -1)) {
      System.out.println(what + ": " + byKind(what));
    }
    assertAll(
        () -> assertEquals(List.of(), lines("surprise").stream().limit(3).toList()),
        this::eachLookHasTheSum,
        this::eachTransferCountsOnce,
        this::eachJobHasOneResult,
        this::theSlotsAreALimit,
        this::settingsAreWhole,
        this::settingsAreCurrent,
        this::eachSituationHasOccurred);
  }

  private void eachLookHasTheSum() {
    for (Line look : lines("balances")) {
      long sum = look.words().stream().mapToLong(Long::parseLong).sum();
      assertEquals(Caller.ACCOUNTS.size() * Caller.OPENING_BALANCE, sum, look::toString);
      assertTrue(look.words().stream().noneMatch(it -> it.startsWith("-")), look::toString);
    }
  }

  private void eachTransferCountsOnce() {
    Map<String, String> answers = maps.get("transfers");
    lines("paid").forEach(it -> assertEquals(it.word(1), answers.get(it.word(0)), it::toString));
    lines("refused").forEach(it -> assertFalse(answers.containsKey(it.word(0)), it::toString));
    assertTrue(ids("transfer").containsAll(answers.keySet()), "nobody has asked for a transfer");
    Map<String, Long> expected = new TreeMap<>();
    Caller.ACCOUNTS.forEach(account -> expected.put(account, Caller.OPENING_BALANCE));
    for (Line transfer : lines("transfer")) {
      if ("true".equals(answers.get(transfer.word(0)))) {
        expected.merge(transfer.word(1), -transfer.number(3), Long::sum);
        expected.merge(transfer.word(2), transfer.number(3), Long::sum);
      }
    }
    assertEquals(expected.toString(), maps.get("accounts").toString(), "the final balances");
  }

  private void eachJobHasOneResult() {
    Map<String, String> results = maps.get("results");
    Set<String> runs = lines("claimed").stream().map(it -> it.word(1)).collect(toSet());
    Set<String> offered = ids("submit");
    results.forEach((job, result) ->
        assertTrue(
            offered.contains(job) && runs.contains(result) && result.startsWith(job + "/"),
            result));
    for (String what : List.of("submitted", "claimed")) {
      lines(what).forEach(it -> assertTrue(results.containsKey(it.word(0)), it::toString));
    }
    Set<String> kept = Set.copyOf(results.values());
    for (Line line : lines("finished")) {
      long count = Stream.of(line.word(1).split(",", -1)).filter(kept::contains).count();
      assertEquals(line.number(0), count, () -> "results that are kept of " + line);
    }
  }

  private void theSlotsAreALimit() {
    List<Line> slots = lines("slot");
    long most = 0;
    for (Line slot : slots) {
      long time = slot.number(0);
      List<Line> held =
          slots.stream().filter(it -> it.number(0) <= time && time < it.number(1)).toList();
      assertTrue(held.size() <= Caller.SLOTS, () -> "held at once: " + held);
      most = Math.max(most, held.size());
    }
    assertEquals(Caller.SLOTS, most, "the most slots in use");
  }

  private void settingsAreWhole() {
    for (Line line : Stream.concat(lines("heard").stream(), lines("settings").stream()).toList()) {
      List<String> values = List.of(line.words().getLast().split(",", -1));
      // Before the first change there are none.
      int size = values.getFirst().isEmpty() ? 1 : Caller.SETTINGS.size();
      assertEquals(Collections.nCopies(size, values.getFirst()), values, line::toString);
    }
  }

  /** A read shows no change that a later one has replaced before the read began. */
  private void settingsAreCurrent() {
    List<Line> changes = lines("configured");
    Map<String, Long> confirmed = new HashMap<>(Map.of("", 0L));
    changes.forEach(change -> confirmed.put(change.word(0), change.time()));
    for (Line read : lines("settings")) {
      long shown = confirmed.getOrDefault(read.word(1).split(",", -1)[0], Long.MAX_VALUE);
      for (Line change : changes) {
        assertFalse(
            shown < change.number(1) && change.time() < read.number(0),
            () -> read + " misses " + change);
      }
    }
  }

  private void eachSituationHasOccurred() {
    Set<String> all = Set.of("java", "http", "elixir");
    for (String what : List.of("paid", "balances", "submitted", "slot", "full", "configured")) {
      assertEquals(all, byKind(what).keySet(), what);
    }
    assertEquals(Set.of("http", "elixir"), byKind("settings").keySet());
    assertEquals(Set.of("java"), byKind("heard").keySet());
    assertEquals(all, kinds(lines("finished").stream().filter(it -> it.number(0) > 0)));
    Stream<Line> returned =
        lines("claimed").stream()
            .filter(it -> !it.word(1).equals(maps.get("results").get(it.word(0))));
    assertEquals(all, kinds(returned), "callers whose claim has returned");
    assertTrue(ids("leader").size() > 1, "the leader has changed");
    assertFalse(lines("unknown").isEmpty(), "an outcome was unknown");
  }

  private List<Line> lines(String what) {
    return Ledger.read(folder, what);
  }

  private Set<String> ids(String what) {
    return lines(what).stream().map(it -> it.word(0)).collect(toSet());
  }

  private Map<String, Long> byKind(String what) {
    return lines(what).stream().collect(groupingBy(Judge::kind, TreeMap::new, counting()));
  }

  private static Set<String> kinds(Stream<Line> lines) {
    return lines.map(Judge::kind).collect(toSet());
  }

  private static String kind(Line line) {
    return line.caller().replaceAll("\\d", "");
  }
}
