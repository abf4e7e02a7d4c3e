package dev.starling.swarm.internal.wire;

import dev.starling.core.api.Priority;
import dev.starling.core.api.Value;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.StoredMessage;
import dev.starling.core.message.StoredMessage.Verdict;
import dev.starling.erldist.codec.TermDecoder;
import dev.starling.erldist.codec.TermEncoder;
import dev.starling.erldist.codec.TermFormatException;
import dev.starling.erldist.codec.TermLimits;
import dev.starling.erldist.term.Atom;
import dev.starling.erldist.term.IntegerTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.MapTerm;
import dev.starling.erldist.term.Term;
import dev.starling.erldist.term.TupleTerm;
import dev.starling.swarm.internal.wire.FieldReader.FieldException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The format of the outbox's messages, which {@code docs/protocols/outbox.md} describes. */
public final class OutboxCodec {
  private static final Value TAG = Value.atom("$outbox");
  private static final TermLimits LIMITS =
      new TermLimits(TermLimits.DEFAULT.maxDepth(), 1 << 21, 0);

  static final List<MessageType<?>> TYPES =
      List.of(
          MessageType.of(
              StoredMessage.Ask.class, "outbox_ask", OutboxCodec::encodeAsk, OutboxCodec::ask),
          MessageType.of(
              StoredMessage.Batch.class,
              "outbox_batch",
              OutboxCodec::encodeBatch,
              OutboxCodec::batch),
          MessageType.of(
              StoredMessage.Answer.class,
              "outbox_answer",
              OutboxCodec::encodeAnswer,
              OutboxCodec::answer));

  private OutboxCodec() {}

  private static void encodeAsk(StoredMessage.Ask ask, FieldWriter out) {
    out.put("session", ask.session());
    out.put("token", ask.token());
    out.put("ask", ask.number());
    putPositions("withdrawn", ask.withdrawn(), out);
  }

  private static StoredMessage.Ask ask(FieldReader in) throws FieldException {
    return new StoredMessage.Ask(
        in.integer("session"), in.integer("token"), in.integer("ask"), positions("withdrawn", in));
  }

  private static void encodeBatch(StoredMessage.Batch batch, FieldWriter out) {
    out.put("token", batch.token());
    out.put("position", batch.position());
    out.put("floor", batch.floor());
    out.put("series", batch.series());
    List<Term> items = new ArrayList<>();
    for (StoredMessage.Item item : batch.items()) {
      Term number = IntegerTerm.of(item.number());
      items.add(
          item.body() == null
              ? number
              : TupleTerm.of(
                  number,
                  IntegerTerm.of(item.deadlineMillis()),
                  Atom.of(item.again()),
                  ValueCodec.toExactTerm(item.body())));
    }
    out.put("items", new ListTerm(items));
  }

  private static StoredMessage.Batch batch(FieldReader in) throws FieldException {
    List<StoredMessage.Item> items = new ArrayList<>();
    for (Term term : in.list("items")) {
      items.add(item(term));
    }
    return new StoredMessage.Batch(
        in.integer("token"),
        in.integer("position"),
        in.integer("floor"),
        in.integer("series"),
        items);
  }

  private static StoredMessage.Item item(Term term) throws FieldException {
    if (term instanceof IntegerTerm) {
      return new StoredMessage.Item(FieldReader.integer("number", term), 0, false, null);
    }
    TupleTerm item = FieldReader.tuple("items", term, 4);
    return new StoredMessage.Item(
        FieldReader.integer("number", item.get(0)),
        FieldReader.integer("deadline", item.get(1)),
        FieldReader.bool("again", item.get(2)),
        ValueCodec.fromExactTerm(item.get(3)));
  }

