package dev.starling.spring.internal.locks;

import dev.starling.core.api.Token;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A lock of this thread, and those of the methods around it. */
public record EnteredLock(
    String name, Token token, BooleanSupplier isCurrent, @Nullable EnteredLock outer) {

  private static final ScopedValue<EnteredLock> INNERMOST = ScopedValue.newInstance();

  public static @Nullable EnteredLock innermost() {
    return INNERMOST.isBound() ? INNERMOST.get() : null;
  }

  /** Runs a method with this lock as the innermost one. */
  @Nullable Object call(ScopedValue.CallableOp<@Nullable Object, Throwable> method)
      throws Throwable {
    return ScopedValue.where(INNERMOST, this).call(method);
  }
}
