package dev.starling.swarm.internal.wire;

import dev.starling.core.message.LockChanges;
import dev.starling.core.message.LockMessage;
import dev.starling.core.message.LongList;
import dev.starling.core.message.NamedWrites;
import dev.starling.core.message.ShardSet;
import dev.starling.core.message.Stamps;
import dev.starling.crdt.VersionVector;
import dev.starling.swarm.internal.wire.FieldReader.FieldException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The format of the messages of named locks, which {@code docs/internals/protocols/locks.md}
 * describes.
 */
final class LockCodec {
  private static final String TERM = "term";
  private static final String LOCKS = "locks";
  private static final String CLOCK = "clock";
  private static final String RESERVED = "reserved";

  static final List<MessageType<?>> TYPES =
      List.of(
          MessageType.of(
              LockMessage.Request.class,
              "lock_request",
              LockCodec::encodeRequest,
              LockCodec::request),
          MessageType.of(
              LockMessage.Answer.class, "lock_answer", LockCodec::encodeAnswer, LockCodec::answer),
          MessageType.of(
              LockMessage.Renew.class, "lock_renew", LockCodec::encodeRenew, LockCodec::renew),
          MessageType.of(
              LockMessage.Renewed.class,
              "lock_renewed",
              (renewed, out) -> {
                out.put("round", renewed.round());
                putStamps(out, renewed.stamps());
                out.put("refused", ViewCodec.pack(renewed.refused()));
                if (renewed.changed().size() > 0) {
                  out.put("changed", ViewCodec.pack(renewed.changed()));
                }
              },
              in ->
                  new LockMessage.Renewed(
                      in.integer("round"),
                      stamps(in),
                      ViewCodec.unpack("refused", in.get("refused")),
                      in.get("changed") == null
                          ? LongList.EMPTY
                          : ViewCodec.unpack("changed", in.get("changed")))),
          MessageType.of(
              LockMessage.Fetch.class,
              "lock_fetch",
              (fetch, out) -> {
                out.put(TERM, fetch.term());
                putUnlessZero(out, "own_term", fetch.ownTerm());
                putUnlessZero(out, "own_version", fetch.ownVersion());
              },
              in ->
                  new LockMessage.Fetch(
                      in.integer(TERM),
                      in.integerOrZero("own_term"),
                      in.integerOrZero("own_version"))),
          MessageType.of(
              LockMessage.Copy.class,
              "lock_copy",
              (copy, out) -> {
                out.put(TERM, copy.term());
                put(out, copy.locks());
              },
              in -> new LockMessage.Copy(in.integer(TERM), locks(in))),
          MessageType.of(
              LockMessage.Store.class, "lock_store", LockCodec::encodeStore, LockCodec::store),
          MessageType.of(
              LockMessage.Stored.class,
              "lock_stored",
              (stored, out) -> {
                out.put(TERM, stored.term());
                out.put("version", stored.version());
              },
              in -> new LockMessage.Stored(in.integer(TERM), in.integer("version"))),
          MessageType.of(
              LockMessage.Part.class,
              "lock_part",
              (part, out) -> {
                out.put("fetch", part.fetch());
                out.put("offset", part.offset());
                out.put("total", part.total());
                put(out, part.locks());
              },
              in ->
                  new LockMessage.Part(
                      in.integer("fetch"), in.integer("offset"), in.integer("total"), locks(in))));

  private LockCodec() {}

  private static void encodeRequest(LockMessage.Request request, FieldWriter out) {
    out.put(TERM, request.term());
    out.put("claim", request.claim());
    out.put("seq", request.number());
    out.put("action", request.action());
    out.put("name", request.name());
    out.put("owner", request.owner());
    out.put("lease", request.leaseMillis());
    out.put("min", request.minMillis());
    out.put("max", request.maxMillis());
    ShardSet shards = request.shards();
    if (shards != null) {
      out.put("shards", shards.text());
    }
    VersionVector wrote = request.wrote();
    if (wrote != null) {
      OverlayCodec.putVector(out, wrote);
    }
  }

