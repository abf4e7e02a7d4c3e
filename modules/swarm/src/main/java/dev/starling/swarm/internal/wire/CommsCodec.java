package dev.starling.swarm.internal.wire;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.CommsMessage.Neighbor;
import dev.starling.core.message.CommsMessage.Relayable;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.wire.FieldReader.FieldException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The format of user messages, acknowledgements and link states, which {@code
 * docs/internals/protocols/comms.md} and {@code relays.md} describe.
 */
final class CommsCodec {
  static final int MAX_LINKS = 1_024;
  private static final int MAX_REFUSED = 1_024;

  /** Critical messages have a type of their own. */
  private static final List<Priority> NOT_CRITICAL =
      List.of(Priority.HIGH, Priority.NORMAL, Priority.LOW);

  static final List<MessageType<?>> TYPES =
      List.of(
          MessageType.of(
              CommsMessage.Ordinary.class,
              "message",
              (message, out) -> {
                out.put("body", message.body());
                out.put("priority", message.priority());
              },
              in -> new CommsMessage.Ordinary(priority(in), body(in))),
          MessageType.of(
              CommsMessage.Dated.class, "dated", CommsCodec::encodeDated, CommsCodec::dated),
          MessageType.of(
              CommsMessage.Critical.class,
              "critical",
              (message, out) -> {
                List<Value> bodies = message.bodies();
                out.put("again", message.again());
                out.put("body", bodies.get(0));
                out.put("floor", message.floor());
                if (bodies.size() > 1) {
                  putBodies(bodies.subList(1, bodies.size()), out.field("more"));
                }
                out.put("receiver", message.receiver());
                out.put("seq", message.number());
                out.put("session", message.session());
              },
              in ->
                  new CommsMessage.Critical(
                      in.integer("session"),
                      in.integer("receiver"),
                      in.integer("seq"),
                      in.integer("floor"),
                      in.bool("again"),
                      bodies(in))),
          MessageType.of(
              CommsMessage.CriticalProbe.class,
              "critical_probe",
              (probe, out) -> {
                out.put("session", probe.session());
                out.put("receiver", probe.receiver());
                out.put("floor", probe.floor());
                out.put("probe", probe.number());
              },
              in ->
                  new CommsMessage.CriticalProbe(
                      in.integer("session"),
                      in.integer("receiver"),
                      in.integer("floor"),
                      in.integer("probe"))),
          MessageType.of(
              CommsMessage.CriticalAck.class,
              "critical_ack",
              (ack, out) -> {
                out.put("accepted", ack.accepted());
                out.put("handled", ack.handled());
                out.put("probe", ack.probe());
                out.put("receiver", ack.receiver());
                if (!ack.refused().isEmpty()) {
                  out.put(
                      "refused",
                      new ListTerm(
                          ack.refused().stream().sorted().<Term>map(IntegerTerm::of).toList()));
                }
                out.put("session", ack.session());
                if (ack.window() != 0) {
                  out.put("window", ack.window());
                }
              },
              in ->
                  new CommsMessage.CriticalAck(
                      in.integer("session"),
                      in.integer("receiver"),
                      in.integer("accepted"),
                      in.integer("handled"),
                      refused(in),
                      in.integerOrZero("probe"),
                      in.integerOrZero("window"))),
          MessageType.of(
              CommsMessage.Topical.class,
              "topic",
              (message, out) -> encodePayload(message.payload(), out),
              CommsCodec::topical),
          MessageType.of(
              CommsMessage.TopicSync.class,
              "topic_sync",
              (sync, out) -> {
                out.put("version", sync.version());
                out.put("known_creation", sync.knownCreation());
                out.put("known_version", sync.knownVersion());
                out.put("asks", sync.asks());
              },
              in ->
                  new CommsMessage.TopicSync(
                      in.integer("version"),
                      in.integer("known_creation"),
                      in.integer("known_version"),
                      in.bool("asks"))),
          MessageType.of(
              CommsMessage.LinksDigest.class,
              "links_digest",
              (digest, out) -> {
                out.put("version", digest.version());
                out.put("digest", digest.digest());
              },
              in -> new CommsMessage.LinksDigest(in.integer("version"), in.integer("digest"))),
          MessageType.of(
              CommsMessage.LinksPull.class,
              "links_pull",
              CommsCodec::encodeLinksPull,
              CommsCodec::linksPull),
          MessageType.of(
              CommsMessage.Links.class, "links", CommsCodec::encodeLinks, CommsCodec::links),
          MessageType.of(
              CommsMessage.Relayed.class,
              "relayed",
              CommsCodec::encodeRelayed,
              CommsCodec::relayed));

