package dev.starling.core.overlay.store;

import dev.starling.core.api.Value;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import org.jspecify.annotations.Nullable;

/**
 * The hidden entry with which a ballot begins, as an epoch does in Zab. Only the head with the
 * highest ballot says which proposals can still count.
 *
 * @param writer that of the ballot. All its proposals count
 * @param adopted the last change of an earlier ballot that counts; null if there is none. The
 *     ballots before that one are applied on a majority, so no head needs to list them
 * @param closed whether no proposal counts, and a majority has applied all up to {@code adopted}.
 *     Only release 0.12 writes such a head
 */
public record Head(Replica writer, @Nullable Dot adopted, boolean closed) {
  /** A ballot is the term of the election times this, plus a number. */
  public static final long BALLOTS_OF_A_TERM = 1_000;

  private static final String KIND = "head";

  public long ballot() {
    return writer.incarnation();
  }

  public static long termOf(long ballot) {
    return ballot / BALLOTS_OF_A_TERM;
  }

  /** Returns whether the proposal that ends with this change can count. */
  public boolean allows(Dot last) {
    return !closed
        && (last.replica().equals(writer)
            || (adopted != null
                && last.replica().equals(adopted.replica())
                && last.counter() <= adopted.counter()));
  }

  public Value.Dictionary toStored() {
    return StoredFields.pack(
        KIND,
        Value.of(LeaderWriters.homeOf(writer)),
        Value.of(ballot()),
        Value.of(closed ? 1 : 0),
        adopted == null
            ? Value.list()
            : Value.list(
                Value.of(LeaderWriters.homeOf(adopted.replica())),
                Value.of(adopted.replica().incarnation()),
                Value.of(adopted.counter())));
  }

  /** Returns null if the entry is malformed. */
  static @Nullable Head of(Value.Dictionary stored) {
    try {
      StoredFields fields = StoredFields.unpack(KIND, stored);
      Replica writer = writer(fields);
      boolean closed = fields.count() != 0;
      StoredFields last = fields.list();
      return new Head(writer, last.hasNext() ? new Dot(writer(last), last.count()) : null, closed);
    } catch (IllegalArgumentException malformed) {
      return null;
    }
  }

  private static Replica writer(StoredFields fields) {
    return LeaderWriters.of(fields.text(), fields.count());
  }
}