  private static void encodeAnswer(StoredMessage.Answer answer, FieldWriter out) {
    out.put("session", answer.session());
    out.put("token", answer.token());
    out.put("ask", answer.ask());
    out.put("accepted", answer.accepted());
    out.put("concluded", answer.concluded());
    out.put("age", answer.ageMillis());
    out.put("clock", answer.clockMillis());
    Map<Long, Verdict> verdicts = answer.verdicts();
    for (Verdict verdict : Verdict.values()) {
      putPositions(
          FieldWriter.atom(verdict).name(),
          verdicts.keySet().stream().filter(each -> verdicts.get(each) == verdict).toList(),
          out);
    }
  }

  private static StoredMessage.Answer answer(FieldReader in) throws FieldException {
    Map<Long, Verdict> verdicts = new HashMap<>();
    for (Verdict verdict : Verdict.values()) {
      positions(FieldWriter.atom(verdict).name(), in).forEach(each -> verdicts.put(each, verdict));
    }
    return new StoredMessage.Answer(
        in.integer("session"),
        in.integer("token"),
        in.integer("ask"),
        in.integer("accepted"),
        in.integer("concluded"),
        verdicts,
        in.integer("age"),
        in.integer("clock"));
  }

  private static void putPositions(String key, List<Long> positions, FieldWriter out) {
    if (!positions.isEmpty()) {
      out.put(key, new ListTerm(positions.stream().<Term>map(IntegerTerm::of).toList()));
    }
  }

  private static List<Long> positions(String key, FieldReader in) throws FieldException {
    List<Term> terms = in.get(key) == null ? List.of() : in.list(key);
    if (terms.size() > StoredMessage.WINDOW) {
      throw new FieldException(key + " has more than " + StoredMessage.WINDOW + " elements");
    }
    List<Long> positions = new ArrayList<>();
    for (Term term : terms) {
      positions.add(FieldReader.integer(key, term));
    }
    return positions;
  }

  /**
   * Returns the payload for a relay. A message of the outbox becomes one of topics, which earlier
   * releases forward, and ignore if it is for them.
   */
  static CommsMessage.Relayable wrap(CommsMessage.Relayable payload) {
    if (!(payload instanceof StoredMessage)) {
      return payload;
    }
    MessageType<CommsMessage.Relayable> type = MessageTypes.of(payload);
    Value content = new Value.Bytes(toBytes(TupleTerm.of(type.kind(), type.fields(payload))));
    return new CommsMessage.Topical(
        new CommsMessage.Ordinary(Priority.HIGH, Value.tuple(TAG, content)));
  }

  /** Reverses {@link #wrap}. */
  static CommsMessage.Relayable unwrap(CommsMessage.Relayable payload, FieldReader outer)
      throws FieldException {
    if (!(payload instanceof CommsMessage.Topical topical
        && topical.payload() instanceof CommsMessage.Ordinary ordinary
        && ordinary.body() instanceof Value.Tuple body
        && body.elements().size() == 2
        && body.elements().get(0).equals(TAG)
        && body.elements().get(1) instanceof Value.Bytes bytes)) {
      return payload;
    }
    TupleTerm content = FieldReader.tuple("payload", toTerm(bytes.toByteArray()), 2);
    for (MessageType<?> type : TYPES) {
      if (type.kind().equals(content.get(0)) && content.get(1) instanceof MapTerm fields) {
        return (StoredMessage) type.decoder().decode(new FieldReader(fields, outer.refusals));
      }
    }
    return payload;
  }

  /** Returns an external term without the version byte. */
  public static byte[] toBytes(Term term) {
    ByteBuf buffer = Unpooled.buffer();
    try {
      TermEncoder.encode(term, buffer);
      return ByteBufUtil.getBytes(buffer);
    } finally {
      buffer.release();
    }
  }

  /**
   * Reverses {@link #toBytes}.
   *
   * @throws IllegalArgumentException if the bytes are not a term
   */
  public static Term toTerm(byte[] bytes) {
    try {
      return new TermDecoder(LIMITS).decode(Unpooled.wrappedBuffer(bytes));
    } catch (TermFormatException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }
}
