package dev.starling.swarm.internal.beam;

import dev.starling.core.api.Ack;
import dev.starling.core.api.Value;
import dev.starling.erldist.input.TypedValues;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Pid;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.Terms;
import dev.starling.swarm.internal.wire.ValueCodec;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of a request. The methods throw an {@link IllegalArgumentException} that says what
 * is accepted.
 *
 * @param node the node that sent the request
 * @param caller the process that sent the request, by its own account
 * @param ack how many nodes must have a write before it is answered
 * @param timeout how long a write waits for them
 */
public record RequestArguments(
    String node, Pid caller, List<Term> terms, Ack ack, Duration timeout) {
  /** Shorter than the 5 s after which {@code GenServer.call} gives up. */
  static final Duration ACK_TIMEOUT = Duration.ofSeconds(4);

  RequestArguments(String node, Pid caller, List<Term> terms) {
    this(node, caller, terms, Ack.LOCAL, ACK_TIMEOUT);
  }

  public Term term(int index) {
    return terms.get(index);
  }

  /** Returns a name: of a node, for example. Erlang writes it as an atom, other clients as text. */
  public String name(int index) {
    String name = nameOf(term(index));
    if (name == null) {
      throw wrong(index, "an atom or text");
    }
    return name;
  }

  /** Returns the text of an atom or a binary; null for other terms. */
  static @Nullable String nameOf(Term term) {
    if (term instanceof Atom atom) {
      return atom.name();
    }
    return term instanceof BinaryTerm binary ? binary.text() : null;
  }

  Pid pid(int index) {
    if (term(index) instanceof Pid pid) {
      return pid;
    }
    throw wrong(index, "a pid");
  }

  /**
   * Returns the process that subscribes: the given one, or the caller if the argument is a server.
   */
  public Pid subscriber() {
    return term(0) instanceof Pid pid ? pid : caller;
  }

  public Value value(int index) {
    return ValueCodec.fromTerm(term(index));
  }

  public Value.Dictionary map(int index) {
    if (value(index) instanceof Value.Dictionary map) {
      return map;
    }
    throw wrong(index, "a map");
  }

  /** Returns a duration that is given in milliseconds, or as text such as {@code "5s"}. */
  static Duration duration(Term term) {
    if (term instanceof IntegerTerm) {
      return Duration.ofMillis(Terms.integer(term));
    }
    boolean isText =
        term instanceof BinaryTerm || (term instanceof ListTerm list && list.isBytes());
    return TypedValues.duration(isText ? Terms.text(term) : "")
        .orElseThrow(() ->
            new IllegalArgumentException(
                "expected milliseconds as an integer, or text such as \"5s\", got "
                    + Terms.toErlang(term, 100)));
  }

  /** Returns the constant of an enum that is written as an atom or text, in any case. */
  public <E extends Enum<E>> E constant(int index, Class<E> type) {
    for (E constant : type.getEnumConstants()) {
      if (lowerCase(constant).equals(term(index))) {
        return constant;
      }
    }
    boolean isName =
        term(index) instanceof Atom
            || (term(index) instanceof BinaryTerm binary && binary.text() != null);
    Optional<E> named = TypedValues.constant(type, isName ? name(index) : "");
    if (named.isPresent()) {
      return named.get();
    }
    throw wrong(
        index,
        "one of "
            + Arrays.stream(type.getEnumConstants())
                .map(constant -> lowerCase(constant).name())
                .collect(Collectors.joining(", ")));
  }

  public static Atom lowerCase(Enum<?> constant) {
    return Atom.of(constant.name().toLowerCase(Locale.ROOT));
  }

  IllegalArgumentException wrong(int index, String accepted) {
    return new IllegalArgumentException(
        "argument "
            + (index + 1)
            + " is "
            + accepted
            + ", got "
            + Terms.toErlang(term(index), 100));
  }
}
