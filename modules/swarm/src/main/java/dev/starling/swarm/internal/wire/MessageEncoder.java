package dev.starling.swarm.internal.wire;

import dev.starling.core.message.Message;
import dev.starling.core.message.OverlayMessage.Changes;
import dev.starling.erldist.term.TupleTerm;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Converts the messages of a node to terms. If several members receive the same message in a row,
 * or one of the latest deltas, it is converted only once. Not thread-safe.
 */
@SuppressWarnings("ReferenceEquality")
public // Comparing the contents would take as long as converting.
final class MessageEncoder {
  /** Maximum number of cached deltas. The overlay shares as many between its members. */
  private static final int MAX_DELTAS = 32;

  private record Converted(Changes changes, TupleTerm term) {}

  /** Caches the latest deltas of a transfer. Its last delta evicts all earlier ones. */
  private final Deque<Converted> deltas = new ArrayDeque<>();

  private @Nullable Message last;
  private TupleTerm lastTerm = TupleTerm.EMPTY;

  /** Returns the same as {@link MessageCodec#encode}. */
  public TupleTerm encode(Message message) {
    if (message instanceof Changes changes) {
      return encodeChanges(changes);
    }
    if (message != last) {
      lastTerm = MessageCodec.encode(message);
      last = message;
    }
    return lastTerm;
  }

  private TupleTerm encodeChanges(Changes changes) {
    for (Converted each : deltas) {
      if (each.changes.delta() == changes.delta()
          && each.changes.packed() == changes.packed()
          && each.changes.casual() == changes.casual()) {
        FieldWriter progress = new FieldWriter();
        OverlayCodec.putProgress(changes, progress);
        return MessageCodec.withFields(each.term, progress.toMap());
      }
    }
    if (!changes.more()) {
      deltas.clear();
    } else if (deltas.size() == MAX_DELTAS) {
      deltas.remove();
    }
    TupleTerm term = MessageCodec.encode(changes);
    deltas.add(new Converted(changes, term));
    return term;
  }
}
