package dev.starling.swarm.internal.wire;

import dev.starling.core.api.Value;
import dev.starling.core.message.StoredMessage.Answer;
import dev.starling.core.message.StoredMessage.Batch;
import dev.starling.core.message.StoredMessage.Item;
import dev.starling.erldist.term.BinaryTerm;
import dev.starling.erldist.term.ListTerm;
import dev.starling.erldist.term.Term;
import dev.starling.swarm.internal.wire.FieldReader.FieldException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Batches and answers without the names of their fields, which TLS keeps from being compressed.
 * What rarely changes comes first, so that a link that does compress finds one long repetition.
 */
final class PackedOutbox {
  static final String KEY = "p";

  private static final int IDS_BYTES = 2 * Long.BYTES;
  private static final int AGAIN = 1;
  private static final int ENDED = 2;
  private static final int FLAG_BITS = 2;

  private PackedOutbox() {}

  static void write(Batch batch, FieldWriter out) {
    ByteBuffer head = begin(batch.token(), batch.series(), 2 + 2 * batch.items().size());
    Varints.writeSigned(head, batch.position() - batch.floor());
    Varints.writeSigned(head, batch.position());
    List<Term> terms = new ArrayList<>(1 + batch.items().size());
    long number = batch.position();
    long deadline = 0;
    for (Item item : batch.items()) {
      int flags = (item.again() ? AGAIN : 0) | (item.body() == null ? ENDED : 0);
      Varints.writeSigned(head, ((item.number() - number) << FLAG_BITS) | flags);
      Varints.writeSigned(head, item.deadlineMillis() - deadline);
      number = item.number();
      deadline = item.deadlineMillis();
      if (item.body() != null) {
        terms.add(ValueCodec.toExactTerm(item.body()));
      }
    }
    terms.add(0, end(head));
    out.put(KEY, new ListTerm(terms));
  }

  static Batch batch(FieldReader in) throws FieldException {
    Iterator<Term> terms = in.list(KEY).iterator();
    ByteBuffer head = open(next(terms));
    long token = head.getLong();
    long series = head.getLong();
    long open = Varints.readSigned(head);
    long position = Varints.readSigned(head);
    List<Item> items = new ArrayList<>();
    long number = position;
    long deadline = 0;
    while (head.hasRemaining()) {
      if (items.size() == Batch.MAX_ITEMS) {
        throw new FieldException("p has more than " + Batch.MAX_ITEMS + " messages");
      }
      long flagged = Varints.readSigned(head);
      number += flagged >> FLAG_BITS;
      deadline += Varints.readSigned(head);
      Value body = (flagged & ENDED) != 0 ? null : ValueCodec.fromExactTerm(next(terms));
      items.add(new Item(number, deadline, (flagged & AGAIN) != 0, body));
    }
    return new Batch(token, position, position - open, series, items);
  }

  static void write(Answer answer, FieldWriter out) {
    ByteBuffer bytes = begin(answer.session(), answer.token(), 5);
    Varints.writeSigned(bytes, answer.ask());
    Varints.writeSigned(bytes, answer.accepted() - answer.concluded());
    Varints.writeSigned(bytes, answer.clockMillis() - answer.ageMillis());
    Varints.writeSigned(bytes, answer.accepted());
    Varints.writeSigned(bytes, answer.ageMillis());
    out.put(KEY, end(bytes));
  }

  static Answer answer(FieldReader in) throws FieldException {
    ByteBuffer bytes = open(in.get(KEY));
    long session = bytes.getLong();
    long token = bytes.getLong();
    long ask = Varints.readSigned(bytes);
    long open = Varints.readSigned(bytes);
    long start = Varints.readSigned(bytes);
    long accepted = Varints.readSigned(bytes);
    long age = Varints.readSigned(bytes);
    return new Answer(session, token, ask, accepted, accepted - open, Map.of(), age, start + age);
  }

  private static ByteBuffer begin(long firstId, long secondId, int numbers) {
    return ByteBuffer.allocate(IDS_BYTES + numbers * Varints.MAX_BYTES)
        .putLong(firstId)
        .putLong(secondId);
  }

  @SuppressWarnings("ByteBufferBackingArray") // It comes from begin.
  private static Term end(ByteBuffer bytes) {
    return BinaryTerm.wrap(Arrays.copyOf(bytes.array(), bytes.position()));
  }

  private static ByteBuffer open(@Nullable Term term) throws FieldException {
    if (term instanceof BinaryTerm binary && binary.length() >= IDS_BYTES) {
      return binary.toByteBuffer();
    }
    throw new FieldException("p has no binary of at least " + IDS_BYTES + " bytes");
  }

  private static Term next(Iterator<Term> terms) throws FieldException {
    if (!terms.hasNext()) {
      throw new FieldException("p has too few elements");
    }
    return terms.next();
  }
}
