package dev.starling.swarm.internal.beam;

import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.FloatTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.Terms;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The events of Phoenix channels. Their dispatcher encodes the payload as JSON inside the PubSub
 * process of the receiving node, which crashes if that fails. Payloads are therefore checked here.
 */
final class ChannelEvents {
  /** Sends an event to the clients of channels, and as it is to all other subscribers. */
  static final Atom DISPATCHER = Atom.of("Elixir.Phoenix.Channel.Server");

  private static final Atom STRUCT = Atom.of("__struct__");
  private static final Atom BROADCAST = Atom.of("Elixir.Phoenix.Socket.Broadcast");

  /** The structs that Elixir's JSON libraries encode without code of the application. */
  private static final Set<Term> ENCODABLE =
      Set.of(
          Atom.of("Elixir.Date"),
          Atom.of("Elixir.Time"),
          Atom.of("Elixir.NaiveDateTime"),
          Atom.of("Elixir.DateTime"),
          Atom.of("Elixir.Decimal"));

  private ChannelEvents() {}

  /**
   * Returns a {@code Phoenix.Socket.Broadcast}.
   *
   * @throws IllegalArgumentException if the payload cannot be encoded as JSON
   */
  static Term of(String topic, String event, Term payload) {
    Term refused = firstWithoutJson(payload);
    if (refused != null) {
      throw new IllegalArgumentException(
          "the payload of an event is sent to clients as JSON, which has no form for "
              + Terms.toErlang(refused, 100)
              + "; use maps, lists, text, numbers, atoms and dates");
    }
    return MapTerm.of(
        STRUCT,
        BROADCAST,
        Atom.of("topic"),
        BinaryTerm.utf8(topic),
        Atom.of("event"),
        BinaryTerm.utf8(event),
        Atom.of("payload"),
        payload);
  }

  /** Returns whether {@link #DISPATCHER} can send a message to clients. */
  static boolean isEvent(Term message) {
    return message instanceof MapTerm map
        && map.get(STRUCT) instanceof Atom struct
        && struct.equals(BROADCAST)
        && isText(map.get("topic"))
        && isText(map.get("event"))
        && map.get("payload") instanceof MapTerm payload
        && firstWithoutJson(payload) == null;
  }

  private static @Nullable Term firstWithoutJson(Term term) {
    if (term instanceof ListTerm list) {
      return firstWithoutJson(list.elements());
    }
    if (!(term instanceof MapTerm map)) {
      return isScalar(term) ? null : term;
    }
    if (map.get(STRUCT) instanceof Atom struct) {
      return ENCODABLE.contains(struct) ? null : term;
    }
    for (Term key : map.entries().keySet()) {
      if (!isScalar(key)) {
        return key;
      }
    }
    return firstWithoutJson(List.copyOf(map.entries().values()));
  }

  private static @Nullable Term firstWithoutJson(List<Term> terms) {
    for (Term term : terms) {
      Term refused = firstWithoutJson(term);
      if (refused != null) {
        return refused;
      }
    }
    return null;
  }

  private static boolean isScalar(Term term) {
    return term instanceof Atom
        || term instanceof IntegerTerm
        || term instanceof FloatTerm
        || isText(term);
  }

  private static boolean isText(@Nullable Term term) {
    return term instanceof BinaryTerm binary && binary.text() != null;
  }
}
