package dev.starling.core.restricted.leaf;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.port.Now;
import dev.starling.core.problem.Plural;
import dev.starling.core.problem.ProblemCause;
import dev.starling.core.restricted.FeedParts;
import dev.starling.core.restricted.Notes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reports the stored messages that a leaf has accepted under another name, as when its card has
 * moved to another vehicle. Their receivers would take them for reports of the new one.
 */
final class FormerName {
  private static final String TEXT =
      "this leaf was %s, and has %s of that name, which receivers get as from %s; "
          + ProblemCause.MESSAGES_OF_OLD_NAME.advice();

  /** Has the former name, and the series of its messages, for as long as any is pending. */
  private static final OverlayKey NOTE = Notes.FORMAT.part("name");

  private static final int MAX_SERIES = 1_024;

  private final FeedParts parts;
  private final FeedClient.Host host;
  private final LeafStore store;
  private final Conversion conversion;

  /** The name of the last process, until the note has it; null if it was the same. */
  private @Nullable String unnoted;

  FormerName(
      FeedParts parts, FeedClient.Host host, LeafStore store, Conversion conversion, String last) {
    this.parts = parts;
    this.host = host;
    this.store = store;
    this.conversion = conversion;
    this.unnoted = isSelf(last) ? null : last;
  }

  /** Grants go by the part before the {@code @}, and the host may change with each address. */
  private boolean isSelf(String node) {
    return node.split("@", 2)[0].equals(parts.self().split("@", 2)[0]);
  }

  private List<Value> fields() {
    return Notes.fields(parts.store().get(NOTE));
  }

  private static List<Long> seriesOf(List<Value> fields) {
    return IntStream.range(1, fields.size()).mapToObj(i -> Notes.number(fields, i)).toList();
  }

  /** Call this periodically, and first before any message has left. */
  void update(Now now) {
    if (unnoted != null) {
      note(now, unnoted);
      unnoted = null;
    }
    List<Value> fields = fields();
    long pending = fields.isEmpty() ? 0 : host.countPending(seriesOf(fields));
    if (pending > 0) {
      // Unlike a report, this outlasts a quick delivery, so that the bases hear of it.
      String count = Plural.of(pending, "pending message");
      String text = TEXT.formatted(Notes.text(fields, 0), count, parts.self());
      parts.problems().occurred(now, ProblemCause.MESSAGES_OF_OLD_NAME, "outbox", 1, text);
    } else if (!fields.isEmpty()) {
      store.change(Item.removal(NOTE, 0));
      store.flush(now);
    }
  }

  private void note(Now now, String last) {
    List<Value> before = fields();
    // After a mistyped name, the messages from before it are of the present name again.
    List<Long> own = isSelf(Notes.text(before, 0)) ? seriesOf(before) : List.of();
    List<Value> fields = new ArrayList<>(List.of(Value.of(last)));
    host.restoredSeries().stream()
        .filter(series -> !own.contains(series))
        .limit(MAX_SERIES)
        .forEach(series -> fields.add(Value.of(series.longValue())));
    store.change(Notes.item(NOTE, 0, fields));
    conversion.renew();
    store.flush(now);
  }
}
