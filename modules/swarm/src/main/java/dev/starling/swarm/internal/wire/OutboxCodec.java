package dev.starling.swarm.internal.wire;

import dev.starling.core.api.Value;
import dev.starling.core.message.CommsMessage;
import dev.starling.core.message.StoredMessage;
import dev.starling.core.message.StoredMessage.Verdict;
import dev.starling.erldist.codec.TermDecoder;
import dev.starling.erldist.codec.TermEncoder;
import dev.starling.erldist.codec.TermFormatException;
import dev.starling.erldist.codec.TermLimits;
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
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The format of the outbox's messages, which {@code docs/internals/protocols/outbox.md} describes.
 */
public final class OutboxCodec {
  private static final Value TAG = Value.atom("$outbox");
  private static final TermLimits LIMITS =
      new TermLimits(TermLimits.DEFAULT.maxDepth(), 1 << 21, 0);

  static final List<MessageType<?>> TYPES =
      List.of(
          MessageType.of(
              StoredMessage.Ask.class, "outbox_ask", OutboxCodec::encodeAsk, OutboxCodec::ask),
          MessageType.of(
              StoredMessage.Batch.class, "outbox_batch", PackedOutbox::write, OutboxCodec::batch),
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
    putIntegers("withdrawn", ask.withdrawn(), out);
  }

  private static StoredMessage.Ask ask(FieldReader in) throws FieldException {
    return new StoredMessage.Ask(
        in.integer("session"), in.integer("token"), in.integer("ask"), integers("withdrawn", in));
  }

  /** Protocol 3 sends a batch with named fields through a relay. */
  private static StoredMessage.Batch batch(FieldReader in) throws FieldException {
    if (in.get(PackedOutbox.KEY) != null) {
      return PackedOutbox.batch(in);
    }
    return new StoredMessage.Batch(
        in.integer("token"),
        in.integer("position"),
        in.integer("floor"),
        in.integer("series"),
        items(in));
  }

  private static List<StoredMessage.Item> items(FieldReader in) throws FieldException {
    List<Long> numbers = integers("numbers", in);
    List<Long> deadlines = integers("deadlines", in);
    Set<Long> again = Set.copyOf(integers("again", in));
    Set<Long> ended = Set.copyOf(integers("ended", in));
    Iterator<Term> bodies = in.list("bodies").iterator();
    List<StoredMessage.Item> items = new ArrayList<>();
    long number = 0;
    long deadline = 0;
    for (int index = 0; index < numbers.size(); index++) {
      boolean hasBody = !ended.contains((long) index);
      if (index == deadlines.size() || (hasBody && !bodies.hasNext())) {
        throw new FieldException("deadlines or bodies has too few elements");
      }
      number += numbers.get(index);
      deadline += deadlines.get(index);
      Value body = hasBody ? ValueCodec.fromExactTerm(bodies.next()) : null;
      items.add(new StoredMessage.Item(number, deadline, again.contains((long) index), body));
    }
    return items;
  }

  private static void encodeAnswer(StoredMessage.Answer answer, FieldWriter out) {
    if (answer.verdicts().isEmpty() && answer.blocked() == null) {
      PackedOutbox.write(answer, out);
      return;
    }
    out.put("session", answer.session());
    out.put("token", answer.token());
    out.put("ask", answer.ask());
    out.put("accepted", answer.accepted());
    out.put("concluded", answer.concluded());
    out.put("age", answer.ageMillis());
    out.put("clock", answer.clockMillis());
    StoredMessage.Blocked blocked = answer.blocked();
    if (blocked != null) {
      out.put("blocked", blocked.position());
      out.put("reason", blocked.reason());
    }
    Map<Long, Verdict> verdicts = answer.verdicts();
    for (Verdict verdict : Verdict.values()) {
      putIntegers(
          FieldWriter.atom(verdict).name(),
          verdicts.keySet().stream().filter(each -> verdicts.get(each) == verdict).toList(),
          out);
    }
  }

  private static StoredMessage.Answer answer(FieldReader in) throws FieldException {
    if (in.get(PackedOutbox.KEY) != null) {
      return PackedOutbox.answer(in);
    }
    Map<Long, Verdict> verdicts = new HashMap<>();
    for (Verdict verdict : Verdict.values()) {
      integers(FieldWriter.atom(verdict).name(), in).forEach(each -> verdicts.put(each, verdict));
    }
    return new StoredMessage.Answer(
        in.integer("session"),
        in.integer("token"),
        in.integer("ask"),
        in.integer("accepted"),
        in.integer("concluded"),
        verdicts,
        in.integer("age"),
        in.integer("clock"),
        in.get("blocked") == null
            ? null
            : new StoredMessage.Blocked(in.integer("blocked"), in.text("reason")));
  }

  private static void putIntegers(String key, List<Long> integers, FieldWriter out) {
    if (!integers.isEmpty()) {
      out.put(key, new ListTerm(integers.stream().<Term>map(IntegerTerm::of).toList()));
    }
  }

  private static List<Long> integers(String key, FieldReader in) throws FieldException {
    List<Term> terms = in.get(key) == null ? List.of() : in.list(key);
    if (terms.size() > StoredMessage.WINDOW) {
      throw new FieldException(key + " has more than " + StoredMessage.WINDOW + " elements");
    }
    List<Long> integers = new ArrayList<>();
    for (Term term : terms) {
      integers.add(FieldReader.integer(key, term));
    }
    return integers;
  }

  /** Protocol 3 gives a relay each message of the outbox within one of topics. */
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
