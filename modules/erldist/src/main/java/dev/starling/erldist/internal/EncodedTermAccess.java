package dev.starling.erldist.internal;

import io.netty.buffer.ByteBuf;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What the writer of frames asks of an {@code EncodedTerm}, which has no public method for that.
 */
public final class EncodedTermAccess {
  private static volatile @Nullable Function<Object, ByteBuf> reader;

  private EncodedTermAccess() {}

  /** Called when the class {@code EncodedTerm} is initialized. */
  public static void grant(Function<Object, ByteBuf> access) {
    reader = access;
  }

  /** Takes an {@code EncodedTerm}, on whose package this one must not depend. */
  public static ByteBuf bytes(Object term) {
    return Objects.requireNonNull(reader).apply(term);
  }
}
