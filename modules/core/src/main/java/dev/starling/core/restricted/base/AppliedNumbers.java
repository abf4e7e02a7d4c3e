package dev.starling.core.restricted.base;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.restricted.Notes;
import dev.starling.crdt.CausalStore;
import dev.starling.crdt.Write;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The replicated note that tells bases which writes of one leaf are repeats. */
final class AppliedNumbers {
  private static final int MAX_SERIES = 8;

  /** All numbers up to one, except those that were delayed. */
  private record Applied(long upTo, List<Long> delayed) {
    static final Applied NONE = new Applied(0, List.of());

    boolean contains(long number) {
      return number <= upTo && !delayed.contains(number);
    }

    /** Only the delays of the last batch can be repeated, and they have the highest numbers. */
    Applied join(Applied that) {
      return new Applied(
          Math.max(upTo, that.upTo),
          Stream.concat(delayed.stream(), that.delayed.stream())
              .filter(number -> !contains(number) && !that.contains(number))
              .distinct()
              .sorted(Comparator.reverseOrder())
              .limit(FeedMessage.MAX_ITEMS)
              .toList());
    }
  }

  private final OverlayKey key;

  /** The series that was used last comes last. */
  private final Map<Long, Applied> bySeries = new LinkedHashMap<>();

  /** Reads a note, of which several bases may have written one each. */
  AppliedNumbers(OverlayKey key, CausalStore<OverlayKey, Value.Dictionary> store) {
    this.key = key;
    var notes = store.writes(key);
    notes.sort(Comparator.comparingLong(Write::stamp));
    for (var note : notes) {
      for (Value series : Notes.fields(note.value())) {
        List<Value> row = Notes.elements(series);
        List<Long> delayed = new ArrayList<>();
        for (int i = 2; i < row.size(); i++) {
          delayed.add(Notes.number(row, i));
        }
        add(Notes.number(row, 0), new Applied(Notes.number(row, 1), delayed));
      }
    }
  }

  private void add(long series, Applied more) {
    Applied before = bySeries.remove(series);
    bySeries.put(series, before == null ? more : before.join(more));
  }

  boolean contains(long series, long number) {
    return bySeries.getOrDefault(series, Applied.NONE).contains(number);
  }

  /** Adds a batch, and returns the note. */
  Item with(FeedMessage.Writes batch, Set<Long> delayed, long stamp) {
    add(
        batch.series(),
        new Applied(batch.numbers().get(batch.numbers().size() - 1), List.copyOf(delayed)));
    List<Value> rows = new ArrayList<>();
    bySeries.forEach((series, applied) -> {
      List<Value> row =
          new ArrayList<>(List.of(Value.of(series.longValue()), Value.of(applied.upTo())));
      for (long number : applied.delayed()) {
        row.add(Value.of(number));
      }
      rows.add(new Value.Sequence(row));
    });
    return Notes.item(key, stamp, rows.subList(Math.max(0, rows.size() - MAX_SERIES), rows.size()));
  }
}
