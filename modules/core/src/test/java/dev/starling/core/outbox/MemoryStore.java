package dev.starling.core.outbox;

import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.api.Value;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A store whose callbacks wait until the test calls {@link #finish}. */
public final class MemoryStore implements OutboxStore {
  private final Map<LetterId, Letter> pending = new LinkedHashMap<>();
  private final Map<LetterId, Value> bodies = new HashMap<>();
  private final Map<LetterId, String> outcomes = new HashMap<>();
  private final Set<LetterId> left = new HashSet<>();
  private final Map<Long, ClockMark> clocks = new HashMap<>();
  private final Map<Handled.Key, Handled> received = new HashMap<>();
  private final Queue<Runnable> callbacks = new ArrayDeque<>();

  public void finish() {
    while (!callbacks.isEmpty()) {
      callbacks.remove().run();
    }
  }

  /** Returns the state of a message, with a question mark if it may have arrived nevertheless. */
  public String outcome(LetterId id) {
    return outcomes.getOrDefault(id, "PENDING");
  }

  /** Returns what a new process finds. */
  public Kept reopen() {
    callbacks.clear();
    return new Kept(
        List.copyOf(pending.values()),
        Set.copyOf(left),
        Map.copyOf(clocks),
        List.copyOf(received.values()));
  }

  void damage(LetterId id) {
    bodies.remove(id);
  }

  @Override
  public void add(
      Letter letter, Value body, @Nullable LetterKey key, ClockMark clock, Stored done) {
    pending.put(letter.id(), letter);
    bodies.put(letter.id(), body);
    note(clock);
    sync(done);
  }

  @Override
  public void take(List<LetterId> ids, Consumer<Map<LetterId, Value>> done) {
    left.addAll(ids);
    callbacks.add(() -> done.accept(bodies));
  }

  @Override
  public void end(LetterId id, State state, boolean mayHaveArrived) {
    pending.remove(id);
    outcomes.put(id, state + (mayHaveArrived && state != State.DELIVERED ? "?" : ""));
  }

  @Override
  public void note(ClockMark clock) {
    clocks.put(clock.series(), clock);
  }

  @Override
  public void note(Handled handled) {
    received.put(handled.key(), handled);
  }

  @Override
  public void sync(Stored done) {
    callbacks.add(() -> done.handle(null));
  }

  @Override
  public void expectDeparture() {}

  @Override
  public boolean isBusy() {
    return false;
  }

  @Override
  public long attempts() {
    return 0;
  }
}
