package dev.starling.swarm.internal.outbox;

import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.outbox.Handled;
import dev.starling.core.outbox.Letter;
import dev.starling.core.outbox.LetterId;
import dev.starling.core.outbox.LetterKey;
import dev.starling.core.outbox.OutboxStore.ClockMark;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The bytes of a record, which {@code docs/internals/protocols/outbox.md} describes. */
final class ChangeFormat {
  private static final int VERSION = 1;

  /** Only for a message with a key, so that an earlier release opens an outbox without any. */
  private static final int KEYED_VERSION = 2;

  /** Begins the second part of a clock record, which earlier releases do not read. */
  private static final int DATE_VERSION = 1;

  /** Begins the copy of a body behind a message, which earlier releases do not read. */
  private static final int COPY_VERSION = 1;

  /** Begins packed outcomes behind {@link #NO_STATUS}. */
  private static final int PACKED_VERSION = 1;

  /** Names no message, so that earlier releases skip the record and still deliver all others. */
  private static final Change.Status NO_STATUS =
      new Change.Status(new LetterId(0, 0), State.DELIVERED, true);

  private static final int ROW = 1;
  private static final int STATUS = 2;
  private static final int CLOCK = 3;
  private static final int RECEIVED = 4;

  /** By their stored numbers. */
  static final List<State> STATES =
      List.of(State.PENDING, State.DELIVERED, State.EXPIRED, State.CANCELED, State.DAMAGED);

  private ChangeFormat() {}

