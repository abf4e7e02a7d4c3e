package dev.starling.swarm.internal.wire;

import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.OverlayKind;
import dev.starling.core.api.Value;
import dev.starling.core.message.Completeness;
import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.OverlayMessage.KnownWrite;
import dev.starling.core.message.OverlayMessage.RemainingLife;
import dev.starling.crdt.Delta;
import dev.starling.crdt.Dot;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.crdt.Write;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.wire.FieldReader.FieldException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The format of the messages of the overlay, which {@code docs/internals/protocols/overlay.md}
 * describes. A message lists each replica once and refers to it by its index in that list.
 */
final class OverlayCodec {
  private static final Map<OverlayKind, byte[]> KINDS = new HashMap<>();
  private static final Map<Atom, OverlayKind> KINDS_BY_NAME = new HashMap<>();

  static {
    for (OverlayKind kind : OverlayKind.values()) {
      Atom name = Atom.of(kind.name().toLowerCase(Locale.ROOT));
      KINDS.put(kind, TermBuffer.encode(name));
      KINDS_BY_NAME.put(name, kind);
    }
  }

  /**
   * Maximum number of replicas in the list of a received message, which usually has a few hundred.
   * Stored messages may have more: what this node has written, it must be able to read.
   */
  static final int MAX_REPLICAS = 10_000;

  static final List<MessageType<?>> TYPES =
      List.of(
          MessageType.of(
              OverlayMessage.State.class,
              "overlay_state",
              (state, out) -> {
                out.put("full", state.full());
                putVector(out, state.vector());
                out.put("digest", state.digest());
                out.put("clock", state.clockMillis());
                putSurvey(out, state.survey());
                if (state.unadoptable()) {
                  out.put("unadoptable", true);
                }
                if (state.copy() != Completeness.PARTIAL) {
                  out.put("copy", state.copy());
                }
              },
              in ->
                  new OverlayMessage.State(
                      in.bool("full"),
                      readVector(in),
                      in.integer("digest"),
                      in.integer("clock"),
                      in.integerOrZero("survey"),
                      Objects.requireNonNullElse(
                          TopologyCodec.known(Completeness.class, in.get("copy")),
                          Completeness.PARTIAL),
                      in.get("unadoptable") != null && in.bool("unadoptable"))),
          MessageType.of(
              OverlayMessage.Summary.class,
              "overlay_summary",
              (summary, out) -> {
                out.put("vector_digest", summary.vectorDigest());
                out.put("digest", summary.digest());
                out.put("clock", summary.clockMillis());
              },
              in ->
                  new OverlayMessage.Summary(
                      in.integer("vector_digest"), in.integer("digest"), in.integer("clock"))),
          MessageType.of(
              OverlayMessage.StateRequest.class,
              "overlay_state_request",
              (request, out) -> {
                putSurvey(out, request.survey());
                if (request.urgent()) {
                  out.put("urgent", true);
                }
              },
              in ->
                  new OverlayMessage.StateRequest(
                      in.integerOrZero("survey"), in.get("urgent") != null && in.bool("urgent"))),
          MessageType.of(
              OverlayMessage.Changes.class,
              "overlay_changes",
              OverlayCodec::putChanges,
              OverlayCodec::readChanges),
          MessageType.of(
              OverlayMessage.Ack.class,
              "overlay_ack",
              (ack, out) -> {
                if (ack.dropped()) {
                  out.put("dropped", true);
                }
                out.put("go_on", ack.goOn());
                out.put("seq", ack.number());
                if (ack.term() != 0) {
                  out.put("term", ack.term());
                }
              },
              in ->
                  new OverlayMessage.Ack(
                      in.integer("seq"),
                      in.bool("go_on"),
                      in.get("dropped") != null && in.bool("dropped"),
                      in.integerOrZero("term"))),
          MessageType.of(
              OverlayMessage.Nack.class,
              "overlay_nack",
              (nack, out) -> {
                out.put("seq", nack.number());
                putVector(out, nack.vector());
              },
              in -> new OverlayMessage.Nack(in.integer("seq"), readVector(in))),
          MessageType.of(
              OverlayMessage.Offer.class,
              "overlay_offer",
              (offer, out) -> {},
              in -> new OverlayMessage.Offer()),
          MessageType.of(
              OverlayMessage.Range.class,
              "overlay_range",
              OverlayCodec::putRange,
              OverlayCodec::readRange),
          MessageType.of(
              OverlayMessage.RemainingLives.class,
              "overlay_lives",
              OverlayCodec::putLives,
              in -> new OverlayMessage.RemainingLives(readLives(in))));

