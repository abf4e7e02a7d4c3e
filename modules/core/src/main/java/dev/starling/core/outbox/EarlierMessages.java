package dev.starling.core.outbox;

import dev.starling.core.api.OutboxMessage;
import dev.starling.core.api.Value;
import dev.starling.core.port.Now;
import dev.starling.core.port.UnsentMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The messages that were pending when a leaf started under another name, or swarm name. */
public final class EarlierMessages {
  private static final int BATCH_BYTES = 2 << 20;
  private static final int BATCH_MESSAGES = 10_000;

  private final Destinations senders;
  private final @Nullable OutboxStore store;
  private final Set<Long> series;
  private final List<Letter> batch = new ArrayList<>();

  EarlierMessages(Destinations senders, @Nullable OutboxStore store, List<Long> series) {
    this.senders = senders;
    this.store = store;
    this.series = Set.copyOf(series);
  }

  private Stream<Letter> pending() {
    return senders.all().flatMap(sender -> sender.backlog.lettersOf(series));
  }

  /** Returns whether none of them is pending any more. */
  public boolean isEmpty() {
    return pending().findAny().isEmpty();
  }

  /** Returns how many of them are pending. */
  public long count() {
    return pending().count();
  }

  /** Reads as many as may be in memory at once. Damaged ones are missing in the result. */
  public void readBatch(Consumer<List<UnsentMessage>> done) {
    batch.clear();
    long bytes = 0;
    for (Letter letter : pending().limit(BATCH_MESSAGES).toList()) {
      if (bytes < BATCH_BYTES) {
        batch.add(letter);
        bytes += letter.bytes();
      }
    }
    List<LetterId> ids = batch.stream().map(Letter::id).toList();
    Objects.requireNonNull(store).take(ids, bodies -> done.accept(batchWith(bodies)));
  }

  private List<UnsentMessage> batchWith(Map<LetterId, Value> bodies) {
    List<UnsentMessage> messages = new ArrayList<>();
    for (Letter letter : batch) {
      Value body = bodies.get(letter.id());
      if (body != null) {
        messages.add(new UnsentMessage(letter.id().toString(), letter.to(), body));
      }
    }
    return messages;
  }

  /** Cancels the messages that were read last. */
  public void cancelBatch(Now now) {
    for (Letter letter : batch) {
      Destination sender = senders.get(letter.to());
      Pending message = sender == null ? null : sender.backlog.find(letter.id());
      if (sender != null && message != null) {
        sender.giveUp(now, message, OutboxMessage.State.CANCELED);
      }
    }
    batch.clear();
  }

  /** Tells whether their outcomes are on disk, so that no restart brings one of them back. */
  public void sync(OutboxStore.Stored done) {
    if (store == null || series.isEmpty()) {
      done.handle(null);
    } else {
      store.sync(done);
    }
  }
}
