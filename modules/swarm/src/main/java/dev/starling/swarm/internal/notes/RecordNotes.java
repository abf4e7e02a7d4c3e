package dev.starling.swarm.internal.notes;

import dev.starling.core.outbox.LetterId;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Notes a value beside an instance of a released record, which can get no further component. A note
 * lasts as long as its instance, so whatever bounds those bounds the notes. Thread-safe.
 *
 * <p>A {@code WeakHashMap} would confuse equal records, such as a message and its forgery.
 */
public final class RecordNotes<V> {
  /** The neighbor that has relayed a message or a publication. */
  public static final RecordNotes<String> VIA = new RecordNotes<>();

  /** The id that a received message has in the outbox of its sender. */
  public static final RecordNotes<LetterId> STORED_ID = new RecordNotes<>();

  /** The absent subscribers of a receipt. */
  public static final RecordNotes<List<String>> ABSENT = new RecordNotes<>();

  private final Map<Reference<?>, V> notes = new ConcurrentHashMap<>();
  private final ReferenceQueue<Record> collected = new ReferenceQueue<>();

  private static final class Identity extends WeakReference<Record> {
    private final int hash;

    Identity(Record instance, @Nullable ReferenceQueue<Record> queue) {
      super(instance, queue);
      this.hash = System.identityHashCode(instance);
    }

    @Override
    public int hashCode() {
      return hash;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      Record instance = get();
      return other == this
          || (instance != null && other instanceof Identity that && that.refersTo(instance));
    }
  }

  RecordNotes() {}

  /** Adds a note. Call before the instance is passed on. */
  public void put(Record instance, V note) {
    for (Reference<?> gone = collected.poll(); gone != null; gone = collected.poll()) {
      notes.remove(gone);
    }
    notes.put(new Identity(instance, collected), note);
  }

  /** Gives a copy the note of its original, if that has one. */
  public void copy(Record original, Record copy) {
    V note = get(original);
    if (note != null) {
      put(copy, note);
    }
  }

  /** Returns the note of this very instance; null if it has none. */
  public @Nullable V get(Record instance) {
    try {
      return notes.get(new Identity(instance, null));
    } finally {
      Reference.reachabilityFence(instance);
    }
  }
}
