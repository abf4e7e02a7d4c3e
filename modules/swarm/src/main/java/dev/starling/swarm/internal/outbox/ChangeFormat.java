package dev.starling.swarm.internal.outbox;

import dev.starling.core.api.OutboxMessage.State;
import dev.starling.core.outbox.Handled;
import dev.starling.core.outbox.Letter;
import dev.starling.core.outbox.LetterId;
import dev.starling.core.outbox.LetterKey;
import dev.starling.core.outbox.OutboxStore.ClockMark;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** The bytes of a record, which {@code docs/protocols/outbox.md} describes. */
final class ChangeFormat {
  private static final int VERSION = 1;

  /** Only for a message with a key, so that an earlier release opens an outbox without any. */
  private static final int KEYED_VERSION = 2;

  /** Begins the second part of a clock record, which earlier releases do not read. */
  private static final int DATE_VERSION = 1;

  private static final int ROW = 1;
  private static final int STATUS = 2;
  private static final int CLOCK = 3;
  private static final int RECEIVED = 4;

  /** By their stored numbers. */
  private static final List<State> STATES =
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
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(record))) {
      int version = in.readUnsignedByte();
      int kind = in.readUnsignedByte();
      boolean keyed = version == KEYED_VERSION && kind == ROW;
      if (version != VERSION && !keyed) {
        throw new IllegalArgumentException("a record has the version " + version);
      }
      return switch (kind) {
        case ROW -> readRow(in, keyed);
        case STATUS -> readStatus(in);
        case CLOCK -> new Change.Clock(readMark(in));
        case RECEIVED -> new Change.Received(readHandled(in));
        default -> throw new IllegalArgumentException("a record has the kind " + kind);
      };
    } catch (IOException | IndexOutOfBoundsException e) {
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

  private static ClockMark readMark(DataInputStream in) throws IOException {
    long series = in.readLong();
    long ageMillis = in.readLong();
    long clockMillis = in.readLong();
    return in.read() == DATE_VERSION
        ? new ClockMark(
            series,
            ageMillis,
            clockMillis,
            in.readLong(),
            in.readBoolean(),
            in.readBoolean(),
            in.read() == 1)
        : new ClockMark(series, ageMillis, clockMillis);
  }

  private static void writeStatus(Change.Status status, DataOutput out) throws IOException {
    out.writeLong(status.id().series());
    out.writeLong(status.id().number());
    out.writeByte(STATES.indexOf(status.state()));
    out.writeBoolean(status.mayHaveArrived());
  }

  private static Change.Status readStatus(DataInput in) throws IOException {
    LetterId id = new LetterId(in.readLong(), in.readLong());
    return new Change.Status(id, STATES.get(in.readUnsignedByte()), in.readBoolean());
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
  }

  private static Change.Row readRow(DataInput in, boolean keyed) throws IOException {
    Change.Status status = readStatus(in);
    String to = in.readUTF().intern(); // A backlog repeats few names many times.
    Letter letter =
        new Letter(status.id(), to, in.readInt(), in.readLong(), in.readLong(), in.readLong());
    Change.Place place =
        status.state() == State.PENDING
            ? new Change.Place(in.readLong(), in.readInt(), in.readInt(), in.readInt())
            : Change.Place.NONE;
    LetterKey key = keyed ? new LetterKey(in.readLong(), in.readLong(), in.readLong()) : null;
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

  private static Handled readHandled(DataInput in) throws IOException {
    Handled.Key key = new Handled.Key(in.readUTF(), in.readLong());
    List<Handled.Range> ranges = new ArrayList<>();
    for (int left = in.readUnsignedByte(); left > 0; left--) {
      ranges.add(new Handled.Range(in.readLong(), in.readLong()));
    }
    return new Handled(key, ranges);
  }
}
