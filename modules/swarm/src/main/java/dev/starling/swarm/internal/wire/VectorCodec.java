package dev.starling.swarm.internal.wire;

import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.VectorPatch;
import dev.starling.crdt.Replica;
import dev.starling.crdt.VersionVector;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.wire.FieldReader.FieldException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The format of the short forms of version vectors. See {@code
 * docs/internals/protocols/vectors.md}.
 */
final class VectorCodec {
  /** An entry may take two bytes in a message, and far more in memory. */
  private static final long MAX_ENTRIES = Runtime.getRuntime().maxMemory() / 256;

  private static final String TOO_LONG =
      ", so its version vector is too long for the heap of this node";

  private static final Set<String> ABRIDGED =
      Set.of("overlay_state", "overlay_fetch", "overlay_range", "overlay_news");

  static final List<MessageType<?>> TYPES =
      List.of(
          MessageType.of(
              OverlayMessage.Outline.class,
              "overlay_outline",
              (outline, out) -> {
                out.put("groups", digests(outline.groups()));
                out.put("beginnings", digests(outline.beginnings()));
              },
              in ->
                  new OverlayMessage.Outline(
                      readDigests(in, "groups"), readDigests(in, "beginnings"))),
          MessageType.of(
              OverlayMessage.Abridged.class,
              "overlay_abridged",
              VectorCodec::putAbridged,
              VectorCodec::readAbridged));

  private VectorCodec() {}

  private static Term digests(List<Long> digests) {
    ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES * digests.size());
    digests.forEach(bytes::putLong);
    return BinaryTerm.of(bytes.array());
  }

  private static List<Long> readDigests(FieldReader in, String key) throws FieldException {
    ByteBuffer bytes = binary(key, in.get(key));
    if (bytes.remaining() % Long.BYTES != 0
        || bytes.remaining() > Long.BYTES * OverlayMessage.Outline.MAX_DIGESTS) {
      throw new FieldException(
          key
              + " does not consist of up to "
              + OverlayMessage.Outline.MAX_DIGESTS
              + " digests of 8 bytes");
    }
    List<Long> digests = new ArrayList<>();
    while (bytes.hasRemaining()) {
      digests.add(bytes.getLong());
    }
    return digests;
  }

  private static void putAbridged(OverlayMessage.Abridged abridged, FieldWriter out) {
    MessageType<OverlayMessage> type = MessageTypes.of(abridged.message());
    out.put("kind", type.kind());
    out.put("fields", abridged.message(), type.encoder());
    out.put("vectors", new ListTerm(abridged.vectors().stream().map(VectorCodec::term).toList()));
  }

  private static OverlayMessage.Abridged readAbridged(FieldReader in) throws FieldException {
    MessageType<?> type =
        in.get("kind") instanceof Atom kind && ABRIDGED.contains(kind.name())
            ? MessageTypes.of(kind.name())
            : null;
    if (type == null || !(in.get("fields") instanceof MapTerm fields)) {
      throw new FieldException("kind and fields are no state, fetch, range or news");
    }
    List<VectorPatch> patches = new ArrayList<>();
    long room = MAX_ENTRIES;
    for (Term element : in.list("vectors")) {
      VectorPatch patch = readPatch(FieldReader.tuple("vectors", element, 5), in, room);
      room -= patch.news().size() + (long) patch.selection().size();
      patches.add(patch);
    }
    return new OverlayMessage.Abridged(
        (OverlayMessage) type.decoder().decode(new FieldReader(fields, in.refusals)), patches);
  }

  private static Term term(VectorPatch patch) {
    ByteArrayOutputStream selection = new ByteArrayOutputStream();
    patch.selection().forEach(number -> putNumber(selection, number));
    List<Term> names = new ArrayList<>();
    ByteArrayOutputStream numbers = new ByteArrayOutputStream();
    patch
        .news()
        .byNode()
        .forEach((name, entries) -> {
          names.add(BinaryTerm.utf8(name));
          putEntries(numbers, entries);
        });
    return TupleTerm.of(
        FieldWriter.atom(patch.basis()),
        BinaryTerm.of(selection.toByteArray()),
        new ListTerm(names),
        BinaryTerm.of(numbers.toByteArray()),
        IntegerTerm.of(patch.digest()));
  }

  /** Writes the entries of one name. */
  private static void putEntries(ByteArrayOutputStream out, VersionVector entries) {
    putNumber(out, entries.size());
    long previous = 0;
    for (long through : entries.retired().values()) {
      putNumber(out, through);
      putNumber(out, 0);
      previous = through;
    }
    for (Map.Entry<Replica, Long> entry : entries.toMap().entrySet()) {
      putNumber(out, entry.getKey().incarnation() - previous);
      putNumber(out, entry.getValue());
      previous = entry.getKey().incarnation();
    }
  }

  private static VectorPatch readPatch(TupleTerm patch, FieldReader in, long room)
      throws FieldException {
    VectorPatch.Basis basis = TopologyCodec.known(VectorPatch.Basis.class, patch.get(0));
    if (basis == null) {
      throw new FieldException("basis is none of outline, first and previous");
    }
    ByteBuffer chosen = binary("selection", patch.get(1));
    long left = room - fitting("the size of the selection", chosen.remaining(), room);
    List<Integer> selection = new ArrayList<>();
    while (chosen.hasRemaining()) {
      selection.add((int) within("selection", Varints.read(chosen), Integer.MAX_VALUE));
    }
    ByteBuffer numbers = binary("entries", patch.get(3));
    List<VersionVector> names = new ArrayList<>();
    for (Term name : FieldReader.list("names", patch.get(2))) {
      long count = fitting("the number of entries", Varints.read(numbers), left);
      left -= count;
      names.add(readEntries(in.refusals.name(name), count, numbers));
    }
    if (numbers.hasRemaining()) {
      throw new FieldException("there are entries without a name");
    }
    return new VectorPatch(
        basis,
        selection,
        VersionVector.joinAll(names),
        FieldReader.integer("digest", patch.get(4)));
  }

  private static VersionVector readEntries(String name, long count, ByteBuffer numbers)
      throws FieldException {
    Map<Replica, Long> counters = new LinkedHashMap<>();
    Map<String, Long> retired = Map.of();
    long incarnation = 0;
    for (long i = 0; i < count; i++) {
      incarnation += Varints.read(numbers);
      long counter = Varints.read(numbers);
      if (counter == 0) {
        retired = Map.of(name, incarnation);
      } else {
        counters.put(Replica.of(name, incarnation), counter);
      }
    }
    return VersionVector.of(counters, retired);
  }

  private static long fitting(String what, long value, long room) throws FieldException {
    if (value > room) {
      throw new FieldReader.HeapException(what + " exceeds " + MAX_ENTRIES + TOO_LONG);
    }
    return within(what, value, room);
  }

  private static long within(String what, long value, long most) throws FieldException {
    if (value < 0 || value > most) {
      throw new FieldException(what + " is " + value + ", allowed is 0 to " + most);
    }
    return value;
  }

  private static ByteBuffer binary(String key, @Nullable Term term) throws FieldException {
    if (term instanceof BinaryTerm binary) {
      return ByteBuffer.wrap(binary.toByteArray());
    }
    throw new FieldException(key + " is no binary");
  }

  private static void putNumber(ByteArrayOutputStream out, long number) {
    byte[] bytes = new byte[Varints.MAX_BYTES];
    out.write(bytes, 0, Varints.write(bytes, 0, number));
  }
}
