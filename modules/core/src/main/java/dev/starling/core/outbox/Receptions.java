package dev.starling.core.outbox;

import dev.starling.core.api.SwarmEvent;
import dev.starling.core.api.Value;
import dev.starling.core.comms.OutboxChannel;
import dev.starling.core.message.StoredMessage;
import dev.starling.core.message.StoredMessage.Verdict;
import dev.starling.core.port.Now;
import dev.starling.core.port.SwarmSize;
import dev.starling.core.value.ValueMemory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Receives from the outboxes of all nodes, and gives handlers what they have not had yet. */
final class Receptions {
  static final int MAX_SENDERS = SwarmSize.NODES;

  /** The memory of a waiting message beside its body. */
  private static final long MESSAGE_BYTES = 400;

  /** Beyond the limit, a sender may hold one of so many parts of the reserve that is left. */
  private static final int RESERVE_PARTS = 64;

  /** A message that handlers have. */
  private record Offer(
      Reception reception, long position, LetterId id, long bytes, long deadlineNanos) {}

  private final OutboxChannel channel;
  private final Handlers handlers;
  private final Consumer<Handled> store;
  private final LongSupplier random;
  private final long maxBytes;
  private final int maxSeries;

  /** In both maps, those that were used last come last. */
  private final Map<String, Reception> bySender = new LinkedHashMap<>(16, 0.75f, true);

  private final Map<Handled.Key, Handled> handled = new LinkedHashMap<>(16, 0.75f, true);

  /** By the number of their event. */
  private final Map<Long, Offer> offers = new LinkedHashMap<>();

  private final Set<Reception> unanswered = new LinkedHashSet<>();
  private long offeredBytes;

  Receptions(
      OutboxChannel channel,
      Handlers handlers,
      Consumer<Handled> store,
      LongSupplier random,
      long maxBytes) {
    this.channel = channel;
    this.handlers = handlers;
    this.store = store;
    this.random = random;
    this.maxBytes = maxBytes;
    this.maxSeries = Handled.maxSeries(maxBytes / MESSAGE_BYTES);
  }

  void remember(Handled series) {
    handled.put(series.key(), series);
    if (handled.size() > maxSeries) {
      handled.remove(handled.keySet().iterator().next());
    }
  }

  void handleAsk(Now now, String from, StoredMessage.Ask ask) {
    Reception reception = bySender.get(from);
    if (reception == null || reception.session != ask.session()) {
      close(from);
      reception = new Reception(now, from, ask.session(), random.getAsLong() | 1);
      bySender.put(from, reception);
    }
    if (bySender.size() > MAX_SENDERS) {
      close(bySender.keySet().iterator().next());
    }
    for (Long position : ask.withdrawn()) {
      Long number = reception.offered().get(position);
      if (number != null && ask.token() == reception.token) {
        handlers.withdraw(number);
      }
    }
    reception.handleAsk(ask.number());
    unanswered.add(reception);
  }

  /** The last message goes first. Otherwise a handler could start one behind a withdrawn one. */
  private void close(String from) {
    Reception reception = bySender.remove(from);
    if (reception != null) {
      unanswered.remove(reception);
      List<Long> numbers = new ArrayList<>(reception.offered().values());
      Collections.reverse(numbers);
      for (long number : numbers) {
        release(number);
        handlers.withdraw(number);
      }
    }
  }

  void closeAll() {
    List.copyOf(bySender.keySet()).forEach(this::close);
  }

  void handleBatch(Now now, String from, String via, StoredMessage.Batch batch) {
    Reception reception = bySender.get(from);
    if (reception == null || reception.token != batch.token()) {
      return;
    }
    reception.raiseFloor(batch.floor());
    long position = batch.position();
    for (StoredMessage.Item item : batch.items()) {
      LetterId id = new LetterId(batch.series(), item.number());
      if (hasRoom(reception) && reception.accept(position, id)) {
        take(now, reception, via, position, handledOf(from, id), item);
      }
      position++;
    }
  }

  /** The reserve is as large as the limit, so that long or failing backlogs keep out no others. */
  private boolean hasRoom(Reception reception) {
    return offeredBytes < maxBytes
        || reception.offeredBytes * RESERVE_PARTS < 2 * maxBytes - offeredBytes;
  }

  private void take(
      Now now,
      Reception reception,
      String via,
      long position,
      Handled known,
      StoredMessage.Item item) {
    Value body = item.body();
    if (item.number() <= known.last()) {
      conclude(
          reception, position, known.contains(item.number()) ? Verdict.HANDLED : Verdict.UNSURE);
    } else if (body == null) {
      conclude(reception, position, Verdict.SKIPPED);
    } else {
      LetterId id = new LetterId(known.key().series(), item.number());
      SwarmEvent.MessageReceived event =
          channel.toEvent(now, reception.from, via, item.again(), body, id.toString());
      long bytes = MESSAGE_BYTES + ValueMemory.bytes(body);
      long deadlineNanos = reception.toNanos(item.deadlineMillis());
      offeredBytes += bytes;
      reception.offeredBytes += bytes;
      offers.put(event.number(), new Offer(reception, position, id, bytes, deadlineNanos));
      reception.handleOffered(position, event.number());
      handlers.offer(event, deadlineNanos);
    }
  }

  private Handled handledOf(String from, LetterId id) {
    Handled.Key key = new Handled.Key(from, id.series());
    return handled.getOrDefault(key, new Handled(key, List.of()));
  }

  @Nullable LetterId idOf(long number) {
    Offer offer = offers.get(number);
    return offer == null ? null : offer.id();
  }

  void handleFailure(Now now, long number, String reason) {
    Offer offer = offers.get(number);
    if (offer != null
        && offer
            .reception()
            .handleFailure(now, new StoredMessage.Blocked(offer.position(), reason))) {
      unanswered.add(offer.reception());
    }
  }

  void handleVerdict(long number, Verdict verdict) {
    Offer offer = release(number);
    if (offer != null) {
      conclude(offer.reception(), offer.position(), verdict);
    }
  }

  private @Nullable Offer release(long number) {
    Offer offer = offers.remove(number);
    if (offer != null) {
      offeredBytes -= offer.bytes();
      offer.reception().offeredBytes -= offer.bytes();
    }
    return offer;
  }

  private void conclude(Reception reception, long position, Verdict verdict) {
    unanswered.add(reception);
    reception.conclude(
        position,
        verdict,
        id -> {
          Handled before = handledOf(reception.from, id);
          if (id.number() > before.last()) {
            Handled after = before.with(id.number());
            remember(after);
            store.accept(after);
          }
        });
  }

  boolean hasOffers() {
    return !offers.isEmpty();
  }

  /** Frees the memory of messages that no handler may start any more. */
  void withdrawExpired(Now now) {
    offers.forEach((number, offer) -> {
      if (now.elapsedNanos() - offer.deadlineNanos() >= 0) {
        handlers.withdraw(number);
      }
    });
  }

  boolean owesAnswers() {
    return !unanswered.isEmpty();
  }

  /** One answer covers all that has happened in a turn of the event loop. */
  void answer(
      Now now, ToLongFunction<String> clockFor, BiConsumer<String, StoredMessage.Answer> send) {
    unanswered.forEach(
        each -> send.accept(each.from, each.answer(now, clockFor.applyAsLong(each.from))));
    unanswered.clear();
  }
}
