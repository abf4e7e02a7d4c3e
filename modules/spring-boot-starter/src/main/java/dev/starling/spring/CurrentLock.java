package dev.starling.spring;

import dev.starling.core.api.Token;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells a {@link SwarmLock} method of its lock. In nested calls, that is the innermost one. In a
 * unit test, a {@link TestTerm} stands for the lock.
 */
public final class CurrentLock {
  private static final ThreadLocal<@Nullable Held> INNERMOST = new ThreadLocal<>();

  /** A lock of this thread, and those of the methods around it. */
  record Held(String name, Token token, BooleanSupplier isCurrent, @Nullable Held outer) {}

  private CurrentLock() {}

  /**
   * Returns the fencing token, which is higher than that of each earlier holder of this lock.
   *
   * @throws IllegalStateException if this thread runs no method with {@link SwarmLock}
   */
  public static Token token() {
    return require().token();
  }

  /**
   * Returns false once the lock is lost. Never blocks.
   *
   * @throws IllegalStateException if this thread runs no method with {@link SwarmLock}
   */
  public static boolean isCurrent() {
    return require().isCurrent().getAsBoolean();
  }

  private static Held require() {
    Held held = INNERMOST.get();
    if (held != null) {
      return held;
    } else if (CommanderGate.isInTerm() && CommanderGate.term() instanceof TestTerm term) {
      return new Held("test", term.token(), term::isCurrent, null);
    }
    throw new IllegalStateException(
        "this thread runs no method with @SwarmLock; call it on a bean, or in a unit test within"
            + " TestTerm.begin()");
  }

  static @Nullable Held innermost() {
    return INNERMOST.get();
  }

  static Held enter(String name, Token token, BooleanSupplier isCurrent) {
    Held held = new Held(name, token, isCurrent, INNERMOST.get());
    INNERMOST.set(held);
    return held;
  }

  static void leave(Held held) {
    INNERMOST.set(held.outer());
  }
}
