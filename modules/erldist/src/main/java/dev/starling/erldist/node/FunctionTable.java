package dev.starling.erldist.node;

import dev.starling.erldist.term.Atom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The functions that other nodes can call. They cannot call any other code of this JVM.
 * Thread-safe.
 */
final class FunctionTable {
  /** Matches all numbers of arguments that have no body of their own. */
  static final int ANY_ARITY = -1;

  private static final int MAX_ARITY = 255;

  private final Registry<Key, AsyncTermFunction> functions;

  FunctionTable(int limit) {
    this.functions = new Registry<>(limit);
  }

  private record Key(Atom module, Atom function, int arity) {}

  void register(String module, String function, int arity, AsyncTermFunction body) {
    if (arity < ANY_ARITY || arity > MAX_ARITY) {
      throw new IllegalArgumentException(
          "a function has 0 to " + MAX_ARITY + " arguments, got " + arity);
    }
    Key key = new Key(Atom.of(module), Atom.of(function), arity);
    functions.put(key, body);
  }

  void unregister(String module, String function, int arity) {
    Key key = new Key(Atom.of(module), Atom.of(function), arity);
    AsyncTermFunction body = functions.get(key);
    if (body != null) {
      functions.remove(key, body);
    }
  }

  @Nullable AsyncTermFunction find(Atom module, Atom function, int arity) {
    AsyncTermFunction exact = functions.get(new Key(module, function, arity));
    return exact != null ? exact : functions.get(new Key(module, function, ANY_ARITY));
  }

  static AsyncTermFunction async(TermFunction body) {
    return call -> CompletableFuture.completedFuture(body.call(call));
  }
}
