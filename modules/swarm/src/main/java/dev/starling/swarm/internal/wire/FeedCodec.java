package dev.starling.swarm.internal.wire;

import dev.starling.core.api.Ack;
import dev.starling.core.api.OverlayKey;
import dev.starling.core.api.Value;
import dev.starling.core.grant.Grants;
import dev.starling.core.message.FeedMessage;
import dev.starling.core.message.FeedMessage.Item;
import dev.starling.core.message.FeedMessage.Mark;
import dev.starling.core.message.LongList;
import dev.starling.core.message.Room;
import dev.starling.crdt.Dot;
import dev.starling.crdt.VersionVector;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.wire.FieldReader.FieldException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The format of the messages that {@code docs/internals/protocols/restricted-leaves.md} describes.
 */
final class FeedCodec {
  private static final Atom REMOVED = Atom.of("removed");

  static final List<MessageType<?>> TYPES =
      List.of(
          MessageType.of(FeedMessage.Offer.class, "feed_offer", FeedCodec::put, FeedCodec::offer),
          MessageType.of(FeedMessage.Open.class, "feed_open", FeedCodec::put, FeedCodec::open),
          MessageType.of(
              FeedMessage.Opened.class, "feed_opened", FeedCodec::put, FeedCodec::opened),
          MessageType.of(FeedMessage.Page.class, "feed_page", FeedCodec::put, FeedCodec::page),
          MessageType.of(
              FeedMessage.Values.class, "feed_values", FeedCodec::put, FeedCodec::values),
          MessageType.of(
              FeedMessage.Writes.class, "feed_writes", FeedCodec::put, FeedCodec::writes),
          MessageType.of(
              FeedMessage.Written.class, "feed_written", FeedCodec::put, FeedCodec::written),
          MessageType.of(
              FeedMessage.Keep.class,
              "feed_keep",
              (keep, out) -> out.put("ack", keep.ack()),
              in -> new FeedMessage.Keep(constant(Ack.class, in, "ack"))),
          MessageType.of(
              FeedMessage.Kept.class,
              "feed_kept",
              (kept, out) -> {
                out.put("ack", kept.ack());
                out.put("feed", kept.feed());
              },
              in -> new FeedMessage.Kept(in.integer("feed"), constant(Ack.class, in, "ack"))),
          MessageType.of(
              FeedMessage.Close.class,
              "feed_close",
              (close, out) -> {},
              in -> new FeedMessage.Close()));

  private FeedCodec() {}

  private static void put(FeedMessage.Offer offer, FieldWriter out) {
    out.put("clock", offer.clockMillis());
    if (offer.durable()) {
      out.put("durable", true);
    }
    out.put("grants", offer.grants());
    out.put("refusal", offer.refusal());
  }

  private static void put(FeedMessage.Open open, FieldWriter out) {
    if (!open.asked().isEmpty()) {
      putMarks(out, "asked", open.asked());
    }
    putBegan(out, open.beganMillis());
    putLongs(out, "digests", open.digests());
    out.put("feed", open.feed());
    putMarks(out, "marks", open.marks());
    out.put("offers", open.offers());
    if (open.past() != null) {
      OverlayCodec.putVector(out, open.past());
    }
  }

  private static void putMarks(FieldWriter out, String key, List<Mark> marks) {
    TermBuffer terms = out.field(key);
    terms.list(
        marks,
        mark -> terms.tuple(3).text(mark.node()).integer(mark.creation()).integer(mark.round()));
  }

  private static void putBegan(FieldWriter out, long beganMillis) {
    if (beganMillis != 0) {
      out.put("began", beganMillis);
    }
  }

  /** A leaf that knows no parts gets the smaller one, or it would repeat a write without end. */
  private static void putRoom(FieldWriter out, Room room) {
    out.put("room", Math.min(room.namedBytes(), room.commonBytes()));
    if (room.namedBytes() != room.commonBytes()) {
      out.field("rooms").tuple(2).integer(room.namedBytes()).integer(room.commonBytes());
    }
  }

