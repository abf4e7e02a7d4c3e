package dev.starling.app.cli.data;

import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.text.Printable;
import dev.starling.app.client.AnyJson;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.core.problem.Plural;
import dev.starling.core.value.SharedKey;
import java.net.HttpURLConnection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import tools.jackson.databind.JsonNode;

/** Writes saved values through a running node. */
final class Restoration {
  private static final int MAX_ID_CHARS = 80;
  private static final int MAX_REFUSALS_SHOWN = 10;

  /**
   * What the node has done with the writes.
   *
   * @param kept the keys that it has got since they were found missing
   * @param refused the HTTP status of each write that it has refused
   */
  private record Outcome(int written, Set<OverlayKey> kept, Map<OverlayKey, Integer> refused) {}

  private final AppCommand command;
  private final ClientOptions client;
  private final boolean overwrite;

  /**
   * Creates a restoration.
   *
   * @param overwrite whether to replace values that the node has
   */
  Restoration(AppCommand command, ClientOptions client, boolean overwrite) {
    this.command = command;
    this.client = client;
    this.overwrite = overwrite;
  }

  /** Writes the values, and names the keys that keep another. Returns whether none was refused. */
  boolean recover(Map<OverlayKey, Value.Dictionary> saved)
      throws NotReachableException, ApiException {
    Map<OverlayKey, Value.Dictionary> values = sorted(saved);
    Map<OverlayKey, JsonNode> present = overwrite ? Map.of() : present(saved.keySet());
    values.keySet().removeAll(present.keySet());
    Outcome outcome = writeAll(values);
    List<OverlayKey> differing = differing(saved, present, outcome);
    report(outcome, saved.size() - values.size() + outcome.kept().size());
    warnOfRemovedKeys(outcome.written());
    nameDiffering(differing);
    if (!differing.isEmpty()) {
      complain(
          "kept "
              + Plural.of(differing.size(), "other value")
              + "; if the saved ones are newer, add --overwrite before you delete the files");
    }
    return outcome.refused().isEmpty();
  }

  /**
   * Same as {@link #recover}, but only an equal value counts as being there already.
   *
   * @return the keys that do not have their saved value afterwards
   */
  Set<OverlayKey> compareAndWrite(Map<OverlayKey, Value.Dictionary> saved)
      throws NotReachableException, ApiException {
    Map<OverlayKey, JsonNode> present = present(saved.keySet());
    Map<OverlayKey, Value.Dictionary> values = sorted(saved);
    values.entrySet().removeIf(each -> isPresent(each, present));
    if (!overwrite) {
      values.keySet().removeAll(present.keySet());
    }
    Outcome outcome = writeAll(values);
    List<OverlayKey> kept = overwrite ? List.of() : differing(saved, present, outcome);
    Map<OverlayKey, Integer> refused = outcome.refused();
    report(outcome, saved.size() - outcome.written() - refused.size() - kept.size());
    warnOfRemovedKeys(outcome.written());
    if (refused.containsValue(HttpURLConnection.HTTP_FORBIDDEN)) {
      complain(
          "for keys that the leaf may not write, correct its grants, or give the --url of a base");
    }
    nameDiffering(kept);
    if (!kept.isEmpty()) {
      complain(
          "did not restore "
              + Plural.of(kept.size(), "value")
              + "; add --overwrite to replace the present ones, or keep them and delete the files");
    }
    Set<OverlayKey> missing = new HashSet<>(kept);
    missing.addAll(refused.keySet());
    return missing;
  }

