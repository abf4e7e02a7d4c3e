package dev.starling.core.overlay.repair;

import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.OverlayMessage.Abridged;
import dev.starling.core.message.OverlayMessage.Outline;
import dev.starling.core.message.OverlayMessage.State;
import dev.starling.core.message.VectorPatch;
import dev.starling.core.message.VectorPatch.Basis;
import dev.starling.crdt.VersionVector;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Shortens the long version vectors that leave on one connection, and restores those that arrive.
 * See {@code docs/internals/protocols/vectors.md}.
 *
 * <p><b>Invariant.</b> A restored vector has the digest that its sender has computed.
 */
final class AbridgedVectors {
  /** A vector with up to so many entries is sent as it is. */
  static final int SHORT = 32;

  private final String self;

  /** The vectors of the last state in each direction. */
  private VersionVector sent = VersionVector.EMPTY;

  private VersionVector received = VersionVector.EMPTY;

  /**
   * Those of the first abridged state: null before it, and empty once a state of the other end
   * covers it.
   */
  private @Nullable VersionVector firstSent;

  private @Nullable VersionVector firstReceived;

  /** What this node has outlined, until the answer arrives. */
  private VersionVector outlined = VersionVector.EMPTY;

  /** The outline that the next state answers. */
  private @Nullable Outline asked;

  private boolean awaitsWhole;

  AbridgedVectors(String self) {
    this.self = self;
  }

  Outline outline(VersionVector vector) {
    outlined = vector;
    return new VectorOutline(vector, self).toMessage();
  }

  void handleOutline(Outline outline) {
    asked = outline;
    if (outline.groups().isEmpty()) {
      firstReceived = VersionVector.EMPTY;
    }
  }

  /** Returns a request for a state that refers to nothing; null if one is under way. */
  @Nullable Outline requestWhole() {
    boolean repeated = awaitsWhole;
    awaitsWhole = true;
    return repeated ? null : new Outline(List.of(), List.of());
  }

  /** An unreadable message may have been that state. */
  void handleLost() {
    awaitsWhole = false;
  }

  /**
   * Returns the form in which a state leaves.
   *
   * @param whole the vector of this node, of which the state may have only the news
   * @param readsAbridged false if the member may be a leaf that compares swarms, unless it has sent
   *     an outline
   */
  OverlayMessage abridge(State state, VersionVector whole, boolean readsAbridged) {
    OverlayMessage message = state;
    if (asked != null || ((readsAbridged || firstSent != null) && state.vector().size() > SHORT)) {
      VectorPatch patch = asked == null ? patch(whole) : VectorOutline.patch(asked, whole);
      message = new Abridged(replace(state, vector -> VersionVector.EMPTY), List.of(patch));
      firstSent = firstSent == null ? whole : firstSent;
      asked = null;
    }
    sent = whole;
    if (firstReceived != null && whole.covers(firstReceived)) {
      firstReceived = VersionVector.EMPTY;
    }
    return message;
  }

  /** The same for any other message. */
  OverlayMessage abridge(OverlayMessage message) {
    if (message instanceof OverlayMessage.Changes) {
      return message;
    } else if (message instanceof OverlayMessage.Nack nack && nack.vector().size() > SHORT) {
      // It may overtake states, so it cannot be exact. A lower vector only repeats changes.
      return new OverlayMessage.Nack(nack.number(), nack.vector().newerThan(sent));
    }
    List<VersionVector> vectors = new ArrayList<>();
    OverlayMessage emptied =
        replace(
            message,
            vector -> {
              vectors.add(vector);
              return VersionVector.EMPTY;
            });
    return vectors.stream().allMatch(vector -> vector.size() <= SHORT)
        ? message
        : new Abridged(emptied, vectors.stream().map(this::patch).toList());
  }

  private VectorPatch patch(VersionVector vector) {
    VectorPatch own = VectorCuts.patch(Basis.PREVIOUS, sent, vector);
    if (firstReceived == null || firstReceived.isEmpty()) {
      return own;
    }
    VectorPatch theirs = VectorCuts.patch(Basis.FIRST, firstReceived, vector);
    return theirs.news().size() < own.news().size() ? theirs : own;
  }

  /** Returns a received message with whole vectors; null if it refers to one that was lost. */
  @Nullable OverlayMessage restore(OverlayMessage message, VersionVector ours) {
    if (message instanceof OverlayMessage.Nack nack) {
      return new OverlayMessage.Nack(nack.number(), received.join(nack.vector()));
    } else if (message instanceof State state) {
      handleState((state.full() ? state.vector() : received.join(state.vector())).sharing(ours));
      return replace(state, vector -> received);
    }
    return message instanceof Abridged abridged ? unwrap(abridged, ours) : message;
  }

  private @Nullable OverlayMessage unwrap(Abridged abridged, VersionVector ours) {
    Queue<VersionVector> vectors = new ArrayDeque<>();
    for (VectorPatch patch : abridged.vectors()) {
      VersionVector vector = selectedBy(patch).join(patch.news()).sharing(ours);
      if (vector.digest() != patch.digest()) {
        return null;
      }
      if (patch.basis() == Basis.OUTLINE) {
        outlined = VersionVector.EMPTY;
        awaitsWhole = false;
      }
      vectors.add(vector);
    }
    if (abridged.message() instanceof State) {
      handleState(vectors.element());
      if (firstReceived == null) {
        // A state that is under way lets the member drop it, too.
        firstReceived = sent.covers(received) ? VersionVector.EMPTY : received;
      }
    }
    return replace(abridged.message(), empty -> vectors.remove());
  }

  private VersionVector selectedBy(VectorPatch patch) {
    return switch (patch.basis()) {
      case OUTLINE -> new VectorOutline(outlined, self).select(patch.selection());
      case FIRST ->
          VectorCuts.apply(firstSent == null ? VersionVector.EMPTY : firstSent, patch.selection());
      case PREVIOUS -> VectorCuts.apply(received, patch.selection());
    };
  }

  private void handleState(VersionVector theirs) {
    received = theirs;
    if (firstSent != null && theirs.covers(firstSent)) {
      firstSent = VersionVector.EMPTY;
    }
  }

  /** Replaces each vector of a message. A state becomes a complete one. */
  private static OverlayMessage replace(OverlayMessage message, UnaryOperator<VersionVector> by) {
    if (message instanceof State state) {
      return new State(
          true,
          by.apply(state.vector()),
          state.digest(),
          state.clockMillis(),
          state.survey(),
          state.copy(),
          state.unadoptable());
    } else if (message instanceof OverlayMessage.Fetch fetch) {
      List<OverlayMessage.Held> held = new ArrayList<>();
      fetch
          .held()
          .forEach(each -> held.add(new OverlayMessage.Held(each.next(), by.apply(each.vector()))));
      return new OverlayMessage.Fetch(fetch.exchange(), held);
    } else if (message instanceof OverlayMessage.News news) {
      return new OverlayMessage.News(replaceIn(news.range(), by), news.checksum());
    }
    return message instanceof OverlayMessage.Range range ? replaceIn(range, by) : message;
  }

  private static OverlayMessage.Range replaceIn(
      OverlayMessage.Range range, UnaryOperator<VersionVector> by) {
    return new OverlayMessage.Range(
        range.exchange(),
        by.apply(range.vector()),
        range.from(),
        range.next(),
        range.known(),
        range.writes(),
        true);
  }
}
