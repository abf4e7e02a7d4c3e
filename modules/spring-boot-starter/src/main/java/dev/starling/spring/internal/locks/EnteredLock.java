package dev.starling.spring.internal.locks;

import dev.starling.core.api.Token;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A lock of this thread, and those of the methods around it. */
public record EnteredLock(
    String name, Token token, BooleanSupplier isCurrent, @Nullable EnteredLock outer) {

  private static final ThreadLocal<@Nullable EnteredLock> INNERMOST = new ThreadLocal<>();

  public static @Nullable EnteredLock innermost() {
    return INNERMOST.get();
  }

  static EnteredLock enter(String name, Token token, BooleanSupplier isCurrent) {
    EnteredLock held = new EnteredLock(name, token, isCurrent, INNERMOST.get());
    INNERMOST.set(held);
    return held;
  }

  static void leave(EnteredLock held) {
    INNERMOST.set(held.outer());
  }
}
