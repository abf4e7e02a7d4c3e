package dev.starling.swarm.internal.wire;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.core.message.AtomicMessage;
import dev.starling.core.message.AtomicMessage.Ask;
import dev.starling.core.message.AtomicMessage.Reply;
import dev.starling.core.message.AtomicMessage.Result;
import dev.starling.core.message.AtomicMessage.Step;
import dev.starling.core.message.LeaseId;
import dev.starling.core.value.OverlayLimits;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.wire.FieldReader.FieldException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The format of the messages of atomic calls, which {@code docs/internals/protocols/atomic.md}
 * describes.
 */
final class AtomicCodec {
  private static final List<Ask> ASKS = List.of(Ask.values());
  private static final List<LeaseId.Kind> KINDS = List.of(LeaseId.Kind.values());
  private static final List<Result> RESULTS = List.of(Result.values());

  static final List<MessageType<?>> TYPES =
      List.of(
          MessageType.of(
              AtomicMessage.Requests.class,
              "atomic_requests",
              AtomicCodec::encodeRequests,
              in ->
                  new AtomicMessage.Requests(
                      in.integer("term"),
                      in.integer("session"),
                      in.integer("oldest"),
                      steps(
                          in, in.list("steps"), listOrNone(in, "leases"), listOrNone(in, "parts")),
                      vector(in, "needs"),
                      in.get("has") == null ? null : vector(in, "has"))),
          MessageType.of(
              AtomicMessage.Replies.class,
              "atomic_replies",
              AtomicCodec::encodeReplies,
              in ->
                  new AtomicMessage.Replies(
                      in.integer("term"),
                      in.integer("session"),
                      replies(in),
                      vector(in, "written"))));

  private AtomicCodec() {}

  private static void encodeRequests(AtomicMessage.Requests message, FieldWriter out) {
    VersionVector has = message.has();
    if (has != null) {
      putVector(out, "has", has);
    }
    if (message.steps().stream().anyMatch(step -> !step.leases().isEmpty())) {
      TermBuffer terms = out.field("leases");
      terms.list(
          message.steps(),
          step ->
              terms.list(
                  step.leases(),
                  lease ->
                      terms
                          .tuple(3)
                          .integer(KINDS.indexOf(lease.kind()))
                          .integer(lease.number())
                          .integer(lease.shard())));
    }
    if (!message.needs().isEmpty()) {
      putVector(out, "needs", message.needs());
    }
    out.put("oldest", message.oldest());
    if (message.steps().stream().anyMatch(step -> !step.parts().isEmpty())) {
      TermBuffer terms = out.field("parts");
      terms.list(message.steps(), step -> putSteps(terms, step.parts()));
    }
    out.put("session", message.session());
    putSteps(out.field("steps"), message.steps());
    out.put("term", message.term());
  }

  private static void putSteps(TermBuffer terms, List<Step> steps) {
    terms.list(
        steps,
        step -> {
          terms.tuple(7).integer(ASKS.indexOf(step.ask())).integer(step.id()).text(step.key().id());
          terms.integer(step.turn()).integer(step.index());
          putValue(terms, step.read());
          putValue(terms, step.value());
        });
  }

  private static List<Term> listOrNone(FieldReader in, String field) throws FieldException {
    return in.get(field) == null ? List.of() : in.list(field);
  }

  /** The leases and the parts of a step stand at its index in their lists. */
  private static List<Step> steps(
      FieldReader in, List<Term> elements, List<Term> leases, List<Term> parts)
      throws FieldException {
    List<Step> steps = new ArrayList<>();
    for (Term element : elements) {
      int at = steps.size();
      List<Term> ownParts =
          at < parts.size() ? FieldReader.list("parts", parts.get(at)) : List.of();
      TupleTerm step = FieldReader.tuple("steps", element, 7);
      steps.add(
          new Step(
              constant(ASKS, step.get(0)),
              FieldReader.integer("id", step.get(1)),
              key(step.get(2)),
              FieldReader.integer("turn", step.get(3)),
              FieldReader.integer("index", step.get(4)),
              value(in, step.get(5)),
              value(in, step.get(6)),
              at < leases.size() ? leases(leases.get(at)) : List.of(),
              ownParts.isEmpty() ? List.of() : steps(in, ownParts, List.of(), List.of())));
    }
    return steps;
  }

