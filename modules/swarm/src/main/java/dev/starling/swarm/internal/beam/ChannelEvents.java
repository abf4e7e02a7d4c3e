package dev.starling.swarm.internal.beam;

import dev.starling.core.api.ValueException;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.FloatTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.Terms;
import dev.starling.swarm.internal.wire.ValueCodec;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.LinkedHashMap;
import java.util.Map;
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

  private static final Atom PAYLOAD = Atom.of("payload");
  private static final Atom DECIMAL = Atom.of("Elixir.Decimal");

  /** The system property for programs whose subscribers expect a {@code Decimal}. */
  private static final String DECIMAL_STRUCTS = "dev.starling.elixir.decimalStructs";

  /** The structs that Elixir's JSON libraries always encode, and the types that can check them. */
  private static final Map<Term, Class<?>> TIMES =
      Map.of(
          Atom.of("Elixir.Date"), LocalDate.class,
          Atom.of("Elixir.Time"), LocalTime.class,
          Atom.of("Elixir.NaiveDateTime"), LocalDateTime.class,
          Atom.of("Elixir.DateTime"), Instant.class);

  private ChannelEvents() {}

  /**
   * Returns a {@code Phoenix.Socket.Broadcast}.
   *
   * @throws IllegalArgumentException if the payload cannot be encoded as JSON
   */
  static Term of(String topic, String event, Term payload) {
    return MapTerm.of(
        STRUCT,
        BROADCAST,
        Atom.of("topic"),
        BinaryTerm.utf8(topic),
        Atom.of("event"),
        BinaryTerm.utf8(event),
        PAYLOAD,
        encodable(payload));
  }

  /** Returns a message in the form that {@link #DISPATCHER} can send to clients; null if none. */
  static @Nullable Term asEvent(Term message) {
    if (!(message instanceof MapTerm map
        && map.get(STRUCT) instanceof Atom struct
        && struct.equals(BROADCAST)
        && isText(map.get("topic"))
        && isText(map.get("event"))
        && map.get(PAYLOAD) instanceof MapTerm payload)) {
      return null;
    }
    try {
      Map<Term, Term> fields = new LinkedHashMap<>(map.entries());
      fields.put(PAYLOAD, encodable(payload));
      return new MapTerm(fields);
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  private static Term encodable(Term term) {
    if (term instanceof ListTerm list) {
      return new ListTerm(list.elements().stream().map(ChannelEvents::encodable).toList());
    }
    if (!(term instanceof MapTerm map)) {
      return scalar(term);
    }
    if (map.get(STRUCT) instanceof Atom struct) {
      return struct(struct, map);
    }
    Map<Term, Term> entries = new LinkedHashMap<>();
    map.entries().forEach((key, value) -> entries.put(scalar(key), encodable(value)));
    return new MapTerm(entries);
  }

  /** A decimal becomes the text that JSON has for it, since its encoder is optional. */
  private static Term struct(Atom name, MapTerm struct) {
    Class<?> type = name.equals(DECIMAL) ? BigDecimal.class : TIMES.get(name);
    if (type == null) {
      throw refusal(struct);
    }
    try {
      Object checked = ValueCodec.fromMessage(struct).as(type);
      boolean asText = checked instanceof BigDecimal && !Boolean.getBoolean(DECIMAL_STRUCTS);
      return asText ? BinaryTerm.utf8(checked.toString()) : struct;
    } catch (ValueException e) {
      throw refusal(struct);
    }
  }

  private static Term scalar(Term term) {
    if (!isScalar(term)) {
      throw refusal(term);
    }
    return term;
  }

  private static IllegalArgumentException refusal(Term part) {
    return new IllegalArgumentException(
        "the payload of an event is sent to clients as JSON, which has no form for "
            + Terms.toErlang(part, 100)
            + "; use maps, lists, text, numbers, atoms and dates");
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
