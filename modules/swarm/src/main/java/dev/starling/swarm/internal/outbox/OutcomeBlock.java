package dev.starling.swarm.internal.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.core.outbox.Letter;
import dev.starling.core.outbox.LetterId;
import dev.starling.core.outbox.LetterKey;
import dev.starling.swarm.internal.outbox.Change.Place;
import dev.starling.swarm.internal.outbox.Change.Row;
import dev.starling.swarm.internal.wire.Varints;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A few ended messages, each as its difference from the one before, without their deadlines. The
 * heap and a snapshot hold the same bytes, which {@code docs/internals/protocols/outbox.md}
 * describes.
 */
final class OutcomeBlock {
  /** With keys, about one sector. */
  static final int ROWS = 16;

  private static final int STATE_BITS = 7;
  private static final int MAY_HAVE_ARRIVED = 8;
  private static final int HAS_SERIES = 16;
  private static final int HAS_KEY = 32;

  /** Without the name. */
  private static final int MAX_ROW_BYTES = 80;

  private static final Letter BEFORE_FIRST = new Letter(new LetterId(0, 0), "", 0, 0, 0, 0);

  private final byte[] bytes;

  OutcomeBlock(byte[] bytes) {
    this.bytes = bytes;
  }

  static OutcomeBlock of(List<Row> rows) {
    int most = 0;
    for (Row row : rows) {
      most += MAX_ROW_BYTES + 3 * row.letter().to().length();
    }
    ByteBuffer out = ByteBuffer.allocate(most);
    Letter before = BEFORE_FIRST;
    for (Row row : rows) {
      write(row, before, out);
      before = row.letter();
    }
    return new OutcomeBlock(Arrays.copyOf(out.array(), out.position()));
  }

  private static void write(Row row, Letter before, ByteBuffer out) {
    Letter letter = row.letter();
    LetterKey key = row.key();
    boolean continues =
        letter.id().series() == before.id().series() && letter.to().equals(before.to());
    int flags =
        (row.mayHaveArrived() ? MAY_HAVE_ARRIVED : 0)
            | (continues ? 0 : HAS_SERIES)
            | (key == null ? 0 : HAS_KEY);
    out.put((byte) (flags | ChangeFormat.STATES.indexOf(row.state())));
    if (!continues) {
      byte[] name = letter.to().getBytes(UTF_8);
      out.putLong(letter.id().series()).putChar((char) name.length).put(name);
    }
    Varints.writeSigned(out, letter.id().number() - before.id().number());
    Varints.writeSigned(out, (long) letter.bytes() - before.bytes());
    Varints.writeSigned(out, letter.acceptedAtMillis() - before.acceptedAtMillis());
    Varints.writeSigned(out, letter.lifetimeMillis() - before.lifetimeMillis());
    if (key != null) {
      out.putLong(key.high()).putLong(key.low()).putLong(key.content());
    }
  }

  /** Callers must not change them. */
  byte[] bytes() {
    return bytes;
  }

  List<Row> rows() {
    List<Row> rows = new ArrayList<>(ROWS);
    for (Cursor cursor = new Cursor(); cursor.next(); ) {
      rows.add(cursor.row());
    }
    return rows;
  }

  Row row(int index) {
    Cursor cursor = new Cursor();
    for (int i = 0; i <= index; i++) {
      cursor.next();
    }
    return cursor.row();
  }

  Cursor cursor() {
    return new Cursor();
  }

  /** Reads the messages without creating their rows, which a start does not need. */
  final class Cursor {
    private final ByteBuffer in = ByteBuffer.wrap(bytes);
    long series;
    long number;
    @Nullable LetterKey key;
    private int flags;
    private String to = "";
    private long size;
    private long acceptedAtMillis;
    private long lifetimeMillis;

    /**
     * Moves to the next message, if there is one.
     *
     * @throws IllegalArgumentException if the bytes have another format
     */
    boolean next() {
      if (!in.hasRemaining()) {
        return false;
      }
      flags = in.get();
      int state = flags & ~(MAY_HAVE_ARRIVED | HAS_SERIES | HAS_KEY);
      if (state <= 0 || state >= ChangeFormat.STATES.size()) {
        throw new IllegalArgumentException("an outcome has the flags " + flags);
      }
      try {
        readFields();
      } catch (BufferUnderflowException e) {
        throw new IllegalArgumentException("an outcome has other fields", e);
      }
      return true;
    }

    private void readFields() {
      if ((flags & HAS_SERIES) != 0) {
        series = in.getLong();
        byte[] name = new byte[in.getChar()];
        in.get(name);
        to = new String(name, UTF_8);
      }
      number += Varints.readSigned(in);
      size += Varints.readSigned(in);
      acceptedAtMillis += Varints.readSigned(in);
      lifetimeMillis += Varints.readSigned(in);
      key = (flags & HAS_KEY) == 0 ? null : new LetterKey(in.getLong(), in.getLong(), in.getLong());
    }

    private Row row() {
      LetterId id = new LetterId(series, number);
      return new Row(
          new Letter(id, to, (int) size, acceptedAtMillis, lifetimeMillis, 0),
          ChangeFormat.STATES.get(flags & STATE_BITS),
          (flags & MAY_HAVE_ARRIVED) != 0,
          Place.NONE,
          key);
    }
  }
}
