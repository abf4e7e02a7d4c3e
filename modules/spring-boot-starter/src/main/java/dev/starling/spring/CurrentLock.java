package dev.starling.spring;

import dev.starling.core.api.Token;
import dev.starling.spring.internal.jobs.ThreadTerm;
import dev.starling.spring.internal.locks.EnteredLock;

/**
 * Tells a {@link SwarmLock} method of its lock. In nested calls, that is the innermost one. In a
 * unit test, a {@link TestTerm} stands for the lock.
 */
public final class CurrentLock {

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

  private static EnteredLock require() {
    EnteredLock held = EnteredLock.innermost();
    if (held != null) {
      return held;
    } else if (ThreadTerm.isInTerm() && CommanderGate.term() instanceof TestTerm term) {
      return new EnteredLock("test", term.token(), term::isCurrent, null);
    }
    throw new IllegalStateException(
        "this thread runs no method with @SwarmLock; call it on a bean, or in a unit test within"
            + " TestTerm.begin()");
  }
}
