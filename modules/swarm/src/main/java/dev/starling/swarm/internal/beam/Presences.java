package dev.starling.swarm.internal.beam;

import dev.starling.core.api.Value;
import dev.starling.core.mapping.RecordForm;
import dev.starling.erldist.internal.LogLimiter;
import dev.starling.swarm.Presence;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Who is present in a topic. A handler receives the difference to what it has seen last, so no
 * changes queue up and none are lost. Thread-safe.
 */
final class Presences {
  /** One process of a key. Its identity is {@code phx_ref}, which changes with its metadata. */
  record Entry(String key, String ref, Value meta) {
    @Override
    public boolean equals(Object other) {
      return other instanceof Entry that && key.equals(that.key) && ref.equals(that.ref);
    }

    @Override
    public int hashCode() {
      return 31 * key.hashCode() + ref.hashCode();
    }
  }

  private final Executor inOrder;
  private final Consumer<? super Presence.Change> handler;
  private final LogLimiter failures;

  // Guarded by this.
  private final Set<Entry> present = new LinkedHashSet<>();
  private boolean scheduled;

  /** Null until the first call of the handler. Used by one task of {@link #inOrder} at a time. */
  private @Nullable Set<Entry> seen;

  private volatile boolean closed;

  Presences(Executor executor, Consumer<? super Presence.Change> handler, LogLimiter failures) {
    this.inOrder = new BoundedExecutor(executor, 1);
    this.handler = handler;
    this.failures = failures;
  }

  /** Reads Phoenix's {@code %{key => %{metas: [meta]}}}. */
  static List<Entry> parse(Value grouped) {
    List<Entry> entries = new ArrayList<>();
    grouped
        .asMap(Value.class)
        .forEach((key, all) -> {
          for (Value meta : all.get("metas").asList(Value.class)) {
            // The callback fetch/2 of the application can remove the reference.
            String ref = RecordForm.of(meta.find("phx_ref").orElse(meta));
            entries.add(new Entry(key, ref, meta));
          }
        });
    return entries;
  }

  static Map<String, List<Value>> byKey(Collection<Entry> entries) {
    Map<String, List<Value>> metas = new TreeMap<>();
    entries.forEach(
        entry -> metas.computeIfAbsent(entry.key, key -> new ArrayList<>()).add(entry.meta));
    metas.replaceAll((key, all) -> List.copyOf(all));
    return Collections.unmodifiableMap(metas);
  }

  synchronized void change(List<Entry> joins, List<Entry> leaves) {
    present.addAll(joins);
    leaves.forEach(present::remove);
    if (!scheduled) {
      scheduled = true;
      inOrder.execute(this::deliver);
    }
  }

  synchronized void clear() {
    if (!present.isEmpty()) {
      change(List.of(), List.copyOf(present));
    }
  }

  void close() {
    closed = true;
  }

  private synchronized Set<Entry> take() {
    scheduled = false;
    return new LinkedHashSet<>(present);
  }

  private void deliver() {
    Set<Entry> now = take();
    if (closed || now.equals(seen)) {
      return;
    }
    Set<Entry> before = seen == null ? Set.of() : seen;
    seen = now;
    try {
      handler.accept(new Presence.Change(without(now, before), without(before, now), byKey(now)));
    } catch (Throwable t) {
      failures.logFailure("a listener threw an exception", t);
    }
  }

  private static Map<String, List<Value>> without(Set<Entry> all, Set<Entry> others) {
    return byKey(all.stream().filter(entry -> !others.contains(entry)).toList());
  }
}