  /** Returns the keys that have kept another value, from before the writes or from meanwhile. */
  private List<OverlayKey> differing(
      Map<OverlayKey, Value.Dictionary> saved, Map<OverlayKey, JsonNode> before, Outcome outcome)
      throws NotReachableException, ApiException {
    Map<OverlayKey, JsonNode> after = outcome.kept().isEmpty() ? Map.of() : present(outcome.kept());
    return sorted(saved).entrySet().stream()
        .filter(each ->
            outcome.kept().contains(each.getKey())
                ? !isPresent(each, after)
                : before.containsKey(each.getKey()) && !isPresent(each, before))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static boolean isPresent(
      Map.Entry<OverlayKey, Value.Dictionary> saved, Map<OverlayKey, JsonNode> present) {
    return AnyJson.MAPPER
        .readTree(OverlayChanges.body(saved.getKey(), saved.getValue()))
        .equals(present.get(saved.getKey()));
  }

  private void warnOfRemovedKeys(int written) {
    if (written > 0) {
      complain(
          "any keys that were removed after these values were saved have returned, too, so remove"
              + " them again; a restore is needed only if values are missing");
    }
  }

  private void nameDiffering(List<OverlayKey> keys) {
    keys.stream()
        .limit(MAX_REFUSALS_SHOWN)
        .forEach(key -> complain(describe(key) + " has another value now"));
  }

  private void report(Outcome outcome, int present) {
    command
        .out()
        .println("restored %d values; %d were there already".formatted(outcome.written(), present));
    if (!outcome.refused().isEmpty()) {
      complain("the node refused " + Plural.of(outcome.refused().size(), "value"));
    }
  }

  private Outcome writeAll(Map<OverlayKey, Value.Dictionary> values)
      throws NotReachableException, ApiException {
    Set<OverlayKey> kept = ConcurrentHashMap.newKeySet();
    Map<OverlayKey, Integer> statuses = new ConcurrentHashMap<>();
    AtomicInteger refused = new AtomicInteger();
    ParallelRequests.send(
        values.entrySet(),
        entry -> {
          try {
            OverlayChanges.write(client, entry.getKey(), entry.getValue(), overwrite);
          } catch (ApiException e) {
            if (e.status() == HttpURLConnection.HTTP_PRECON_FAILED) {
              kept.add(entry.getKey());
              return;
            }
            statuses.put(entry.getKey(), e.status());
            if (refused.incrementAndGet() <= MAX_REFUSALS_SHOWN) {
              complain("cannot restore " + describe(entry.getKey()) + ": " + e.getMessage());
            }
          }
        });
    return new Outcome(values.size() - kept.size() - statuses.size(), kept, statuses);
  }

  private static String describe(OverlayKey key) {
    return kind(key) + " " + Printable.of(Printable.shorten(id(key), MAX_ID_CHARS));
  }

  private void complain(String text) {
    command.err().println("starling " + command.commandLine().getCommandName() + ": " + text);
  }

  private Map<OverlayKey, JsonNode> present(Set<OverlayKey> wanted)
      throws NotReachableException, ApiException {
    JsonNode overlay = client.client().get("/api/v1/overlay");
    Map<OverlayKey, JsonNode> values = new HashMap<>();
    overlay
        .path("entities")
        .forEachEntry((id, value) -> values.put(new OverlayKey(OverlayKind.ENTITY, id), value));
    for (JsonNode waypoint : overlay.path("waypoints")) {
      values.put(new OverlayKey(OverlayKind.WAYPOINT, waypoint.path("id").asString("")), waypoint);
    }
    overlay
        .path("annotations")
        .forEachEntry((id, value) -> values.put(new OverlayKey(OverlayKind.ANNOTATION, id), value));
    Set<String> collections = new HashSet<>();
    for (OverlayKey key : wanted) {
      SharedKey place = SharedKey.of(key);
      if (place != null && collections.add(place.kind() + place.collection())) {
        values.putAll(OverlayChanges.entries(client, place.kind(), place.collection()));
      }
    }
    return values;
  }

  static Map<OverlayKey, Value.Dictionary> sorted(Map<OverlayKey, Value.Dictionary> values) {
    Map<OverlayKey, Value.Dictionary> sorted =
        new TreeMap<>(Comparator.comparing(OverlayKey::kind).thenComparing(OverlayKey::id));
    sorted.putAll(values);
    return sorted;
  }

  static String kind(OverlayKey key) {
    SharedKey place = SharedKey.of(key);
    return (place == null ? key.kind() : place.kind()).name().toLowerCase(Locale.ROOT);
  }

  static String id(OverlayKey key) {
    SharedKey place = SharedKey.of(key);
    return place == null ? key.id() : place.collection() + ", " + place.key();
  }
}