  static byte[] encode(Change change) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(128);
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      boolean keyed = change instanceof Change.Row message && message.key() != null;
      out.writeByte(keyed ? KEYED_VERSION : VERSION);
      if (change instanceof Change.Row row) {
        out.writeByte(ROW);
        writeRow(row, out);
      } else if (change instanceof Change.Status status) {
        out.writeByte(STATUS);
        writeStatus(status, out);
      } else if (change instanceof Change.Clock clock) {
        out.writeByte(CLOCK);
        writeMark(clock.mark(), out);
      } else if (change instanceof Change.Received received) {
        out.writeByte(RECEIVED);
        writeHandled(received.handled(), out);
      } else if (change instanceof Change.Packed packed) {
        out.writeByte(STATUS);
        writeStatus(NO_STATUS, out);
        out.writeByte(PACKED_VERSION);
        out.write(packed.block().bytes());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  /**
   * Reads a record whose checksum is right.
   *
   * @throws IllegalArgumentException if a later release has written it
   */
  static Change decode(byte[] record) {
    ByteBuffer in = ByteBuffer.wrap(record);
    try {
      int version = Byte.toUnsignedInt(in.get());
      int kind = Byte.toUnsignedInt(in.get());
      boolean keyed = version == KEYED_VERSION && kind == ROW;
      if (version != VERSION && !keyed) {
        throw new IllegalArgumentException("a record has the version " + version);
      }
      return switch (kind) {
        case ROW -> readRow(in, keyed);
        case STATUS -> readStatusOrPacked(in);
        case CLOCK -> new Change.Clock(readMark(in));
        case RECEIVED -> new Change.Received(readHandled(in));
        default -> throw new IllegalArgumentException("a record has the kind " + kind);
      };
    } catch (IOException | BufferUnderflowException | IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("a record has other fields", e);
    }
  }

  private static void writeMark(ClockMark mark, DataOutput out) throws IOException {
    out.writeLong(mark.series());
    out.writeLong(mark.ageMillis());
    out.writeLong(mark.clockMillis());
    out.writeByte(DATE_VERSION);
    out.writeLong(mark.originMillis());
    out.writeBoolean(mark.confirmed());
    out.writeBoolean(mark.corrected());
    out.writeBoolean(mark.inDoubt());
  }

  private static ClockMark readMark(ByteBuffer in) {
    long series = in.getLong();
    long ageMillis = in.getLong();
    long clockMillis = in.getLong();
    return in.hasRemaining() && in.get() == DATE_VERSION
        ? new ClockMark(
            series,
            ageMillis,
            clockMillis,
            in.getLong(),
            in.get() != 0,
            in.get() != 0,
            in.hasRemaining() && in.get() == 1)
        : new ClockMark(series, ageMillis, clockMillis);
  }

  private static void writeStatus(Change.Status status, DataOutput out) throws IOException {
    out.writeLong(status.id().series());
    out.writeLong(status.id().number());
    out.writeByte(STATES.indexOf(status.state()));
    out.writeBoolean(status.mayHaveArrived());
  }

  private static Change readStatusOrPacked(ByteBuffer in) {
    Change.Status status = readStatus(in);
    byte[] packed = readSecondPart(in, PACKED_VERSION);
    return packed == null ? status : new Change.Packed(new OutcomeBlock(packed));
  }

  private static byte @Nullable [] readSecondPart(ByteBuffer in, int knownVersion) {
    if (!in.hasRemaining()) {
      return null;
    }
    int version = Byte.toUnsignedInt(in.get());
    if (version != knownVersion) {
      throw new IllegalArgumentException("a part of a record has the version " + version);
    }
    byte[] part = new byte[in.remaining()];
    in.get(part);
    return part;
  }

  private static String readName(ByteBuffer in) throws IOException {
    int start = in.arrayOffset() + in.position();
    int length = in.getChar();
    boolean ascii = true;
    for (int i = 0; i < length; i++) {
      ascii &= in.get() > 0;
    }
    return ascii
        ? new String(in.array(), start + 2, length, StandardCharsets.US_ASCII)
        : new DataInputStream(new ByteArrayInputStream(in.array(), start, length + 2)).readUTF();
  }

  private static Change.Status readStatus(ByteBuffer in) {
    LetterId id = new LetterId(in.getLong(), in.getLong());
    return new Change.Status(id, STATES.get(Byte.toUnsignedInt(in.get())), in.get() != 0);
  }

  private static void writeRow(Change.Row row, DataOutput out) throws IOException {
    Letter letter = row.letter();
    writeStatus(new Change.Status(letter.id(), row.state(), row.mayHaveArrived()), out);
    out.writeUTF(letter.to());
    out.writeInt(letter.bytes());
    out.writeLong(letter.acceptedAtMillis());
    out.writeLong(letter.lifetimeMillis());
    out.writeLong(letter.deadlineMillis());
    if (row.state() == State.PENDING) {
      out.writeLong(row.place().file());
      out.writeInt(row.place().offset());
      out.writeInt(row.place().length());
      out.writeInt(row.place().checksum());
    }
    LetterKey key = row.key();
    if (key != null) {
      out.writeLong(key.high());
      out.writeLong(key.low());
      out.writeLong(key.content());
    }
    byte[] copy = row.place().copy();
    if (copy != null) {
      out.writeByte(COPY_VERSION);
      out.write(copy);
    }
  }

  private static Change.Row readRow(ByteBuffer in, boolean keyed) throws IOException {
    Change.Status status = readStatus(in);
    String to = readName(in).intern(); // A backlog repeats few names many times.
    Letter letter =
        new Letter(status.id(), to, in.getInt(), in.getLong(), in.getLong(), in.getLong());
    Change.Place place =
        status.state() == State.PENDING
            ? new Change.Place(in.getLong(), in.getInt(), in.getInt(), in.getInt(), null)
            : Change.Place.NONE;
    LetterKey key = keyed ? new LetterKey(in.getLong(), in.getLong(), in.getLong()) : null;
    byte[] copy = readSecondPart(in, COPY_VERSION);
    if (copy != null) {
      place =
          new Change.Place(place.file(), place.offset(), place.length(), place.checksum(), copy);
    }
    return new Change.Row(letter, status.state(), status.mayHaveArrived(), place, key);
  }

  private static void writeHandled(Handled handled, DataOutput out) throws IOException {
    out.writeUTF(handled.key().from());
    out.writeLong(handled.key().series());
    out.writeByte(handled.ranges().size());
    for (Handled.Range range : handled.ranges()) {
      out.writeLong(range.first());
      out.writeLong(range.last());
    }
  }

  private static Handled readHandled(ByteBuffer in) throws IOException {
    Handled.Key key = new Handled.Key(readName(in), in.getLong());
    List<Handled.Range> ranges = new ArrayList<>();
    for (int left = Byte.toUnsignedInt(in.get()); left > 0; left--) {
      ranges.add(new Handled.Range(in.getLong(), in.getLong()));
    }
    return new Handled(key, ranges);
  }
}