  private CommsCodec() {}

  /** One tuple in place of five keys, so that the date makes no message larger. */
  private static void encodeDated(CommsMessage.Dated message, FieldWriter out) {
    TermBuffer tuple = out.field("m").tuple(5);
    tuple.integer(NOT_CRITICAL.indexOf(message.priority()));
    tuple.integer(message.topical() ? 1 : 0);
    tuple.integer(message.atMillis());
    tuple.integer(message.lifetimeMillis());
    ValueCodec.writeExact(message.body(), tuple);
  }

  private static CommsMessage.Dated dated(FieldReader in) throws FieldException {
    TupleTerm tuple = FieldReader.tuple("m", in.get("m"), 5);
    long priority = FieldReader.integer("priority", tuple.get(0));
    return new CommsMessage.Dated(
        NOT_CRITICAL.get((int) count("priority", priority, NOT_CRITICAL.size() - 1)),
        count("topical", FieldReader.integer("topical", tuple.get(1)), 1) == 1,
        FieldReader.integer("at", tuple.get(2)),
        FieldReader.integer("lifetime", tuple.get(3)),
        body(tuple.get(4)));
  }

  private static void encodeLinksPull(CommsMessage.LinksPull pull, FieldWriter out) {
    if (!pull.known().isEmpty()) {
      List<Term> known = new ArrayList<>();
      pull.known().forEach(hash -> known.add(IntegerTerm.of(hash)));
      out.put("known", new ListTerm(known));
    }
  }

  private static CommsMessage.LinksPull linksPull(FieldReader in) throws FieldException {
    if (in.get("known") == null) {
      return new CommsMessage.LinksPull();
    }
    List<Term> terms = in.list("known");
    if (terms.size() != CommsMessage.LinksPull.GROUPS) {
      throw new FieldException(
          "known has " + terms.size() + " elements instead of " + CommsMessage.LinksPull.GROUPS);
    }
    List<Integer> known = new ArrayList<>();
    for (Term term : terms) {
      known.add((int) FieldReader.integer("known", term));
    }
    return new CommsMessage.LinksPull(known);
  }

  private static void encodeLinks(CommsMessage.Links links, FieldWriter out) {
    out.put("version", links.version());
    out.put("from", links.from());
    out.put("total", links.total());
    List<Term> list = new ArrayList<>();
    for (Neighbor link : links.links()) {
      list.add(
          TupleTerm.of(
              BinaryTerm.utf8(link.node()),
              IntegerTerm.of(link.incarnation()),
              IntegerTerm.of(link.creation()),
              IntegerTerm.of(link.rttMicros()),
              BinaryTerm.utf8(link.via() == null ? "" : link.via())));
    }
    out.put("links", new ListTerm(list));
  }

  private static CommsMessage.Links links(FieldReader in) throws FieldException {
    List<Neighbor> links = new ArrayList<>();
    List<Term> list = in.list("links");
    if (list.size() > MAX_LINKS) {
      throw new FieldException("links has " + list.size() + " elements, at most " + MAX_LINKS);
    }
    for (Term term : list) {
      TupleTerm link = FieldReader.tuple("links", term, 5);
      String via = FieldReader.text("via", link.get(4));
      links.add(
          new Neighbor(
              FieldReader.text("node", link.get(0)),
              FieldReader.integer("incarnation", link.get(1)),
              FieldReader.integer("creation", link.get(2)),
              count("rtt", FieldReader.integer("rtt", link.get(3)), Integer.MAX_VALUE),
              via.isEmpty() ? null : via));
    }
    return new CommsMessage.Links(
        in.integer("version"),
        (int) count("from", in.integer("from"), MAX_LINKS),
        (int) count("total", in.integer("total"), MAX_LINKS),
        links);
  }