  private static LockMessage.Request request(FieldReader in) throws FieldException {
    return new LockMessage.Request(
        in.integer(TERM),
        in.integer("claim"),
        in.integer("seq"),
        TopologyCodec.constant(LockMessage.Action.class, "action", in.get("action")),
        in.text("name"),
        in.text("owner"),
        in.integer("lease"),
        in.integer("min"),
        in.integer("max"),
        in.get("shards") == null
            ? null
            : ShardSet.parse(FieldReader.text("shards", in.get("shards"), 300)),
        in.get("vector") == null ? null : OverlayCodec.readVector(in));
  }

  private static void encodeAnswer(LockMessage.Answer answer, FieldWriter out) {
    out.put("claim", answer.claim());
    out.put("seq", answer.number());
    out.put("result", answer.result());
    out.put("valid", answer.validMillis());
    put(out, answer.locks());
    NamedWrites named = answer.named();
    if (named != null) {
      out.put("failure", named.failure());
      OverlayCodec.putVector(out, named.writes());
    }
    putStamps(out, answer.stamps());
    if (answer.wanted()) {
      out.put("wanted", true);
    }
  }

  private static LockMessage.Answer answer(FieldReader in) throws FieldException {
    return new LockMessage.Answer(
        in.integer("claim"),
        in.integer("seq"),
        TopologyCodec.constant(LockMessage.Result.class, "result", in.get("result")),
        in.integer("valid"),
        locks(in),
        in.get("failure") == null
            ? null
            : new NamedWrites(in.integer("failure"), OverlayCodec.readVector(in)),
        stamps(in),
        in.get("wanted") != null && in.bool("wanted"));
  }

  private static void encodeRenew(LockMessage.Renew renew, FieldWriter out) {
    out.put(TERM, renew.term());
    out.put("subject", renew.subject());
    out.put("round", renew.round());
    out.put("since", renew.since());
    out.put("valid", renew.validMillis());
    out.put("added", ViewCodec.pack(renew.added()));
    out.put("removed", ViewCodec.pack(renew.removed()));
  }

  private static LockMessage.Renew renew(FieldReader in) throws FieldException {
    return new LockMessage.Renew(
        in.integer(TERM),
        TopologyCodec.constant(LockMessage.Subject.class, "subject", in.get("subject")),
        in.integer("round"),
        in.integer("since"),
        in.integer("valid"),
        ViewCodec.unpack("added", in.get("added")),
        ViewCodec.unpack("removed", in.get("removed")));
  }

  private static void encodeStore(LockMessage.Store store, FieldWriter out) {
    put(out, store.locks());
    LockMessage.Prolonged prolonged = store.prolonged();
    if (prolonged != null) {
      out.put("node", prolonged.node());
      out.put("hold", prolonged.holdMillis());
      out.put("except", ViewCodec.pack(prolonged.except()));
    }
  }

  private static LockMessage.Store store(FieldReader in) throws FieldException {
    return new LockMessage.Store(
        locks(in),
        in.get("node") == null
            ? null
            : new LockMessage.Prolonged(
                in.text("node"), in.integer("hold"), ViewCodec.unpack("except", in.get("except"))));
  }

  private static void putStamps(FieldWriter out, @Nullable Stamps stamps) {
    if (stamps != null) {
      out.put("floor", stamps.floor());
      out.put("ceiling", stamps.ceiling());
    }
  }

  private static @Nullable Stamps stamps(FieldReader in) throws FieldException {
    return in.get("floor") == null ? null : new Stamps(in.integer("floor"), in.integer("ceiling"));
  }

  private static LockChanges locks(FieldReader in) throws FieldException {
    return LockChanges.parse(FieldReader.text(LOCKS, in.get(LOCKS), LockChanges.MAX_BYTES + 100))
        .at(in.integerOrZero(CLOCK))
        .reserving(in.integerOrZero(RESERVED));
  }

  private static void put(FieldWriter out, LockChanges locks) {
    out.put(LOCKS, locks.text());
    putUnlessZero(out, CLOCK, locks.clockNanos());
    putUnlessZero(out, RESERVED, locks.reserved());
  }

  private static void putUnlessZero(FieldWriter out, String key, long value) {
    if (value != 0) {
      out.put(key, value);
    }
  }
}
