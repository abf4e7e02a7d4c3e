package dev.starling.swarm.internal;

import dev.starling.core.message.Message;
import dev.starling.core.message.OverlayMessage.Changes;
import dev.starling.erldist.term.TupleTerm;
import org.jspecify.annotations.Nullable;

/**
 * Converts the messages of a node to terms. If several members receive the same message or the same
 * delta in a row, it is converted only once. Not thread-safe.
 */
final class MessageEncoder {
  private @Nullable Message last;
  private TupleTerm lastTerm = TupleTerm.EMPTY;

  /** Returns the same as {@link MessageCodec#encode}. */
  @SuppressWarnings("ReferenceEquality") // Comparing the contents would take as long as converting.
  TupleTerm encode(Message message) {
    if (message instanceof Changes next
        && last instanceof Changes before
        && next.delta() == before.delta()
        && next.compact() == before.compact()) {
      FieldWriter progress = new FieldWriter();
      OverlayCodec.putProgress(next, progress);
      lastTerm = MessageCodec.withFields(lastTerm, progress.toMap());
    } else if (message != last) {
      lastTerm = MessageCodec.encode(message);
    }
    last = message;
    return lastTerm;
  }
}