  private static List<LeaseId> leases(Term list) throws FieldException {
    List<LeaseId> leases = new ArrayList<>();
    for (Term element : FieldReader.list("leases", list)) {
      TupleTerm lease = FieldReader.tuple("leases", element, 3);
      leases.add(
          new LeaseId(
              constant(KINDS, lease.get(0)),
              FieldReader.integer("leases", lease.get(1)),
              Math.clamp(FieldReader.integer("leases", lease.get(2)), -1, Integer.MAX_VALUE)));
    }
    return leases;
  }

  private static void encodeReplies(AtomicMessage.Replies message, FieldWriter out) {
    TermBuffer terms = out.field("replies");
    terms.list(
        message.replies(),
        reply -> {
          OverlayKey key = reply.key();
          boolean plain = key == null && reply.value() == null;
          terms.tuple(plain ? 2 : 5).integer(RESULTS.indexOf(reply.result())).integer(reply.id());
          if (!plain) {
            terms.text(key == null ? "" : key.id()).integer(reply.turn());
            putValue(terms, reply.value());
          }
        });
    out.put("session", message.session());
    out.put("term", message.term());
    if (!message.written().isEmpty()) {
      putVector(out, "written", message.written());
    }
  }

  private static List<Reply> replies(FieldReader in) throws FieldException {
    List<Reply> replies = new ArrayList<>();
    for (Term element : in.list("replies")) {
      boolean plain = element instanceof TupleTerm tuple && tuple.arity() == 2;
      TupleTerm reply = FieldReader.tuple("replies", element, plain ? 2 : 5);
      OverlayKey key = plain ? null : key(reply.get(2));
      replies.add(
          new Reply(
              constant(RESULTS, reply.get(0)),
              FieldReader.integer("id", reply.get(1)),
              key == null || key.id().isEmpty() ? null : key,
              plain ? 0 : FieldReader.integer("turn", reply.get(3)),
              plain ? null : value(in, reply.get(4))));
    }
    return replies;
  }

  private static <T> T constant(List<T> all, Term term) throws FieldException {
    long number = FieldReader.integer("kind", term);
    if (number < 0 || number >= all.size()) {
      throw new FieldException("the kind " + number + " is unknown");
    }
    return all.get((int) number);
  }

  private static OverlayKey key(Term term) throws FieldException {
    return new OverlayKey(
        OverlayKind.ANNOTATION, FieldReader.text("key", term, OverlayLimits.MAX_ID_BYTES));
  }

  private static void putValue(TermBuffer terms, Value.@Nullable Dictionary value) {
    if (value == null) {
      terms.integer(0);
    } else {
      ValueCodec.writeExact(value, terms);
    }
  }

  private static Value.@Nullable Dictionary value(FieldReader in, Term term) throws FieldException {
    if (term instanceof IntegerTerm) {
      return null;
    }
    Value.Dictionary value = in.refusals.value("an atomic call", 0, term);
    if (value == null) {
      throw new FieldException("a value is not valid");
    }
    return value;
  }

  /** These vectors have no retirements. */
  private static void putVector(FieldWriter out, String field, VersionVector vector) {
    TermBuffer terms = out.field(field);
    terms.list(
        List.copyOf(vector.toMap().entrySet()),
        each ->
            terms
                .tuple(3)
                .text(each.getKey().node())
                .integer(each.getKey().incarnation())
                .integer(each.getValue()));
  }

  private static VersionVector vector(FieldReader in, String field) throws FieldException {
    Map<Replica, Long> counters = new HashMap<>();
    for (Term element : listOrNone(in, field)) {
      TupleTerm entry = FieldReader.tuple(field, element, 3);
      counters.put(OverlayCodec.readReplica(entry, in), FieldReader.integer(field, entry.get(2)));
    }
    return counters.isEmpty() ? VersionVector.EMPTY : VersionVector.of(counters);
  }
}