  private static void put(FeedMessage.Opened opened, FieldWriter out) {
    putBegan(out, opened.beganMillis());
    out.put("clock", opened.clockMillis());
    putLongs(out, "differing", opened.differing());
    out.put("feed", opened.feed());
    if (opened.has().size() > 0) {
      putLongs(out, "has", opened.has());
    }
    out.put("related", opened.related());
    putRoom(out, opened.room());
    out.put("round", opened.round());
    out.put("standing", opened.standing());
    if (!opened.own().isEmpty()) {
      OverlayCodec.putVector(out, opened.own());
    }
  }

  private static void put(FeedMessage.Page page, FieldWriter out) {
    putLongs(out, "hashes", page.hashes());
    if (page.last() != null) {
      putKey(page.last(), out.field("last").tuple(2));
    }
  }

  private static void put(FeedMessage.Values values, FieldWriter out) {
    out.put("clock", values.clockMillis());
    out.put("feed", values.feed());
    putItems(out, values.items());
    if (values.lacked() != null) {
      putLongs(out, "lacked", values.lacked());
    }
    if (values.more()) {
      out.put("more", true);
    }
    putRoom(out, values.room());
    out.put("round", values.round());
  }

  private static void put(FeedMessage.Writes writes, FieldWriter out) {
    if (writes.awaited()) {
      out.put("awaited", true);
    }
    putItems(out, writes.items());
    putLongs(out, "numbers", writes.numbers());
    out.put("series", writes.series());
    if (writes.sure().size() > 0) {
      putLongs(out, "sure", writes.sure());
    }
  }

  private static void put(FeedMessage.Written written, FieldWriter out) {
    out.put("clock", written.clockMillis());
    if (!written.delayed().isEmpty()) {
      TermBuffer terms = out.field("delayed");
      terms.list(
          written.delayed().entrySet(),
          each -> terms.tuple(2).integer(each.getKey()).integer(each.getValue()));
    }
    out.put("feed", written.feed());
    putRoom(out, written.room());
    out.put("round", written.round());
  }

  private static FeedMessage.Offer offer(FieldReader in) throws FieldException {
    List<String> grants = new ArrayList<>();
    for (Term word : in.list("grants")) {
      grants.add(FieldReader.text("grants", word, 3 * Grants.MAX_WORD_CHARACTERS));
    }
    return new FeedMessage.Offer(
        grants,
        in.text("refusal"),
        in.integer("clock"),
        in.get("durable") != null && in.bool("durable"));
  }

  private static List<Mark> marks(FieldReader in, String key) throws FieldException {
    List<Mark> marks = new ArrayList<>();
    for (Term element : in.list(key)) {
      TupleTerm mark = FieldReader.tuple(key, element, 3);
      marks.add(
          new Mark(
              FieldReader.text("node", mark.get(0)),
              FieldReader.integer("creation", mark.get(1)),
              FieldReader.integer("round", mark.get(2))));
    }
    return marks;
  }

  private static Room room(FieldReader in) throws FieldException {
    Term rooms = in.get("rooms");
    if (rooms == null) {
      return Room.of(in.integer("room"));
    }
    TupleTerm parts = FieldReader.tuple("rooms", rooms, 2);
    return new Room(
        FieldReader.integer("rooms", parts.get(0)), FieldReader.integer("rooms", parts.get(1)));
  }

  private static FeedMessage.Open open(FieldReader in) throws FieldException {
    return new FeedMessage.Open(
        in.integer("feed"),
        in.integer("offers"),
        marks(in, "marks"),
        longs(in, "digests"),
        in.get("vector") == null ? null : OverlayCodec.readVector(in),
        in.get("asked") == null ? List.of() : marks(in, "asked"),
        in.integerOrZero("began"));
  }

  private static FeedMessage.Opened opened(FieldReader in) throws FieldException {
    return new FeedMessage.Opened(
        in.integer("feed"),
        in.integer("round"),
        constant(FeedMessage.Standing.class, in, "standing"),
        in.bool("related"),
        longs(in, "differing"),
        in.get("vector") == null ? VersionVector.EMPTY : OverlayCodec.readVector(in),
        in.integer("clock"),
        room(in),
        in.get("has") == null ? LongList.EMPTY : longs(in, "has"),
        in.integerOrZero("began"));
  }

  private static FeedMessage.Page page(FieldReader in) throws FieldException {
    Term last = in.get("last");
    return new FeedMessage.Page(
        last == null ? null : key(FieldReader.tuple("last", last, 2), in), longs(in, "hashes"));
  }

