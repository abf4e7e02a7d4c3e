package dev.starling.swarm.internal.wire;

import dev.starling.core.message.OverlayMessage;
import dev.starling.core.message.OverlayMessage.Checksum;
import dev.starling.core.message.OverlayMessage.Detail;
import dev.starling.crdt.Replica;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.wire.FieldReader.FieldException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The format of the messages with which a node gets the shared data that it lacks. See {@code
 * docs/internals/protocols/overlay.md}.
 */
final class CatchUpCodec {
  static final List<MessageType<?>> TYPES =
      List.of(
          MessageType.of(
              OverlayMessage.Fetch.class,
              "overlay_fetch",
              (fetch, out) -> {
                out.put("exchange", fetch.exchange());
                out.field("held")
                    .list(fetch.held(), held -> out.nested().write(held, CatchUpCodec::putHeld));
              },
              in -> new OverlayMessage.Fetch(in.integer("exchange"), readHeld(in))),
          MessageType.of(
              OverlayMessage.News.class,
              "overlay_news",
              (news, out) -> {
                OverlayCodec.putRange(news.range().toPacked(), out);
                out.put("checksum", term(news.checksum()));
              },
              in ->
                  new OverlayMessage.News(
                      OverlayCodec.readRange(in), checksum(in.get("checksum")))),
          MessageType.of(
              OverlayMessage.Inspect.class,
              "overlay_inspect",
              (inspect, out) -> {
                out.put("exchange", inspect.exchange());
                out.put("from", Integer.toUnsignedLong(inspect.from()));
                out.put("next", Integer.toUnsignedLong(inspect.next()));
                out.put("detail", inspect.detail());
              },
              in ->
                  new OverlayMessage.Inspect(
                      in.integer("exchange"),
                      OverlayCodec.hash(in, "from"),
                      OverlayCodec.hash(in, "next"),
                      readDetail(in))),
          MessageType.of(
              OverlayMessage.Checksums.class,
              "overlay_checksums",
              (checksums, out) -> {
                out.put("exchange", checksums.exchange());
                out.put("from", Integer.toUnsignedLong(checksums.from()));
                out.put(
                    "parts",
                    new ListTerm(checksums.parts().stream().map(CatchUpCodec::term).toList()));
              },
              in ->
                  new OverlayMessage.Checksums(
                      in.integer("exchange"), OverlayCodec.hash(in, "from"), readParts(in))),
          MessageType.of(
              OverlayMessage.Follow.class,
              "overlay_follow",
              (follow, out) -> {
                out.put(
                    "start",
                    new ListTerm(follow.start().stream().map(CatchUpCodec::term).toList()));
                out.put(
                    "stop", new ListTerm(follow.stop().stream().map(CatchUpCodec::term).toList()));
              },
              in -> new OverlayMessage.Follow(readReplicas(in, "start"), readReplicas(in, "stop"))),
          MessageType.of(
              OverlayMessage.Supplier.class,
              "overlay_supplier",
              (supplier, out) -> out.put("node", supplier.node()),
              in -> new OverlayMessage.Supplier(in.text("node"))));

  private CatchUpCodec() {}

  private static void putHeld(OverlayMessage.Held held, FieldWriter out) {
    out.put("next", Integer.toUnsignedLong(held.next()));
    OverlayCodec.putVector(out, held.vector());
  }

  private static Term term(Checksum checksum) {
    return TupleTerm.of(IntegerTerm.of(checksum.count()), IntegerTerm.of(checksum.digest()));
  }

  private static Term term(Replica replica) {
    return TupleTerm.of(BinaryTerm.utf8(replica.node()), IntegerTerm.of(replica.incarnation()));
  }

  private static List<OverlayMessage.Held> readHeld(FieldReader in) throws FieldException {
    List<OverlayMessage.Held> held = new ArrayList<>();
    for (Term element : in.list("held")) {
      if (!(element instanceof MapTerm map)) {
        throw new FieldException("held has an element that is no map");
      }
      FieldReader fields = new FieldReader(map, in.refusals);
      held.add(
          new OverlayMessage.Held(
              OverlayCodec.hash(fields, "next"), OverlayCodec.readVector(fields)));
    }
    return held;
  }

  private static Checksum checksum(@Nullable Term term) throws FieldException {
    TupleTerm pair = FieldReader.tuple("checksum", term, 2);
    return new Checksum(
        FieldReader.integer("count", pair.get(0)), FieldReader.integer("digest", pair.get(1)));
  }

  private static List<Checksum> readParts(FieldReader in) throws FieldException {
    List<Checksum> parts = new ArrayList<>();
    for (Term element : in.list("parts")) {
      parts.add(checksum(element));
    }
    return parts;
  }

  private static Detail readDetail(FieldReader in) throws FieldException {
    for (Detail detail : Detail.values()) {
      if (in.get("detail") instanceof Atom name && name.equals(FieldWriter.atom(detail))) {
        return detail;
      }
    }
    throw new FieldException("detail is none of checksums, dots and values");
  }

  private static List<Replica> readReplicas(FieldReader in, String key) throws FieldException {
    List<Replica> replicas = new ArrayList<>();
    for (Term element : in.list(key)) {
      replicas.add(OverlayCodec.readReplica(FieldReader.tuple(key, element, 2), in));
    }
    return replicas;
  }
}
