package dev.starling.testkit.locks;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Judges holders that read and change the same few keys. Each value names an update, and each
 * update the value that it had read. <b>Whatever a holder reads must descend from every update that
 * counts.</b> An update counts if its writer was told so, and otherwise has an {@link Excuse}.
 */
final class UpdateChecker {
  /** Why an update need not count, with the words of {@code docs/guides/locks.md} for it. */
  enum Excuse {
    REFUSED("your write fails if this node already has a newer holder's value"),
    LATE("Any other late write succeeds"),
    TOLD("The release tells you if the writes may be lost"),
    UNCONFIRMED("Any other write of that holder may be lost");

    final String sentence;

    Excuse(String sentence) {
      this.sentence = sentence;
    }
  }

  private record Update(String key, int parent, String node) {}

  /** By value. A key that was never written has the value 0. */
  private final List<Update> updates = new ArrayList<>(List.of(new Update("", 0, "nobody")));

  private final Map<Integer, Excuse> excused = new HashMap<>();
  private final Map<String, Integer> lastCounted = new HashMap<>();

  /** Judged at the next read, because a stage would swallow the error. */
  private final List<Integer> confirmed = new ArrayList<>();

  /** Returns the value that a holder writes in place of the one that it has read. */
  int write(String node, String key, int read, boolean late) {
    updates.add(new Update(key, read, node));
    excused.put(updates.size() - 1, late ? Excuse.LATE : Excuse.UNCONFIRMED);
    return updates.size() - 1;
  }

  void excuse(int value, Excuse why) {
    excused.replace(value, why);
  }

  /** A majority has acknowledged an update during its lease, or the release has succeeded. */
  void confirm(int value) {
    confirmed.add(value);
  }

  private void count(int value) {
    excused.remove(value);
    String key = updates.get(value).key();
    int last = lastCounted.getOrDefault(key, 0);
    require("an update that counts", Math.max(last, value), Math.min(last, value));
    lastCounted.put(key, Math.max(last, value));
  }

  void read(String node, String key, int value) {
    confirmed.forEach(this::count);
    confirmed.clear();
    require("what " + node + " reads", value, lastCounted.getOrDefault(key, 0));
  }

  private void require(String what, int value, int ancestor) {
    int at = value;
    while (at > ancestor) {
      at = updates.get(at).parent();
    }
    if (at != ancestor) {
      throw new AssertionError(
          "%s, %s by %s (%s), lacks the update %s of %s by %s"
              .formatted(
                  what,
                  value,
                  updates.get(value).node(),
                  Objects.toString(excused.get(value), "counts"),
                  ancestor,
                  updates.get(ancestor).key(),
                  updates.get(ancestor).node()));
    }
  }

  int counted() {
    return updates.size() - 1 - excused.size();
  }

  Collection<Excuse> excuses() {
    return excused.values();
  }
}
