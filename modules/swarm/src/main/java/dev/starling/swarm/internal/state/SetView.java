package dev.starling.swarm.internal.state;

import dev.starling.core.api.Ack;
import dev.starling.core.api.SwarmEvent.EventsMissed;
import dev.starling.core.api.SwarmEvent.SharedChanged;
import dev.starling.core.api.Value;
import dev.starling.core.value.SharedEntry;
import dev.starling.core.value.SharedKey;
import dev.starling.swarm.Lease;
import dev.starling.swarm.Page;
import dev.starling.swarm.PageQuery;
import dev.starling.swarm.SharedSet;
import dev.starling.swarm.Subscription;
import dev.starling.swarm.TaskTerm;
import dev.starling.swarm.Watch;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Implements {@link SharedSet}: converts elements. */
final class SetView<E> implements SharedSet<E> {
  private final NamedCollection data;
  private final Class<E> type;

  SetView(NamedCollection data, Class<E> type) {
    this.data = data;
    this.type = type;
  }

  @Override
  public SharedSet<E> guardedBy(Lease lease) {
    return new SetView<>(data.guardedBy(lease), type);
  }

  @Override
  public SharedSet<E> guardedBy(TaskTerm term) {
    return new SetView<>(data.guardedBy(term), type);
  }

  @Override
  public SharedSet<E> withAck(Ack ack, Duration timeout) {
    return new SetView<>(data.withAck(ack, timeout), type);
  }

  @Override
  public String name() {
    return data.name();
  }

  @Override
  public boolean contains(E element) {
    return data.get(SharedKey.textOf(element)) != null;
  }

  private @Nullable E element(String key) {
    return data.orReport(key, () -> SharedKey.keyOf(key, type));
  }

  /** Returns the elements of one instant, and converts them as they are taken. */
  Stream<E> list() {
    return data.listKeys("").map(this::element).filter(Objects::nonNull);
  }

  @Override
  public Set<E> elements() {
    Set<E> elements = new LinkedHashSet<>();
    list().forEach(elements::add);
    return Collections.unmodifiableSet(elements);
  }

  @Override
  public Page<E> page(PageQuery query) {
    return data.page(query, this::element);
  }

  @Override
  public int size() {
    return data.size();
  }

  @Override
  public Set<E> asSet() {
    data.checkLocal("asSet");
    return JavaViews.of(this, type, data::clear);
  }

  @Override
  public CompletionStage<Void> add(E element) {
    return data.put(SharedKey.textOf(element), new SharedEntry(Value.TRUE, 0));
  }

  @Override
  public CompletionStage<Void> add(E element, Duration ttl) {
    return data.put(SharedKey.textOf(element), SharedEntry.expiring(Value.TRUE, ttl));
  }

  @Override
  public CompletionStage<Boolean> remove(E element) {
    return data.remove(SharedKey.textOf(element));
  }

  @Override
  public Watch watch(Consumer<? super Change<E>> listener) {
    Objects.requireNonNull(listener, "listener");
    TypedCopy<E, Boolean> copy =
        new TypedCopy<>(
            data,
            type,
            value -> true,
            change -> listener.accept(new Change<>(change.key(), !change.isRemoval())));
    // Other programs may store any value for an element, and a new one is no change.
    return CollectionWatch.begin(
        data,
        "",
        (key, value, passed) -> copy.accept(key, value == null ? null : Value.TRUE, passed));
  }

  @Override
  public Subscription subscribe(Consumer<? super Change<E>> listener) {
    return data.subscribe(change -> tell(listener, change));
  }

  @Override
  public Subscription subscribe(
      Consumer<? super Change<E>> listener, Consumer<? super EventsMissed> missed) {
    return data.subscribe(change -> tell(listener, change), missed);
  }

  private void tell(Consumer<? super Change<E>> listener, SharedChanged change) {
    E element = element(change.key());
    if (element != null) {
      listener.accept(new Change<>(element, change.after() != null));
    }
  }
}
