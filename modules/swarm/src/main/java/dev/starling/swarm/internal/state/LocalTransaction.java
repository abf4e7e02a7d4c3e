package dev.starling.swarm.internal.state;

import dev.starling.swarm.Transaction;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A transaction whose function runs in this JVM. */
final class LocalTransaction<R extends @Nullable Object> extends TransactionCall<R> {
  private final Function<Transaction, R> function;

  LocalTransaction(
      NamedCollection node, Executor executor, Mode mode, Function<Transaction, R> function) {
    super(node, executor, mode);
    this.function = function;
  }

  @Override
  void begin(Run run) {
    try {
      result = new Deciding(this, CallKind.TRANSACTION).call(() -> function.apply(run.transaction));
    } catch (Throwable e) { // Also a failed assertion may stem from a stale snapshot.
      thrown = e;
    }
    run.end();
  }
}