  private static void encodeRelayed(CommsMessage.Relayed message, FieldWriter out) {
    out.put("origin", message.origin());
    out.put("incarnation", message.incarnation());
    out.put("seq", message.number());
    out.put("target", message.target());
    out.put("hops", message.hops());
    if (message.lifetimeMillis() != CommsMessage.Relayed.FOREVER) {
      out.put("lifetime", message.lifetimeMillis());
    }
    encodePayload(message.payload(), out);
  }

  private static void encodePayload(Relayable payload, FieldWriter out) {
    MessageType<Relayable> type = MessageTypes.of(payload);
    out.field("kind").encoded(type.encodedKind());
    out.put("payload", payload, type.encoder());
  }

  private static CommsMessage.Topical topical(FieldReader in) throws FieldException {
    if (in.get("kind") instanceof Atom kind && kind.name().equals("topic")) {
      throw new FieldException("a topic message contains another");
    }
    Relayable payload = payload(in);
    if (payload instanceof CommsMessage.Dated) {
      throw new FieldException("a topic message contains a dated one");
    }
    return new CommsMessage.Topical(payload);
  }

  private static Set<Long> refused(FieldReader in) throws FieldException {
    if (in.get("refused") == null) {
      return Set.of();
    }
    List<Term> terms = in.list("refused");
    count("the length of refused", terms.size(), MAX_REFUSED);
    Set<Long> refused = new HashSet<>();
    for (Term term : terms) {
      refused.add(FieldReader.integer("refused", term));
    }
    return refused;
  }

  private static Relayable payload(FieldReader in) throws FieldException {
    if (!(in.get("kind") instanceof Atom kind) || !(in.get("payload") instanceof MapTerm payload)) {
      throw new FieldException("kind is not an atom, or payload is not a map");
    }
    MessageType<?> type = MessageTypes.of(kind.name());
    if (type == null || !Relayable.class.isAssignableFrom(type.type())) {
      throw new FieldException("a " + kind.name() + " is not relayed");
    }
    return (Relayable) type.decoder().decode(new FieldReader(payload, in.refusals));
  }

  private static CommsMessage.Relayed relayed(FieldReader in) throws FieldException {
    Relayable content = OutboxCodec.unwrap(payload(in), in);
    return new CommsMessage.Relayed(
        in.text("origin"),
        in.integer("incarnation"),
        in.integer("seq"),
        in.text("target"),
        (int) count("hops", in.integer("hops"), 255),
        content,
        in.integerOrZero("lifetime"));
  }

  private static long count(String key, long value, long max) throws FieldException {
    if (value < 0 || value > max) {
      throw new FieldException(key + " is not between 0 and " + max);
    }
    return value;
  }

  private static Priority priority(FieldReader in) throws FieldException {
    Term term = in.get("priority");
    for (Priority priority : NOT_CRITICAL) {
      if (term instanceof Atom atom && FieldWriter.atom(priority).equals(atom)) {
        return priority;
      }
    }
    throw new FieldException("priority is none of high, normal, low");
  }

  private static void putBodies(List<Value> bodies, TermBuffer out) {
    if (bodies.get(0) instanceof Value.Int) {
      out.term(ValueCodec.toExactTerm(new Value.Sequence(bodies))); // May be a list of bytes.
    } else {
      out.list(bodies, body -> ValueCodec.writeExact(body, out));
    }
  }

  private static List<Value> bodies(FieldReader in) throws FieldException {
    if (in.get("more") == null) {
      return List.of(body(in));
    }
    List<Term> more = in.list("more");
    count("the length of more", more.size(), CommsMessage.Critical.MAX_BODIES - 1);
    List<Value> bodies = new ArrayList<>(more.size() + 1);
    bodies.add(body(in));
    for (Term term : more) {
      bodies.add(body(term));
    }
    return bodies;
  }

  private static Value body(FieldReader in) throws FieldException {
    return body(in.get("body"));
  }

  private static Value body(@Nullable Term body) throws FieldException {
    if (body == null) {
      throw new FieldException("body is missing");
    }
    try {
      return ValueCodec.fromExactTerm(body);
    } catch (IllegalArgumentException e) {
      throw new FieldException("body: " + e.getMessage());
    }
  }
}
