package dev.starling.swarm.internal.beam;

import dev.starling.erldist.internal.Causes;
import dev.starling.erldist.node.ProcessExitException;
import dev.starling.erldist.node.RemoteErrorException;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.Terms;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.SwarmException;
import dev.starling.swarm.internal.wire.ValueCodec;
import java.util.StringJoiner;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Converts between Elixir's exceptions and Java's. */
public final class BeamErrors {
  private static final Atom STRUCT = Atom.of("__struct__");
  private static final Atom EXCEPTION = Atom.of("__exception__");
  private static final Atom MESSAGE = Atom.of("message");
  private static final int MAX_CHARACTERS = 1_000;

  private BeamErrors() {}

  /**
   * Returns the exception for a failed request.
   *
   * @param what names the function or process that was asked
   */
  public static SwarmException failure(String what, Throwable error) {
    Throwable cause = error instanceof CompletionException ? error.getCause() : error;
    Term reason =
        cause instanceof RemoteErrorException raised
            ? raised.reason()
            : cause instanceof ProcessExitException ended ? ended.reason() : null;
    if (reason == null) {
      return new SwarmException(what + ": " + Causes.describe(error), error);
    }
    // A process that raises ends with the exception and the stack trace.
    Term raised = reason instanceof TupleTerm pair && pair.arity() == 2 ? pair.get(0) : reason;
    String text = describe(raised);
    return new SwarmException(
        what + ": " + (text == null ? Causes.describe(error) : text),
        error,
        ValueCodec.fromMessage(text == null ? reason : raised));
  }

  /** Returns an Elixir exception as {@code (KeyError) message}; null for other terms. */
  private static @Nullable String describe(Term term) {
    if (!(term instanceof MapTerm map
        && map.get(EXCEPTION) != null
        && map.get(STRUCT) instanceof Atom module)) {
      return null;
    }
    String message = map.get(MESSAGE) instanceof BinaryTerm binary ? binary.text() : null;
    String text =
        "(%s) %s"
            .formatted(
                module.name().replaceFirst("^Elixir\\.", ""),
                message == null ? fields(map) : message);
    return text.length() <= MAX_CHARACTERS ? text : text.substring(0, MAX_CHARACTERS) + "…";
  }

  /** For exceptions whose module computes the message. */
  private static String fields(MapTerm exception) {
    StringJoiner fields = new StringJoiner(", ");
    for (int i = 0; i < exception.size() && fields.length() < MAX_CHARACTERS; i++) {
      Term key = exception.keyAt(i);
      Term value = exception.valueAt(i);
      if (!key.equals(STRUCT) && !key.equals(EXCEPTION) && !value.equals(Atom.NIL)) {
        fields.add(key + ": " + Terms.toErlang(value, MAX_CHARACTERS));
      }
    }
    return fields.toString();
  }

  /** Returns {@code {:error, %RuntimeError{}}}. */
  static Term errorReply(String message) {
    return TupleTerm.of(
        Atom.of("error"),
        MapTerm.of(
            STRUCT,
            Atom.of("Elixir.RuntimeError"),
            EXCEPTION,
            Atom.of(true),
            MESSAGE,
            BinaryTerm.utf8(message)));
  }
}