  private OverlayCodec() {}

  private static void putSurvey(FieldWriter out, long survey) {
    if (survey != 0) {
      out.put("survey", survey);
    }
  }

  private static void putChanges(OverlayMessage.Changes changes, FieldWriter out) {
    if (changes.casual()) {
      out.put("casual", true);
    }
    out.put("more", changes.more());
    byte[] packed = changes.packed() ? out.deltas.pack(changes) : null;
    if (packed == null) {
      out.deltas.putUnpacked(changes, out, () -> new Writer(out).putDelta(changes.delta()));
    } else {
      out.field("packed").binary(packed);
    }
    out.put("seq", changes.number());
  }

  private static OverlayMessage.Changes readChanges(FieldReader in) throws FieldException {
    Term packed = in.get("packed");
    return new OverlayMessage.Changes(
        in.integer("seq"),
        in.bool("more"),
        packed == null ? new Reader(in).delta() : PackedReader.unpack(packed, in.refusals),
        packed != null,
        in.get("casual") != null && in.bool("casual"));
  }

  static void putRange(OverlayMessage.Range range, FieldWriter out) {
    out.put("exchange", range.exchange());
    out.put("from", Integer.toUnsignedLong(range.from()));
    out.put("next", Integer.toUnsignedLong(range.next()));
    putVector(out, range.vector());
    putWrites(range, out);
  }

  /**
   * A packed range has the form of a delta without spans, with the known writes as replaced ones.
   */
  private static void putWrites(OverlayMessage.Range range, FieldWriter out) {
    Term packed = null;
    if (range.packed()) {
      List<Delta.Entry<OverlayKey, Value.Dictionary>> entries = new ArrayList<>();
      range
          .known()
          .forEach(known ->
              entries.add(new Delta.Entry<>(known.key(), List.of(known.dot()), List.of())));
      range
          .writes()
          .forEach(write -> entries.add(new Delta.Entry<>(write.key(), List.of(), List.of(write))));
      packed = PackedWriter.pack(new Delta<>(List.of(), entries));
    }
    if (packed == null) {
      new Writer(out).putRange(range);
    } else {
      out.put("packed", packed);
    }
  }

  static OverlayMessage.Range readRange(FieldReader in) throws FieldException {
    Term packed = in.get("packed");
    if (packed == null) {
      return new Reader(in).range();
    }
    List<KnownWrite> known = new ArrayList<>();
    List<Write<OverlayKey, Value.Dictionary>> writes = new ArrayList<>();
    for (Delta.Entry<OverlayKey, Value.Dictionary> entry :
        PackedReader.unpack(packed, in.refusals).entries()) {
      entry.replaced().forEach(dot -> known.add(new KnownWrite(entry.key(), dot)));
      entry.writes().forEach(writes::add);
    }
    return new OverlayMessage.Range(
        in.integer("exchange"),
        readVector(in),
        hash(in, "from"),
        hash(in, "next"),
        known,
        writes,
        true);
  }

  static void putVector(FieldWriter out, VersionVector vector) {
    List<Term> counters = new ArrayList<>(vector.size());
    vector.forEachNewerThan(
        VersionVector.EMPTY,
        (replica, none, counter) ->
            counters.add(
                TupleTerm.of(
                    BinaryTerm.utf8(replica.node()),
                    IntegerTerm.of(replica.incarnation()),
                    IntegerTerm.of(counter))));
    List<Term> retired = new ArrayList<>();
    vector
        .retired()
        .forEach((node, through) ->
            retired.add(TupleTerm.of(BinaryTerm.utf8(node), IntegerTerm.of(through))));
    out.put("vector", new ListTerm(counters));
    out.put("retired", new ListTerm(retired));
  }

