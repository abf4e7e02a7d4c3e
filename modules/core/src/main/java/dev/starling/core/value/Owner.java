package dev.starling.core.value;

import dev.starling.core.api.Token;
import dev.starling.core.api.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The lease with which an entry of a map ends: the name of its lock, and its token. */
public record Owner(String lock, Token token) {
  /** The field of a stored {@link SharedEntry}. */
  static final Value FIELD = Value.of("owner");

  private static final Value FORMAT = Value.of(1);

  /** Returns the owner of a stored entry; null if it has none, or one that cannot be read. */
  public static @Nullable Owner of(Value.@Nullable Dictionary stored) {
    if (stored == null
        || stored.entries().size() == 1
        || !(stored.entries().get(FIELD) instanceof Value.Sequence(List<Value> fields))) {
      return null;
    }
    return fields.size() == 5
            && fields.get(0).equals(FORMAT)
            && fields.get(1) instanceof Value.Text lock
            && fields.get(2) instanceof Value.Int term
            && fields.get(3) instanceof Value.Int birth
            && fields.get(4) instanceof Value.Text node
        ? new Owner(
            lock.value(),
            new Token(term.value().longValue(), birth.value().longValue(), node.value()))
        : null;
  }

  Value toStored() {
    return Value.list(
        FORMAT,
        Value.of(lock),
        Value.of(token.term()),
        Value.of(token.birth()),
        Value.of(token.node()));
  }
}
