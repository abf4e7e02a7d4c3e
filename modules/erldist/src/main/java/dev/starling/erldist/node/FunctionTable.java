package dev.starling.erldist.node;

import dev.starling.erldist.term.Atom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The functions that other nodes can call. They cannot call any other code of this JVM.
 * Thread-safe.
 */
final class FunctionTable {
  /** Matches all numbers of arguments that have no entry of their own. */
  static final int ANY_ARITY = -1;

  private static final int MAX_ARITY = 255;

  private final Registry<Key, Entry> entries;

  FunctionTable(int limit) {
    this.entries = new Registry<>(limit);
  }

  /**
   * @param executor runs the function; null to run it on the event loop
   */
  record Entry(AsyncTermFunction function, @Nullable Executor executor) {}

  private record Key(Atom module, Atom function, int arity) {}

  void register(
      String module,
      String function,
      int arity,
      @Nullable Executor executor,
      AsyncTermFunction body) {
    if (arity < ANY_ARITY || arity > MAX_ARITY) {
      throw new IllegalArgumentException(
          "a function has 0 to " + MAX_ARITY + " arguments, got " + arity);
    }
    Key key = new Key(Atom.of(module), Atom.of(function), arity);
    entries.put(key, new Entry(body, executor));
  }

  void unregister(String module, String function, int arity) {
    Key key = new Key(Atom.of(module), Atom.of(function), arity);
    Entry entry = entries.get(key);
    if (entry != null) {
      entries.remove(key, entry);
    }
  }

  @Nullable Entry find(Atom module, Atom function, int arity) {
    Entry exact = entries.get(new Key(module, function, arity));
    return exact != null ? exact : entries.get(new Key(module, function, ANY_ARITY));
  }

  static AsyncTermFunction async(TermFunction body) {
    return call -> CompletableFuture.completedFuture(body.call(call));
  }
}