  static VersionVector readVector(FieldReader in) throws FieldException {
    Map<Replica, Long> counters = new LinkedHashMap<>();
    for (Term element : in.list("vector")) {
      TupleTerm entry = FieldReader.tuple("vector", element, 3);
      counters.put(readReplica(entry, in), FieldReader.integer("vector", entry.get(2)));
    }
    Map<String, Long> retired = new HashMap<>();
    if (in.get("retired") != null) { // Absent in earlier releases.
      for (Term element : in.list("retired")) {
        Replica last = readReplica(FieldReader.tuple("retired", element, 2), in);
        retired.put(last.node(), last.incarnation());
      }
    }
    return VersionVector.of(counters, retired);
  }

  static Replica readReplica(TupleTerm entry, FieldReader in) throws FieldException {
    return ReplicaCache.shared(
        Replica.of(in.refusals.name(entry.get(0)), FieldReader.integer("replica", entry.get(1))));
  }

  private static void putLives(OverlayMessage.RemainingLives message, FieldWriter out) {
    TermBuffer lives = out.field("lives");
    lives.list(
        message.lives(),
        life ->
            Writer.key(life.key(), lives.tuple(4)).integer(life.stamp()).integer(life.millis()));
  }

  private static List<RemainingLife> readLives(FieldReader in) throws FieldException {
    List<RemainingLife> lives = new ArrayList<>();
    for (Term element : in.list("lives")) {
      TupleTerm life = FieldReader.tuple("lives", element, 4);
      OverlayKey key = readKey(life, in.refusals);
      if (key != null) {
        lives.add(
            new RemainingLife(
                key,
                FieldReader.integer("stamp", life.get(2)),
                FieldReader.integer("remaining", life.get(3))));
      }
    }
    return lives;
  }

  /** Returns null if the id is invalid. */
  static @Nullable OverlayKey readKey(TupleTerm entry, WriteValidation refusals)
      throws FieldException {
    OverlayKind kind = entry.get(0) instanceof Atom name ? KINDS_BY_NAME.get(name) : null;
    if (kind == null) {
      throw new FieldException("kind is none of " + KINDS_BY_NAME.keySet());
    }
    String id = refusals.id(entry.get(1));
    return id == null ? null : new OverlayKey(kind, id);
  }

  static int hash(FieldReader in, String key) throws FieldException {
    long hash = in.integer(key);
    if (hash < 0 || hash > 0xffff_ffffL) {
      throw new FieldException(key + " is not a 32-bit hash");
    }
    return (int) hash;
  }

  /** Writes the fields of a message that has a list of replicas. */
  private static final class Writer {
    private final FieldWriter out;
    private final Map<Replica, Integer> replicas = new LinkedHashMap<>();

    Writer(FieldWriter out) {
      this.out = out;
    }

    void putDelta(Delta<OverlayKey, Value.Dictionary> delta) {
      TermBuffer terms = out.field("spans");
      terms.list(
          delta.spans(),
          span ->
              terms
                  .tuple(3)
                  .integer(index(span.replica()))
                  .integer(span.after())
                  .integer(span.upTo()));
      out.field("entries")
          .list(
              delta.entries(),
              entry -> {
                key(entry.key(), terms.tuple(4));
                terms.list(entry.replaced(), dot -> dot(dot, terms.tuple(2)));
                terms.list(entry.writes(), write -> write(write, terms));
              });
      putReplicas();
    }

    void putRange(OverlayMessage.Range range) {
      TermBuffer terms = out.field("known");
      terms.list(
          range.known(), known -> dot(known.dot(), key(known.key(), terms.tuple(3)).tuple(2)));
      out.field("writes")
          .list(range.writes(), write -> write(write, key(write.key(), terms.tuple(3))));
      putReplicas();
    }

    private void putReplicas() {
      TermBuffer terms = out.field("replicas");
      terms.list(
          replicas.keySet(),
          replica -> terms.tuple(2).text(replica.node()).integer(replica.incarnation()));
    }

    private int index(Replica replica) {
      Integer known = replicas.putIfAbsent(replica, replicas.size());
      return known == null ? replicas.size() - 1 : known;
    }

    private void write(Write<OverlayKey, Value.Dictionary> write, TermBuffer terms) {
      dot(write.dot(), terms.tuple(4));
      terms.integer(write.stamp());
      ValueCodec.writeExact(write.value(), terms);
    }

    /** Writes two elements of a tuple. */
    private void dot(Dot dot, TermBuffer terms) {
      terms.integer(index(dot.replica())).integer(dot.counter());
    }

