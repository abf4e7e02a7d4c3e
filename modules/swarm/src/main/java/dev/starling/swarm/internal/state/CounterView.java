package dev.starling.swarm.internal.state;

import dev.starling.core.api.Ack;
import dev.starling.swarm.SharedCounter;
import dev.starling.swarm.Subscription;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;

/** Implements {@link SharedCounter}. */
final class CounterView implements SharedCounter {
  private final NamedCollection data;

  CounterView(NamedCollection data) {
    this.data = data;
  }

  @Override
  public SharedCounter withAck(Ack ack, Duration timeout) {
    return new CounterView(data.withAck(ack, timeout));
  }

  @Override
  public String name() {
    return data.name();
  }

  @Override
  public long value() {
    Deciding.checkOutsideTransaction(data.index());
    return data.index().counterValue(name());
  }

  @Override
  public CompletionStage<Void> add(long amount) {
    return data.writes()
        .count(
            data.index().counterDraft(name(), amount),
            (overlay, now, outcome) -> {
              overlay.count(now, name(), amount, outcome);
              return null;
            });
  }

  @Override
  public CompletionStage<Boolean> remove() {
    return data.writes()
        .count(
            data.index().counterDraft(name(), null),
            (overlay, now, outcome) -> overlay.removeCounter(now, name(), outcome));
  }

  @Override
  public Subscription subscribe(LongConsumer listener) {
    data.index().requireCounters();
    return data.subscribe(
        change -> listener.accept(followed()), missed -> listener.accept(followed()));
  }

  private long followed() {
    return data.index().followedCounterValue(name());
  }
}
