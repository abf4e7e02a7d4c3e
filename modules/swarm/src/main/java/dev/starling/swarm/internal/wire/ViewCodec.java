package dev.starling.swarm.internal.wire;

import dev.starling.core.api.Role;
import dev.starling.core.message.LongList;
import dev.starling.core.message.MemberRecord;
import dev.starling.core.message.MemberRecord.Seniority;
import dev.starling.core.message.ViewMessage;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.wire.FieldReader.FieldException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The format of the messages of partial views, which {@code docs/internals/protocols/views.md}
 * describes.
 */
final class ViewCodec {
  private static final String RECORDS = "records";
  private static final Atom NONE = Atom.of("none");

  static final List<MessageType<?>> TYPES =
      List.of(
          MessageType.of(
              ViewMessage.Digest.class,
              "view_digest",
              (digest, out) -> out.put("digest", digest.digest()),
              in -> new ViewMessage.Digest(in.integer("digest"))),
          MessageType.of(
              ViewMessage.Offer.class,
              "view_offer",
              (offer, out) -> {
                out.put("ids", pack(offer.ids()));
                out.put("versions", pack(offer.versions()));
              },
              in ->
                  new ViewMessage.Offer(
                      unpack("ids", in.get("ids")), unpack("versions", in.get("versions")))),
          MessageType.of(
              ViewMessage.Request.class,
              "view_request",
              (request, out) -> out.put("ids", pack(request.ids())),
              in -> new ViewMessage.Request(unpack("ids", in.get("ids")))),
          MessageType.of(
              ViewMessage.Records.class,
              "view_records",
              ViewCodec::encodeRecords,
              ViewCodec::records),
          MessageType.of(
              ViewMessage.Close.class,
              "view_close",
              (close, out) -> {},
              in -> new ViewMessage.Close()),
          MessageType.of(
              ViewMessage.Keep.class,
              "view_keep",
              (keep, out) -> {},
              in -> new ViewMessage.Keep()));

  private ViewCodec() {}

  private static void encodeRecords(ViewMessage.Records message, FieldWriter out) {
    List<Term> records = new ArrayList<>(message.records().size());
    for (MemberRecord record : message.records()) {
      records.add(
          TupleTerm.of(
              BinaryTerm.utf8(record.node()),
              IntegerTerm.of(record.incarnation()),
              IntegerTerm.of(record.creation()),
              IntegerTerm.of(record.version()),
              encode(record.seniority()),
              pack(record.neighbors()),
              pack(record.bridges()),
              Atom.of(record.left())));
    }
    out.put(RECORDS, new ListTerm(records));
  }

  private static Term encode(@Nullable Seniority seniority) {
    return seniority == null
        ? NONE
        : TupleTerm.of(
            IntegerTerm.of(seniority.birth()),
            FieldWriter.atom(seniority.role()),
            IntegerTerm.of(seniority.term()));
  }

  private static ViewMessage.Records records(FieldReader in) throws FieldException {
    List<MemberRecord> records = new ArrayList<>();
    for (Term element : in.list(RECORDS)) {
      TupleTerm tuple = FieldReader.tuple(RECORDS, element, 8);
      records.add(
          new MemberRecord(
              FieldReader.text("node", tuple.get(0)),
              FieldReader.integer("incarnation", tuple.get(1)),
              FieldReader.integer("creation", tuple.get(2)),
              FieldReader.integer("version", tuple.get(3)),
              seniority(tuple.get(4)),
              unpack("neighbors", tuple.get(5)),
              unpack("bridges", tuple.get(6)),
              FieldReader.bool("left", tuple.get(7))));
    }
    return new ViewMessage.Records(records);
  }

  private static @Nullable Seniority seniority(Term term) throws FieldException {
    if (term.equals(NONE)) {
      return null;
    }
    TupleTerm tuple = FieldReader.tuple(RECORDS, term, 3);
    return new Seniority(
        FieldReader.integer("birth", tuple.get(0)),
        TopologyCodec.constant(Role.class, "role", tuple.get(1)),
        FieldReader.integer("term", tuple.get(2)));
  }

  static Term pack(LongList numbers) {
    ByteBuffer bytes = ByteBuffer.allocate(numbers.size() * Long.BYTES);
    for (int i = 0; i < numbers.size(); i++) {
      bytes.putLong(numbers.get(i));
    }
    return BinaryTerm.wrap(bytes.array());
  }

  static LongList unpack(String key, @Nullable Term term) throws FieldException {
    if (!(term instanceof BinaryTerm binary && binary.length() % Long.BYTES == 0)) {
      throw new FieldException(key + " is no binary of 64-bit integers");
    }
    ByteBuffer bytes = binary.toByteBuffer();
    long[] numbers = new long[binary.length() / Long.BYTES];
    for (int i = 0; i < numbers.length; i++) {
      numbers[i] = bytes.getLong();
    }
    return LongList.wrap(numbers);
  }
}