  private static FeedMessage.Values values(FieldReader in) throws FieldException {
    return new FeedMessage.Values(
        in.integer("feed"),
        in.integer("round"),
        items(in),
        in.get("lacked") == null ? null : longs(in, "lacked"),
        in.integer("clock"),
        room(in),
        in.get("more") != null && in.bool("more"));
  }

  private static FeedMessage.Writes writes(FieldReader in) throws FieldException {
    return new FeedMessage.Writes(
        in.integer("series"),
        longs(in, "numbers"),
        items(in),
        in.get("awaited") != null && in.bool("awaited"),
        in.get("sure") == null ? LongList.EMPTY : longs(in, "sure"));
  }

  private static FeedMessage.Written written(FieldReader in) throws FieldException {
    Map<Long, Long> delayed = new TreeMap<>();
    if (in.get("delayed") != null) {
      for (Term element : in.list("delayed")) {
        TupleTerm pair = FieldReader.tuple("delayed", element, 2);
        delayed.put(
            FieldReader.integer("number", pair.get(0)), FieldReader.integer("bytes", pair.get(1)));
      }
    }
    return new FeedMessage.Written(
        in.integer("feed"), in.integer("round"), delayed, in.integer("clock"), room(in));
  }

  private static void putItems(FieldWriter out, List<Item> items) {
    TermBuffer terms = out.field("items");
    terms.list(
        items,
        item -> {
          putKey(item.key(), terms.tuple(6)).integer(item.stamp());
          if (item.value() == null) {
            terms.term(REMOVED);
          } else {
            ValueCodec.writeExact(item.value(), terms);
          }
          terms.integer(item.lifeMillis());
          Dot dot = item.origin();
          if (dot == null) {
            terms.integer(0);
          } else {
            terms
                .tuple(3)
                .text(dot.replica().node())
                .integer(dot.replica().incarnation())
                .integer(dot.counter());
          }
        });
  }

  private static List<Item> items(FieldReader in) throws FieldException {
    List<Item> items = new ArrayList<>();
    for (Term element : in.list("items")) {
      TupleTerm item = FieldReader.tuple("items", element, 6);
      OverlayKey key = key(item, in);
      long stamp = FieldReader.integer("stamp", item.get(2));
      Value.Dictionary value =
          item.get(3).equals(REMOVED) ? null : in.refusals.value(key.id(), stamp, item.get(3));
      if (in.refusals.count() > 0) {
        throw new FieldException(String.valueOf(in.refusals.first()));
      }
      Dot origin =
          item.get(5) instanceof TupleTerm dot && dot.arity() == 3
              ? new Dot(
                  OverlayCodec.readReplica(dot, in), FieldReader.integer("origin", dot.get(2)))
              : null;
      items.add(new Item(key, stamp, value, FieldReader.integer("life", item.get(4)), origin));
    }
    return items;
  }

  private static TermBuffer putKey(OverlayKey key, TermBuffer terms) {
    return terms.term(FieldWriter.atom(key.kind())).text(key.id());
  }

  private static OverlayKey key(TupleTerm tuple, FieldReader in) throws FieldException {
    OverlayKey key = OverlayCodec.readKey(tuple, in.refusals);
    if (key == null) {
      throw new FieldException(String.valueOf(in.refusals.first()));
    }
    return key;
  }

  private static void putLongs(FieldWriter out, String key, LongList numbers) {
    List<Term> terms = new ArrayList<>(numbers.size());
    numbers.forEach(number -> terms.add(IntegerTerm.of(number)));
    out.field(key).term(new ListTerm(terms));
  }

  private static LongList longs(FieldReader in, String key) throws FieldException {
    List<Term> terms = in.list(key);
    long[] numbers = new long[terms.size()];
    for (int i = 0; i < numbers.length; i++) {
      numbers[i] = FieldReader.integer(key, terms.get(i));
    }
    return LongList.wrap(numbers);
  }

  private static <E extends Enum<E>> E constant(Class<E> type, FieldReader in, String key)
      throws FieldException {
    E constant = TopologyCodec.known(type, in.get(key));
    if (constant == null) {
      throw new FieldException(key + " has an unknown value");
    }
    return constant;
  }
}