    /** Writes two elements of a tuple. */
    private static TermBuffer key(OverlayKey key, TermBuffer terms) {
      return terms.encoded(Objects.requireNonNull(KINDS.get(key.kind()))).text(key.id());
    }
  }

  /** Reads a message that has a list of replicas. */
  private static final class Reader {
    private final FieldReader in;
    private final WriteValidation refusals;
    private final List<Replica> replicas = new ArrayList<>();

    Reader(FieldReader in) throws FieldException {
      this.in = in;
      this.refusals = in.refusals;
      List<Term> listed = in.list("replicas");
      if (listed.size() > MAX_REPLICAS && !refusals.isStored()) {
        throw new FieldException(
            "replicas has " + listed.size() + " elements, at most " + MAX_REPLICAS);
      }
      for (Term element : listed) {
        replicas.add(readReplica(FieldReader.tuple("replicas", element, 2), in));
      }
    }

    Delta<OverlayKey, Value.Dictionary> delta() throws FieldException {
      List<Delta.Span> spans = new ArrayList<>();
      for (Term element : in.list("spans")) {
        TupleTerm span = FieldReader.tuple("spans", element, 3);
        spans.add(
            new Delta.Span(
                replica(span.get(0)),
                FieldReader.integer("spans", span.get(1)),
                FieldReader.integer("spans", span.get(2))));
      }
      List<Delta.Entry<OverlayKey, Value.Dictionary>> entries = new ArrayList<>();
      for (Term element : in.list("entries")) {
        TupleTerm entry = FieldReader.tuple("entries", element, 4);
        OverlayKey key = readKey(entry, refusals);
        List<Dot> replaced = new ArrayList<>();
        for (Term dot : FieldReader.list("replaced", entry.get(2))) {
          replaced.add(dot(FieldReader.tuple("replaced", dot, 2)));
        }
        List<Term> listed = FieldReader.list("writes", entry.get(3));
        var valid = WriteValidation.entry(key, replaced, writes(key, listed), listed.size());
        if (valid != null) {
          entries.add(valid);
        }
      }
      return new Delta<>(spans, entries);
    }

    OverlayMessage.Range range() throws FieldException {
      List<KnownWrite> known = new ArrayList<>();
      for (Term element : in.list("known")) {
        TupleTerm write = FieldReader.tuple("known", element, 3);
        OverlayKey key = readKey(write, refusals);
        Dot dot = dot(FieldReader.tuple("known", write.get(2), 2));
        if (key != null) {
          known.add(new KnownWrite(key, dot));
        }
      }
      List<Write<OverlayKey, Value.Dictionary>> writes = new ArrayList<>();
      for (Term element : in.list("writes")) {
        TupleTerm write = FieldReader.tuple("writes", element, 3);
        writes.addAll(writes(readKey(write, refusals), List.of(write.get(2))));
      }
      return new OverlayMessage.Range(
          in.integer("exchange"),
          readVector(in),
          hash(in, "from"),
          hash(in, "next"),
          known,
          writes);
    }

    private Replica replica(Term place) throws FieldException {
      long index = FieldReader.integer("replica", place);
      if (index < 0 || index >= replicas.size()) {
        throw new FieldException("replica " + index + " is not listed");
      }
      return replicas.get((int) index);
    }

    private Dot dot(TupleTerm dot) throws FieldException {
      return new Dot(replica(dot.get(0)), FieldReader.integer("dot", dot.get(1)));
    }

    /** Returns the valid writes; none if the key is invalid. */
    private List<Write<OverlayKey, Value.Dictionary>> writes(
        @Nullable OverlayKey key, List<Term> terms) throws FieldException {
      List<Write<OverlayKey, Value.Dictionary>> writes = new ArrayList<>(terms.size());
      for (Term term : terms) {
        TupleTerm write = FieldReader.tuple("writes", term, 4);
        Dot dot = new Dot(replica(write.get(0)), FieldReader.integer("counter", write.get(1)));
        long stamp = FieldReader.integer("stamp", write.get(2));

        Value.Dictionary value = key == null ? null : refusals.value(key.id(), stamp, write.get(3));
        if (key != null && value != null) {
          writes.add(new Write<>(dot, stamp, key, value));
        }
      }
      return writes;
    }
  }
}
